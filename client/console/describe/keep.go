package describe

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
	"paxbank/client/support/userfile"
)

// A person's work is never overwritten: a description, a draft that was edited and a recording get a copy first.

// Replace writes a description. It returns the path that has the earlier one, or "".
func Replace(path, text string) (earlier string, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o770); err != nil {
		return "", err
	}
	return personsFile(path).Replace([]byte(text))
}

// personsFile returns a file whose copies are PATH.old, PATH.old.2 and so on. With the usual ending, a copy would pass
// for the description of another submission.
func personsFile(path string) userfile.File {
	return userfile.File{Path: path, Mode: 0o644, CopyName: func(n int) string {
		if n == 1 {
			return path + ".old"
		}
		return fmt.Sprintf("%s.old.%d", path, n)
	}}
}

// SetAside makes the next recording of a description begin anew. An earlier one stays, in a copy. Of the draft only Written
// stays, by which the next recording tells whether a person has edited the file.
func SetAside(description string) error {
	d, _ := ReadDraft(description)
	if d == nil || d.typed() != nil { // also one that cannot be read
		if _, err := personsFile(description + SessionEnding).Keep(); err != nil {
			return err
		}
	}
	if d == nil || d.Written == "" {
		return RemoveDraft(description, SessionEnding)
	}
	return (&Draft{Written: d.Written, Aside: true}).Write(description)
}

func (s *Recorder) setAside() error {
	if s.Path == "" {
		return nil
	}
	return cmp.Or(s.save(), SetAside(s.Path))
}

// Resume goes on from the draft beside the description, unless the flags give other fields than they did then.
// hidesSets: what was typed for another test set may have hidden commands, and is not typed again.
func (s *Recorder) Resume(hidesSets bool) error {
	testSet := fmt.Sprintf("%x", sha256.Sum256(s.Session.TestSet))
	s.Draft.TestSet = testSet
	if s.Path == "" {
		return nil
	}
	earlier, err := ReadDraft(s.Path)
	if earlier == nil {
		return err
	}
	s.Draft.Written = earlier.Written

	description, _ := os.ReadFile(s.Path) // it need not exist
	// A draft that was saved unconfirmed goes on with its trial run, which needs a person and the same description.
	cannotGoOn := earlier.Saved != "" && (earlier.Saved != string(description) || !s.Keyboard.Person)
	otherFlags := s.Draft.Flags != "" && s.Draft.Flags != earlier.Flags
	if earlier.Aside || cannotGoOn || otherFlags {
		return SetAside(s.Path)
	}
	if hidesSets && earlier.TestSet != testSet {
		earlier.Recording, earlier.Saved = nil, ""
		err = SetAside(s.Path)
	}

	s.Draft, earlier.TestSet = earlier, testSet
	s.say(s.Out, "Going on from the last recording: paxbank types your earlier lines again. `@ restart` forgets them.")
	return err
}

// FromSaved gives a recording the fields of its saved description, unless the flags or a draft say how the program starts.
func (s *Recorder) FromSaved() {
	saved, _ := os.ReadFile(s.Path) // it need not exist
	if len(saved) == 0 || s.Draft.given().Start != "" {
		return
	}
	// A trial run decides anew whether it is confirmed, and what was given replaces what was saved.
	replaced := []transcript.Field{{Text: "confirmed:"}}
	for line := range strings.SplitSeq(s.Draft.Base, "\n") {
		if field := fieldChange.FindStringSubmatch(line); field != nil {
			replaced = append(replaced, transcript.Field{Text: field[1] + ":"})
		}
	}
	if err := s.Draft.setBase(transcript.WithFields(string(saved), replaced...) + s.Draft.Base); err != nil {
		s.say(s.Out, "The saved description has errors, so this begins anew: %s", escape.Text(err.Error()))
		return
	}
	s.say(s.Out, "Going on from the saved description. `@ FIELD: VALUE` corrects a field. To begin anew, give --start.")
}

// SaveDraft saves the draft, and a text as the description so far.
func (s *Recorder) SaveDraft(text string) error {
	if s.Path == "" {
		return nil
	}
	draft := personsFile(s.Path + DraftEnding)
	draft.Expendable = func(old []byte) bool { return string(old) == s.Draft.Written }
	edited, err := draft.Keep()
	if err == nil {
		s.Draft.Written = text
		err = errors.Join(s.Draft.Write(s.Path), WriteFile(s.Path+DraftEnding, text))
	}
	if err != nil {
		return fmt.Errorf("your progress cannot be saved: %w", err)
	}
	if edited != "" {
		s.say(s.Out, "The draft had been edited, so a copy of it is kept as %s.", escape.Text(edited))
	}
	return nil
}
