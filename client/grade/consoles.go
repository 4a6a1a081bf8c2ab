package grade

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/transcript"
	"paxbank/client/yamlfile"
)

// consoles reads which descriptions may replace the suite's way to run a submission.
func (r *suiteReader) consoles(f yamlfile.Fields, s *Suite) {
	needsContract := slices.ContainsFunc(s.Sections, func(sec Section) bool { return sec.Randomise || s.measures(&sec) })
	// A console shows less than the gRPC contract, so a submission cannot choose it where the suite asks for the contract.
	s.OwnConsole = s.Console != "" || s.Node == "" && !needsContract
	r.boolean(f, "own_console", &s.OwnConsole)
	s.ownConsoleGiven = f["own_console"] != nil
	if r.Text(f, "consoles", &s.Consoles); s.Consoles != "" {
		s.Consoles = r.path(s.Consoles)
		if _, err := os.ReadDir(s.Consoles); err != nil {
			r.Bad(f["consoles"].Line, "consoles: the directory %s cannot be read: %v", s.Consoles, reason(err))
		}
	} else if info, err := os.Stat(defaultConsoles(r.Name)); err == nil && info.IsDir() {
		s.Consoles = defaultConsoles(r.Name)
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		sec.measured = s.measures(sec)
		if !sec.Randomise || s.Console == "" && !s.OwnConsole && s.Consoles == "" {
			continue
		}
		if _, err := newConsoleVariant(sec.plan, 0); err != nil {
			r.Bad(sec.line, "section %s cannot be randomised for a console: %v", sec.Name, err)
		}
	}
}

// parseConsole reads a description that must suffice to run a program.
func parseConsole(name string, text []byte) (*transcript.Console, error) {
	c, err := transcript.ParseConsole(name, text)
	if err == nil && c.Missing() != "" {
		err = fmt.Errorf("%s: it lacks %s", name, c.Missing())
	}
	return c, err
}

func (c *commands) useConsole(name string, text []byte) error {
	console, err := parseConsole(name, text)
	if err != nil {
		return &heldError{badDescription, err.Error()}
	}
	c.Build, c.Node, c.Console = cmp.Or(console.Build, c.Build), console.Start, string(text)
	return nil
}

// suppliedConsole returns the description that staff have written for a submission, or "".
func (s *Suite) suppliedConsole(submission string) (string, error) {
	if s.Consoles == "" {
		return "", nil
	}
	text, err := plan.ReadFile(s.descriptionOf(submission), plan.MaxCourse)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

// ownConsole returns a submission's description within the suite's rules, and what these overruled.
func (s *Suite) ownConsole(dir, name string) (text []byte, overruled []string, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, nil, err
	}
	defer root.Close()
	if info, err := root.Stat(name); err != nil || !info.Mode().IsRegular() || info.Size() > plan.MaxCourse {
		return nil, nil, &heldError{badDescription, fmt.Sprintf("%s is not a file of the submission, or larger than %s", name, bytesText(plan.MaxCourse))}
	}
	if text, err = root.ReadFile(name); err != nil {
		return nil, nil, unreadable(name, err)
	}
	if text, overruled, err = transcript.Restrict(name, text, []byte(s.Console)); err != nil {
		return nil, nil, &heldError{badDescription, err.Error()}
	}
	return text, overruled, nil
}

// ownConsoleNotice begins the notice of a submission that ran by its own description.
const ownConsoleNotice = "run by its own console description, "

var readsHiddenSets = Review{"it brings its own console to hidden test sets", "A program that only reads the file and prints balances can pass. Read its source, then set `own_console` in the suite."}

// unaskedConsole reports whether a submission brings its own console to hidden test sets, although staff never chose to accept one.
func (s *Suite) unaskedConsole(g *Grade) bool {
	hidden := slices.ContainsFunc(s.Sections, func(sec Section) bool {
		return sec.generated == nil && (sec.Visibility != "visible" || sec.Commands == CommandsHidden)
	})
	own := slices.ContainsFunc(g.Notices, func(notice string) bool { return strings.HasPrefix(notice, ownConsoleNotice) })
	return hidden && own && !s.ownConsoleGiven
}

// withConsole returns the suite as it applied to a submission that ran by this description.
func (s *Suite) withConsole(text string) *Suite {
	if text == "" || text == s.Console {
		return s
	}
	own := *s
	own.Console, own.ConsolePath = text, "graded.console.yaml"
	return &own
}

// order returns the order of commands. A console decides it itself, unless the suite or course says otherwise.
func (s *Section) order(console bool) string {
	if console && !s.orderGiven {
		return record.OrderFree
	}
	return s.Order
}

// consoleSetLimit covers the default deadline of a description, for which a wrong state is awaited.
const consoleSetLimit = 90 * time.Second

// limit returns the time limit of one run.
func (s *Section) limit(console bool) time.Duration {
	if !console || s.limitGiven {
		return s.Limit
	}
	limit := s.Limit + time.Duration(len(s.plan.Sets))*consoleSetLimit
	if s.measured {
		limit += timingLimit
	}
	return limit
}

// needsTestSet holds a randomised section if the description gives the program no test set: it would run its own
// file, with other items.
func (s *Section) needsTestSet(description string) *heldError {
	if description == "" || !s.Randomise {
		return nil
	}
	if c, err := transcript.ParseConsole("console", []byte(description)); err == nil && !c.TakesTestSet() {
		return &heldError{badDescription, "the section is randomised, and the description gives the program no test set"}
	}
	return nil
}
