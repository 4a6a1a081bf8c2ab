package legacy

import (
	"testing"

	"paxbank/internal/textfile"
)

func TestStoredFilesKeepTheirText(t *testing.T) {
	for stored, want := range map[string]string{
		"": "", "Renée": "Renée", "Ren\xe9e \x93é\x94": "Renée “é”", "\ufeffRen\xe9e": "Renée",
		"a\x00\xe9\x00": "aé", "\x00a\x00\xe9": "aé", "\xff\xfea\x00\xe9\x00": "aé",
	} {
		if got := textfile.Decode(Migrate([]byte(stored))); got != want {
			t.Errorf("%q became %q, want %q", stored, got, want)
		}
	}
}
