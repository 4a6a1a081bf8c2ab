package launch

import (
	"net"
	"os"
	"path/filepath"
	"testing"
)

func TestCopies(t *testing.T) {
	t.Setenv(roleVariable, "serve")
	for name, c := range map[string]struct {
		redirect string // $3 is the data directory
		empty    bool
		want     bool
	}{
		"writes its own file": {`7>"$3/db"`, false, true},
		"reads another file":  {`7<"$0"`, false, true},
		"writes another file": {`7>"$3.db"`, false, false},
		"stores nothing":      {"", true, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := config(t.TempDir(), filepath.Join(t.TempDir(), "data"))
			cfg.Command = append([]string{"sh", "-c", `exec "$0" "$@" ` + c.redirect}, cfg.Command...)
			f, err := Start(t.Context(), cfg)
			if err != nil {
				t.Fatal(err)
			}
			defer f.Stop()
			n, data := f.nodes["n1"], filepath.Join(cfg.DataDir, "n1")
			if c.empty {
				if err := os.Remove(filepath.Join(data, "starts")); err != nil {
					t.Fatal(err)
				}
			}
			pids := []int{n.process.pid()}
			if got := !storesElsewhere(pids, data, f.logs[n.id].path) && !listensElsewhere(pids, n.address); got != c.want || !got && f.Copies() > 0 {
				t.Errorf("keeps to itself: %t, with %d copies; it writes %q", got, f.Copies(), writtenFiles(pids))
			}
		})
	}
}

func TestASecondPortIsFound(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if !listensElsewhere([]int{os.Getpid()}, "127.0.0.1:1") {
		t.Errorf("%s is not found", l.Addr())
	}
}
