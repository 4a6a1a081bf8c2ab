package operator

import (
	"path/filepath"
	"testing"

	"paxbank/client/console/transcript"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// A `setup` that others hold up must be excused like the program itself, so it is watched too.
func TestSetupIsFollowed(t *testing.T) {
	testenv.NeedLinux(t)
	c, err := transcript.ParseConsole("c", []byte("setup: exit 1\nstart: cat {testset}\nprompt: '> '\nnext: next\nask: [db]\n"))
	if err != nil {
		t.Fatal(err)
	}
	followed := false
	s, err := Start(t.Context(), Options{
		Console: c, Name: "t.csv", Dir: filepath.Join(t.TempDir(), "data"), Sandbox: &sandbox.Policy{Mode: sandbox.None, Work: t.TempDir()},
		Follow: func(int) func() { followed = true; return func() {} },
	})
	if s != nil {
		defer s.Close()
	}
	if err == nil || !followed {
		t.Errorf("followed: %t; the start gave %v", followed, err)
	}
}
