package support_test

import (
	"testing"

	"paxbank/client/support/textfmt"
)

func TestFormats(t *testing.T) {
	for _, c := range [][2]string{
		{textfmt.Count(1, "set"), "1 set"}, {textfmt.Count(0, "set"), "0 sets"},
		{textfmt.Count(1, "row is", "rows are"), "1 row is"}, {textfmt.Count(2, "row is", "rows are"), "2 rows are"},
		{textfmt.Size(0), "0 bytes"}, {textfmt.Size(1500), "1500 bytes"}, {textfmt.Size(64 << 10), "64 KiB"}, {textfmt.Size(1_500_000), "1464 KiB"},
		{textfmt.Size(4 << 20), "4 MiB"}, {textfmt.Size(1536 << 20), "1536 MiB"}, {textfmt.Size(200<<20 + 1), "200 MiB"}, {textfmt.Size(2 << 30), "2 GiB"},
		{textfmt.Latency(999), "999 µs"}, {textfmt.Latency(12_340), "12.3 ms"}, {textfmt.Latency(999_600), "1.00 s"},
		{textfmt.List([]int{1, 2}, 2), "1, 2"}, {textfmt.List([]int{1, 2, 3}, 2), "1, 2 and 1 more"},
		{textfmt.And([]string{"a"}), "a"}, {textfmt.And([]string{"a", "b", "c"}), "a, b and c"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
