package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/consoles/operator/supervisor"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// CrashError reports that a server or another process beside the client has died.
type CrashError struct {
	Process string // a node, or a name from the description
	How     sandbox.Result
	End     string // its last lines, and below them the one with the reason
}

func (e *CrashError) Error() string {
	return fmt.Sprintf("%s ended (%s)%s", e.Process, e.How, lastWords(e.End))
}

// Exited reports whether an error says that a process has ended.
func Exited(err error) bool {
	_, crashed := errors.AsType[*CrashError](err)
	_, ended := errors.AsType[*EndedError](err)
	return crashed || ended
}

// poll finds out which processes have ended.
func (s *Session) poll() error {
	if time.Since(s.polled) < tick {
		return nil
	}
	exits, err := s.supervisor.Exits()
	s.polled = time.Now()
	var all sandbox.Result
	if ended, is := errors.AsType[*supervisor.EndedError](err); is {
		all, err = ended.How, nil
	} else if s.client.overflowed() {
		s.supervisor.Close()
		all = overflow
	}
	for _, t := range s.terminals {
		if t.exit == "" && t.pid != 0 {
			t.exit, t.exitAt = cmp.Or(all, exits[t.pid]), s.polled
		}
	}
	return err
}

// Crashed returns a *CrashError if a process beside the client has died. Status 0 is no crash, since
// launch scripts end so. Neither is the quiet end of a node that the test set has failed.
func (s *Session) Crashed() error {
	if err := s.poll(); err != nil {
		return err
	}
	for _, t := range s.terminals {
		if t == s.client || !t.ended() || t.exit == sandbox.Success {
			continue
		}
		end, reason := t.end(), transcript.Crash(t.tail(maxKept))
		if s.down[t.node] && (reason == "" || strings.HasPrefix(string(t.exit), "signal: killed")) {
			t.exit = sandbox.Success
			continue
		}
		if !strings.HasSuffix(end, reason) {
			end += "\n" + reason
		}
		err := &CrashError{t.name, t.exit, end}
		if addressInUse.MatchString(end) {
			return fmt.Errorf("%w: %s", errAddressInUse, err.Error()) // not a fault of the bank
		}
		return err
	}
	return nil
}

// PrintedCrash returns the reason of a crash that the terminal of a launch script shows, or "". The
// script may outlive the servers that it has started.
func (s *Session) PrintedCrash() (reason string) {
	for _, t := range s.terminals {
		if t != s.client && t.node == "" {
			reason = cmp.Or(reason, transcript.Crash(t.tail(maxKept)))
		}
	}
	return reason
}

// killTimeout is how long a killed node may keep its terminal and port.
const killTimeout = 3 * time.Second

// KillUntold kills the processes of nodes, which the session goes on to treat as live. It fails unless they
// are known to be gone: a node that survives would make a right bank look wrong.
func (s *Session) KillUntold(ctx context.Context, nodes []string) error {
	if err := s.Crashed(); err != nil {
		return err
	}
	for _, id := range nodes {
		t := s.terminal(id)
		if t.exit != "" {
			return fmt.Errorf("the command of %s has ended by itself, so it is not known which process is the node", id)
		}
		if err := s.supervisor.Kill(t.pid); err != nil {
			return err
		}
		t.exit = sandbox.Success // no crash
	}
	for _, id := range nodes {
		for began := time.Now(); s.survives(id); {
			if time.Since(began) > killTimeout {
				return fmt.Errorf("%s was killed, but another process still has its terminal or port", id)
			}
			if err := sleep.For(ctx, tick); err != nil {
				return err
			}
		}
	}
	return nil
}

// survives reports whether some process has the terminal or the port of a node.
func (s *Session) survives(node string) bool {
	select {
	case <-s.terminal(node).closed:
	default:
		return true
	}
	port, _ := strconv.Atoi(s.Console.OfNode(s.Topology, node)["port"])
	if port == 0 {
		return false
	}
	bound, err := s.supervisor.Bound(port)
	return bound || err != nil
}
