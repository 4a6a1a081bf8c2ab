package procgroup

import (
	"strings"
	"testing"
)

func TestCountLocks(t *testing.T) {
	const list = `1: POSIX  ADVISORY  WRITE 4711 08:02:1234 0 9
1: -> POSIX  ADVISORY  WRITE 4712 08:02:1234 0 9
2: FLOCK  ADVISORY  WRITE 12 08:02:99 0 EOF
3: OFDLCK ADVISORY  READ -1 08:02:99 0 EOF

`
	if n := countLocks(strings.NewReader(list), []int{4711, 4712}); n != 2 {
		t.Errorf("%d locks, want 2", n)
	}
	many := strings.Repeat("1: POSIX  ADVISORY  WRITE 7 08:02:1234 0 9\n", 3*seenLocks)
	if n := countLocks(strings.NewReader(many), []int{7}); n != seenLocks {
		t.Errorf("%d locks, want those of the first %d lines", n, seenLocks)
	}
}
