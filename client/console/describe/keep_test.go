package describe

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/internal/testenv"
)

func TestEveryEarlierDescriptionStays(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ann.yaml")
	for _, text := range []string{"one", "two", "two", "three", "four"} {
		if _, err := Replace(path, text); err != nil {
			t.Fatal(err)
		}
	}
	for ending, want := range map[string]string{"": "four", ".old": "one", ".old.2": "two", ".old.3": "three"} {
		if got := testenv.ReadFile(t, path+ending); got != want {
			t.Errorf("ann.yaml%s has %q, want %q", ending, got, want)
		}
	}
}

func TestNewRecordingKeepsEarlierWork(t *testing.T) {
	for name, c := range map[string]struct {
		flags              string
		hidesSets, resumes bool
	}{
		"the same command":                   {resumes: true},
		"other flags":                        {flags: "start: other\n"},
		"it may have been given hidden sets": {hidesSets: true},
	} {
		path := filepath.Join(t.TempDir(), "ann.yaml")
		earlier := &Draft{Recording: &transcript.Recording{Typed: []transcript.Typed{{Line: "show 1717"}}}}
		s := &Recorder{Draft: &Draft{Flags: c.flags}, Path: path, Out: io.Discard, Wrap: strings.Clone}
		err := errors.Join(earlier.Write(path), WriteFile(path+DraftEnding, "edited"), s.Resume(c.hidesSets), s.save())
		if resumes := s.Draft.typed() != nil; err != nil || resumes != c.resumes {
			t.Errorf("%s: types %q again: %v", name, s.Draft.typed(), err)
		}
		if !c.resumes && !strings.Contains(testenv.ReadFile(t, path+SessionEnding+".old"), "show 1717") {
			t.Errorf("%s: the recording is lost", name)
		}
		if testenv.ReadFile(t, path+DraftEnding+".old") != "edited" {
			t.Errorf("%s: the edited draft is lost", name)
		}
	}
}

func TestOnlyAnEditedDraftIsCalledEdited(t *testing.T) {
	const written = "start: bank\n"
	for _, found := range []string{written, "start: other\n"} {
		var out strings.Builder
		path := filepath.Join(t.TempDir(), "ann.yaml")
		failed := &Recorder{Draft: &Draft{Base: written}, Path: path, Out: &out, Wrap: strings.Clone}
		next := &Recorder{Draft: &Draft{}, Path: path, Out: &out, Wrap: strings.Clone}
		err := errors.Join(failed.save(), SetAside(path), WriteFile(path+DraftEnding, found), next.Resume(false), next.save())

		saysEdited, goesOn := strings.Contains(out.String(), "edited"), strings.Contains(out.String(), "Going on")
		if err != nil || goesOn || saysEdited != (found != written) {
			t.Errorf("the draft has %q: %v\n%s", found, err, &out)
		}
	}
}

// testdata/released.yaml.session was written by 0.5.0, which left its replays to the next grading.
func TestRecordingOfTheReleaseGoesOnWithItsTry(t *testing.T) {
	released, err := ReadDraft("testdata/released.yaml")
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t)
	s := &Recorder{Draft: &Draft{}, Path: f.path, Keyboard: operator.NewKeyboard(nil, true),
		Out: io.Discard, Wrap: strings.Clone}
	if err := errors.Join(released.Write(f.path), WriteFile(f.path, released.Saved), s.Resume(false)); err != nil {
		t.Fatal(err)
	}
	s, seen, err := f.hold(s.Draft, [2]string{"Now paxbank starts", interrupt})
	if typed := strings.Join(s.Draft.typed(), ","); typed != "go,show 11,go,show 31" || strings.Contains(seen, "Run two sets") {
		t.Errorf("it has %q: %v\n%s", typed, err, seen)
	}
}

func TestRecordingGetsACopyUnlessItIsContinued(t *testing.T) {
	path, d := filepath.Join(t.TempDir(), "ann.yaml"), &Draft{}
	lines := []transcript.Typed{{Line: "go"}, {Line: "show 1717"}}
	for _, typed := range [][]transcript.Typed{lines[:1], lines, lines[:1]} {
		d.Recording = &transcript.Recording{Typed: typed}
		if err := d.Write(path); err != nil {
			t.Fatal(err)
		}
	}
	copies, _ := filepath.Glob(path + SessionEnding + ".old*")
	if len(copies) != 1 || !strings.Contains(testenv.ReadFile(t, copies[0]), "show 1717") {
		t.Errorf("the copies are %q", copies)
	}
}

func TestRecordingGoesOnFromASavedDescription(t *testing.T) {
	const saved = "start: ./bank {testset}\nask: [db]\n"
	for flags, want := range map[string]string{
		"":                 saved,
		"build: make\n":    saved + "build: make\n",
		"start: ./other\n": "start: ./other\n",
	} {
		path := filepath.Join(t.TempDir(), "ann.yaml")
		s := &Recorder{Draft: &Draft{Flags: flags, Base: flags}, Path: path, Out: io.Discard, Wrap: strings.Clone}
		if err := WriteFile(path, saved+"confirmed: no\n"); err != nil {
			t.Fatal(err)
		}
		if s.FromSaved(); s.Draft.Base != want {
			t.Errorf("with the flags %q: %q, want %q", flags, s.Draft.Base, want)
		}
	}
}
