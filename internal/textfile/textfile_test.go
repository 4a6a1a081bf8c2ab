package textfile

import (
	"errors"
	"slices"
	"testing"
)

func TestOnlyAMarkDecidesTheEncoding(t *testing.T) {
	for data, want := range map[string]string{
		"": "", "a": "a", "é": "é", "\ufeffé": "é", "\xff\xfe\xe9\x00": "é", "\xfe\xff\x00\xe9": "é",
		"Jos\xe9": "Jos\xe9", "\ufeffJos\xe9": "Jos\xe9", "a\x00b\x00": "a\x00b\x00",
	} {
		text := Decode([]byte(data))
		if text != want {
			t.Errorf("%q is decoded as %q, want %q", data, text, want)
		}
		if again := string(EncodeLike([]byte(data), text)); again != data {
			t.Errorf("%q is encoded again as %q", data, again)
		}
	}
}

func TestFlawsHaveTheirPlaces(t *testing.T) {
	got := Flaws("é\ufffd\né\ufffd\xe9\xe8\n\n\xc3")
	if want := []Flaw{{2, 3, 0xe9}, {4, 1, 0xc3}}; !slices.Equal(got, want) {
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
		{"\xff\xfea\x00b", "a", ErrDamaged},
		{"\xff\xfea\x00\xfd", "a", ErrDamaged},
		{"\xff\xfea\x00\x3d\xd8", "a", ErrDamaged},
		{"\xff\xfea\x00\xfd\xd8b\x00", "a", ErrDamaged},
		{"\xfe\xff\x00a\xdc\x00\x00b", "a", ErrDamaged},
		{"a\x00b\x00", "a", ErrBinary},
	} {
		if text, err := Read([]byte(c.data)); text != c.text || !errors.Is(err, c.err) {
			t.Errorf("%q: got %q, %v; want %q, %v", c.data, text, err, c.text, c.err)
		}
	}
}
