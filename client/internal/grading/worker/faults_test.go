package worker

import (
	"testing"

	"paxbank/client/record"
)

func TestWhichEndsMayBeRefusalsOfTheFile(t *testing.T) {
	ended, shown := record.Console{Exit: "exit status 1", Worked: true}, record.Console{Read: 3, Worked: true}
	for name, c := range map[string]struct {
		first, second record.Console
		odd, want     bool
	}{
		"it always ends":          {ended, ended, false, true},
		"it quits":                {record.Console{Quit: true, Worked: true}, ended, false, true},
		"an odd row in set 1":     {ended, shown, true, true},
		"a crash in set 1":        {ended, shown, false, false},
		"a crash in set 2":        {shown, ended, true, false},
		"a server crashes":        {record.Console{Exit: "exit status 1", Crashed: "n1", Worked: true}, ended, false, false},
		"it uses too much memory": {record.Console{Exit: "killed: used more", Worked: true}, ended, false, false},
	} {
		if got := mayHaveRefused([]record.Set{{Console: &c.first}, {Console: &c.second}}, c.odd); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
