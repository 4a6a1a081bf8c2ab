package internal_test

import (
	"errors"
	"slices"
	"testing"

	"paxbank/internal/textfile"
)

func TestOnlyAMarkDecidesTheEncoding(t *testing.T) {
	for data, want := range map[string]string{
		"": "", "a": "a", "é": "é", "\ufeffé": "é", "\xff\xfe\xe9\x00": "é", "\xfe\xff\x00\xe9": "é",
		"Jos\xe9": "Jos\xe9", "\ufeffJos\xe9": "Jos\xe9", "a\x00b\x00": "a\x00b\x00",
	} {
		text := textfile.Decode([]byte(data))
		if text != want {
			t.Errorf("%q is decoded as %q, want %q", data, text, want)
		}
		if again := string(textfile.EncodeLike([]byte(data), text)); again != data {
			t.Errorf("%q is encoded again as %q", data, again)
		}
	}
}

func TestFlawsHaveTheirPlaces(t *testing.T) {
	got := textfile.Flaws("é\ufffd\né\ufffd\xe9\xe8\n\n\xc3")
	if want := []textfile.Flaw{{Line: 2, Column: 3, Byte: 0xe9}, {Line: 4, Column: 1, Byte: 0xc3}}; !slices.Equal(got, want) {
		t.Errorf("got %#v", got)
	}
}

func TestReadStopsAtDamage(t *testing.T) {
	for _, c := range []struct {
		data, text string
		err        error
	}{
		{"\xff\xfea\x00\xfd\xff\x3d\xd8\x00\xde", "a\ufffd😀", nil},
		{"\xff\xfe", "", nil},
		{"\ufeffJos\xe9", "Jos\xe9", nil},
		{"\xff\xfea\x00b", "a", textfile.ErrDamaged},
		{"\xff\xfea\x00\xfd", "a", textfile.ErrDamaged},
		{"\xff\xfea\x00\x3d\xd8", "a", textfile.ErrDamaged},
		{"\xff\xfea\x00\xfd\xd8b\x00", "a", textfile.ErrDamaged},
		{"\xfe\xff\x00a\xdc\x00\x00b", "a", textfile.ErrDamaged},
		{"a\x00b\x00", "a", textfile.ErrBinary},
	} {
		if text, err := textfile.Read([]byte(c.data)); text != c.text || !errors.Is(err, c.err) {
			t.Errorf("%q: got %q, %v; want %q, %v", c.data, text, err, c.text, c.err)
		}
	}
}
