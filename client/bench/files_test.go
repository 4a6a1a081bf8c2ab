package bench

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/bench/workload"
)

func TestTheTextAndTheReportsHaveTheComparison(t *testing.T) {
	before, now := resultOf(answered(workload.Intra, 1, 1)), resultOf(answered(workload.Intra, 1, 1))
	before.Settings.Delay = "37ms"

	var comparing []string
	for _, f := range now.files(before) {
		var text strings.Builder
		if err := f.write(&text); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), before.Settings.Delay) {
			comparing = append(comparing, f.name)
		}
	}
	if want := []string{"bench.txt", PageFile, MarkdownFile}; !slices.Equal(comparing, want) {
		t.Errorf("the baseline is in %v, want %v", comparing, want)
	}
}
