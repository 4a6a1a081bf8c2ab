package testset

import "testing"

func TestCut(t *testing.T) {
	const header, one, two, three = "Set Number,Transactions,Live Nodes\r\n", "1,\"(1, 2, 3)\",\"[n1]\"\r\n,F(n1),\r\n", "2,\"(3, 4, 1)\",\r\n", "3,\"(5, 6, 1)\","
	text := header + one + two + three
	f, err := Parse("t.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for want, sets := range map[string][]int{text: {1, 2, 3}, header + one + three: {1, 3}, header + two: {2}} {
		got, err := f.Cut([]byte(text), func(n int) bool {
			for _, s := range sets {
				if s == n {
					return true
				}
			}
			return false
		})
		if err != nil || string(got) != want {
			t.Errorf("%v: %v\ngot  %q\nwant %q", sets, err, got, want)
		}
	}
	if _, err := f.Cut([]byte("\x001\x00,"), func(int) bool { return false }); err == nil {
		t.Error("UTF-16 was cut by its bytes")
	}
}
