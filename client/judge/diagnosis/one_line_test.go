package diagnosis

import "testing"

func TestEvidenceIsOneLine(t *testing.T) {
	const want = "n1 ended KeyError:  7 at bank.py:68"
	if got := wrongBalance.cause("n1 ended\n    KeyError:  7\n      at bank.py:68", nil).Evidence; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
