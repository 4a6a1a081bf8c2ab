package textfmt

import "testing"

func TestFormats(t *testing.T) {
	for _, c := range [][2]string{
		{Count(1, "set"), "1 set"}, {Count(0, "set"), "0 sets"},
		{Count(1, "row is", "rows are"), "1 row is"}, {Count(2, "row is", "rows are"), "2 rows are"},
		{Size(0), "0 bytes"}, {Size(1500), "1500 bytes"}, {Size(64 << 10), "64 KiB"}, {Size(1_500_000), "1464 KiB"},
		{Size(4 << 20), "4 MiB"}, {Size(1536 << 20), "1536 MiB"}, {Size(200<<20 + 1), "200 MiB"}, {Size(2 << 30), "2 GiB"},
		{Latency(999), "999 µs"}, {Latency(12_340), "12.3 ms"}, {Latency(999_600), "1.00 s"},
		{List([]int{1, 2}, 2), "1, 2"}, {List([]int{1, 2, 3}, 2), "1, 2 and 1 more"},
		{And([]string{"a"}), "a"}, {And([]string{"a", "b", "c"}), "a, b and c"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
