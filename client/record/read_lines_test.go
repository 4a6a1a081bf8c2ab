package record

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"paxbank/client/input/testset"
	"paxbank/internal/testenv/seeded"
)

// Every field gets any value, and texts get bytes that are no UTF-8 or that JSON escapes.
func TestFrequentLinesAreWrittenAsTheStandardLibraryDoes(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"a", "é", "<&>", `"`, `\`, "\x00", "\b\f\n", "\x7f", "\xff", "\xe2\x80", "\u2028", "12345678"})
	texts := rapid.Map(rapid.SliceOfN(pieces, 0, 6), func(list []string) string { return strings.Join(list, "") })
	cfg := rapid.MakeConfig{Types: map[reflect.Type]*rapid.Generator[any]{
		reflect.TypeFor[string]():       texts.AsAny(),
		reflect.TypeFor[testset.Kind](): rapid.IntRange(int(testset.Transfer), int(testset.Reshard)).AsAny(),
	}}
	short[string](cfg)
	lines := rapid.OneOf(
		rapid.MakeCustom[callLine](cfg).AsAny(), rapid.MakeCustom[commandLine](cfg).AsAny(),
		rapid.MakeCustom[logLine](cfg).AsAny(), rapid.MakeCustom[statusLine](cfg).AsAny(),
	)

	seeded.Check(t, func(t *rapid.T) {
		value := reflect.ValueOf(lines.Draw(t, "line"))
		line := reflect.New(value.Type())
		line.Elem().Set(value)

		var fast, standard bytes.Buffer
		NewWriter(&fast).frequentLine(line.Interface())
		NewWriter(&standard).line(line.Interface())
		if standard.Len() == 0 || fast.String() != standard.String() {
			t.Fatalf("got  %swant %s", &fast, &standard)
		}
		readsAlike(t, standard.Bytes())
	})
}

func FuzzFrequentLinesAreReadAsTheStandardLibraryDoes(f *testing.F) {
	for line := range strings.Lines(written(f, sample(f))) {
		if slices.Contains(frequentTypes, decodeHead([]byte(line)).head.Type) {
			f.Add([]byte(line))
			f.Add([]byte(line[:len(line)/2] + "\x00\x00\n"))
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) { readsAlike(t, data) })
}

func readsAlike(t rapid.TB, data []byte) {
	readsAlikeAs[callLine](t, data)
	readsAlikeAs[commandLine](t, data)
	readsAlikeAs[logLine](t, data)
	readsAlikeAs[statusLine](t, data)
}

func readsAlikeAs[L any](t rapid.TB, data []byte) {
	var got, want L
	wantErr := json.Unmarshal(data, &want)
	err := readFrequent(&historyLine{data: data}, func(line L) error { got = line; return nil })
	if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(got, want) {
		t.Fatalf("%q\ngot  %+v, %v\nwant %+v, %v", data, got, err, want, wantErr)
	}
}

func TestLinesThatAreLongerThanTheBuffer(t *testing.T) {
	want := []string{"short\n", strings.Repeat("long ", 20) + "\n", "\n", strings.Repeat("torn ", 20)}
	in := bufio.NewReaderSize(strings.NewReader(strings.Join(want, "")), 16)
	for i := range want {
		line, err := nextLine(in)
		if isLast := i == len(want)-1; string(line) != want[i] || (err == io.EOF) != isLast {
			t.Errorf("line %d is %q, %v", i+1, line, err)
		}
	}
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, io.ErrShortWrite }

func TestAnErrorFromWritingAFrequentLineIsKept(t *testing.T) {
	h := NewWriter(fullDisk{})
	h.frequentLine(&statusLine{Type: typeStatus})
	if h.Err() != io.ErrShortWrite {
		t.Errorf("got %v", h.Err())
	}
}
