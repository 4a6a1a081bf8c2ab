package operator

import (
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestWhichStartGoesOn(t *testing.T) {
	for name, c := range map[string]struct {
		line      string
		busyEvery int
		want      bool
	}{
		"it prints progress":          {"warming up, round #\n", 100, true},
		"it computes in silence":      {"", 1, true},
		"its servers have heartbeats": {"", 4, false},
		"it repeats a line":           {"waiting\n", 100, false},
		"it counts its failures":      {"error: no server, attempt #\n", 100, false},
	} {
		var a Activity
		output := ""
		for second := range 90 {
			output += strings.ReplaceAll(c.line, "#", strconv.Itoa(second))
			a.Observe(time.Unix(int64(second), 0), output, second%c.busyEvery == 0)
		}
		if got := a.GoesOn(); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
