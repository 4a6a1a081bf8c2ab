package sandbox

import (
	"path/filepath"
	"testing"
	"time"
)

func TestOutletLeadsToThisProcess(t *testing.T) {
	eachMode(t, func(t *testing.T, mode Mode) {
		s := newScene(t, mode)
		s.policy.Visible = []string{program(t)}
		outlet, err := s.policy.NewOutlet()
		if err != nil {
			t.Fatal(err)
		}
		defer outlet.Close()
		for range 2 { // steps
			accepted := make(chan error, 1)
			go func() {
				conn, err := outlet.Accept()
				if err == nil {
					err = conn.Close()
				}
				accepted <- err
			}()
			_, text := s.run(t, func(s *Step) { s.Outlet = outlet }, program(t), "play", "connect", outlet.Addr().String())
			if text != "<nil>\n" {
				t.Fatalf("connecting to the outlet: %s", text)
			}
			select {
			case err := <-accepted:
				if err != nil {
					t.Fatal(err)
				}
			case <-time.After(time.Minute):
				t.Fatal("the connection did not arrive")
			}
		}
	})
}

func TestCausesOfAnEnd(t *testing.T) {
	start := time.Now()
	always := func() time.Duration { return time.Since(start) }
	for _, c := range []struct {
		script  string
		timeout time.Duration
		excused func() time.Duration
		want    Cause
	}{
		{"true", 0, nil, Succeeded},
		{"echo killed: not finished; exit 3", 0, nil, Failed},
		{"kill -KILL $$", 0, nil, Failed},
		{"kill -XFSZ $$", 0, nil, OverLimit},
		{"sleep 60", 30 * time.Millisecond, nil, OutOfTime},
		{"sleep 0.2", 100 * time.Millisecond, always, Succeeded},
	} {
		end, err := Execute(t.Context(), Step{
			Policy: &Policy{Mode: None, Work: t.TempDir()}, Args: []string{"sh", "-c", c.script},
			Log: filepath.Join(t.TempDir(), "log"), Timeout: c.timeout, Excused: c.excused,
		})
		if err != nil || end.Cause != c.want {
			t.Errorf("%s: %+v, %v; want cause %d", c.script, end, err, c.want)
		}
	}
}
