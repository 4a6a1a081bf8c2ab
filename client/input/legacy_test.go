package input_test

import (
	"slices"
	"testing"

	"paxbank/client/input/legacy"
	"paxbank/internal/textfile"
)

func TestStoredFilesKeepTheirText(t *testing.T) {
	for stored, want := range map[string]string{
		"": "", "Renée": "Renée", "Ren\xe9e \x93é\x94": "Renée “é”", "\ufeffRen\xe9e": "Renée",
		"a\x00\xe9\x00": "aé", "\x00a\x00\xe9": "aé", "\xff\xfea\x00\xe9\x00": "aé",
		"\xff\xfea\x00\x00\xd8": "a\ufffd",
	} {
		if got, err := textfile.Read(legacy.Migrate([]byte(stored))); got != want || err != nil {
			t.Errorf("%q became %q, %v; want %q", stored, got, err, want)
		}
	}
}

func TestACutFileStaysRefused(t *testing.T) {
	if text, err := textfile.Read(legacy.Migrate([]byte("\xff\xfea\x00b"))); err == nil {
		t.Errorf("it is read as %q", text)
	}
}

func TestOriginalsOfAConvertedFile(t *testing.T) {
	got := legacy.Originals([]byte("\ufeffaé"))
	want := []string{"\ufeffaé", "a\xe9", "a\x00\xe9\x00", "\x00a\x00\xe9"}
	if !slices.EqualFunc(got, want, func(g []byte, w string) bool { return string(g) == w }) {
		t.Errorf("got %q, want %q", got, want)
	}
}
