package testenv

import (
	"runtime"
	"testing"
)

// fakeTest can run twice under one name, and be skipped or fail without an effect on the real test.
type fakeTest struct {
	testing.TB
	name            string
	failed, skipped bool
	cleanups        []func()
}

func (f *fakeTest) Name() string      { return f.name }
func (f *fakeTest) Fail()             { f.failed = true }
func (f *fakeTest) Failed() bool      { return f.failed }
func (f *fakeTest) Skipped() bool     { return f.skipped }
func (f *fakeTest) Cleanup(do func()) { f.cleanups = append(f.cleanups, do) }

func (f *fakeTest) Skip(...any) {
	f.skipped = true
	runtime.Goexit()
}

func runFake(parent testing.TB, name string, test func(testing.TB)) {
	f, ended := &fakeTest{TB: parent, name: parent.Name() + "/" + name}, make(chan struct{})
	go func() {
		defer close(ended)
		test(f)
	}()
	<-ended
	for _, cleanup := range f.cleanups {
		cleanup()
	}
}

func TestOnceSkipsOnlyWhatHasPassedWhole(t *testing.T) {
	passes := func(testing.TB) {}
	unsupported := func(t testing.TB) { Unsupported(t, "no sandbox") }
	dir := t.TempDir()
	for name, c := range map[string]struct {
		dir      string
		settings [2]string
		test     func(testing.TB)
		runs     int
	}{
		"passes":          {dir: dir, test: passes, runs: 1},
		"outside of CI":   {test: passes, runs: 2},
		"another setting": {dir: dir, settings: [2]string{"none", "auto"}, test: passes, runs: 2},
		"fails":           {dir: dir, test: testing.TB.Fail, runs: 2},
		"is skipped":      {dir: dir, test: func(t testing.TB) { t.Skip() }, runs: 2},
		"skips a part":    {dir: dir, test: func(t testing.TB) { runFake(t, "part", unsupported) }, runs: 2},
	} {
		t.Setenv(PassedDir, c.dir)
		runs := 0
		for _, setting := range c.settings {
			runFake(t, name, func(t testing.TB) {
				Once(t, setting)
				runs++
				c.test(t)
			})
		}
		if runs != c.runs {
			t.Errorf("%s: it ran %d times, want %d", name, runs, c.runs)
		}
	}
}
