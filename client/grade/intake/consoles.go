package intake

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"paxbank/client/console/transcript"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/legacy"
	"paxbank/client/input/plan"
	"paxbank/client/support/textfmt"
)

func (c *Commands) useConsole(name string, text []byte) error {
	console, err := suite.ParseConsole(name, text)
	if err != nil {
		return &score.HeldError{Reason: score.BadDescription, Detail: err.Error()}
	}
	c.Build, c.Node, c.Console = cmp.Or(console.Build, c.Build), console.Start, string(text)
	return nil
}

// SuppliedConsole returns the description that staff have written for a submission, or "".
func SuppliedConsole(s *suite.Suite, submission string) (string, error) {
	if s.Consoles == "" {
		return "", nil
	}
	text, err := plan.ReadFile(s.DescriptionOf(submission), plan.MaxCourse)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

// ownConsole returns a submission's description within the suite's rules, and what these overruled. Like its manifest,
// it may be in Windows-1252.
func ownConsole(s *suite.Suite, dir, name string) (text []byte, overruled []string, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, nil, err
	}
	defer root.Close()
	if info, err := root.Stat(name); err != nil || !info.Mode().IsRegular() || info.Size() > plan.MaxCourse {
		return nil, nil, &score.HeldError{Reason: score.BadDescription, Detail: fmt.Sprintf("%s is not a file of the submission, or larger than %s", name, textfmt.Size(plan.MaxCourse))}
	}
	if text, err = root.ReadFile(name); err != nil {
		return nil, nil, Unreadable(name, err)
	}
	if text, overruled, err = transcript.Restrict(name, legacy.FromWindows(text), []byte(s.Console)); err != nil {
		return nil, nil, &score.HeldError{Reason: score.BadDescription, Detail: err.Error()}
	}
	return text, overruled, nil
}
