package operator

import (
	"context"
	"strings"
	"testing"
)

func TestExceptionOfTheStartIsNamedAfterALaterHang(t *testing.T) {
	for habits, want := range map[string]string{
		"hangs throws": "the program printed an uncaught exception before this set: java.lang.Error: lost (at Node.java:42)",
		"hangs":        "",
	} {
		var got string
		transcribe(t, "{"+withPrompt+"start: 'bank {testset} "+habits+"', deadline: 5s}", 0, func(_ *transcriber, ctx context.Context, o Options) error {
			s, err := Start(ctx, o)
			if err != nil {
				return err
			}
			defer s.Close()
			for first := true; err == nil; first = false {
				_, err = s.Run(ctx, first, false)
			}
			got = s.Exception()
			return err
		})
		if got != want {
			t.Errorf("%s: got %q, want %q", habits, got, want)
		}
	}
}

func TestExceptionOfADeadProcessComesFirst(t *testing.T) {
	s := newSession(inProject(t, "start: bank", nil))
	if err := s.workspace.create(); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	printed := func(node, message string) *terminal {
		server, _ := s.processes.addTerminal(node, node) // it has no log
		trace := "Traceback (most recent call last):\n  File \"" + s.Sandbox.Work + "/src/node.py\", line 7, in serve\n" + message + "\n"
		server.add([]byte(strings.ReplaceAll(trace, "\n", "\r\n")), nil)
		return server
	}
	printed("n1", "ConnectionError: refused")
	printed("n2", "KeyError: 7").exit = "exit status 1"

	if got, want := s.Exception(), "n2 printed a stack trace: KeyError: 7 (at src/node.py:7)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnExceptionOfAnEarlierSetDoesNotCount(t *testing.T) {
	s := newSession(inProject(t, "start: bank", nil))
	if err := s.workspace.create(); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	server, _ := s.processes.addTerminal("n1", "n1") // it has no log
	const trace = "Exception in thread Thread-1:\r\nTraceback (most recent call last):\r\n" +
		"  File \"node.py\", line 7, in serve\r\nKeyError: 7\r\n"

	server.add([]byte(trace), nil)
	inFirstSet := s.PrintedUncaught()
	server.beginLaterSet()
	inSecondSet := s.PrintedUncaught()
	server.add([]byte(trace), nil)

	if !inFirstSet || inSecondSet || !s.PrintedUncaught() {
		t.Errorf("in the first set %t, in the second %t, after another %t", inFirstSet, inSecondSet, s.PrintedUncaught())
	}
}
