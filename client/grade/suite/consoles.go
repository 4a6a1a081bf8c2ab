package suite

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/variant"
	"paxbank/client/input/setting"
	"paxbank/internal/yamlfile"
)

// consoles reads which descriptions may replace the suite's way to run a submission.
func (r *suiteReader) consoles(f yamlfile.Fields, s *Suite) {
	needsContract := slices.ContainsFunc(s.Sections, func(sec Section) bool { return sec.Randomise || s.Measures(&sec) })
	// A console shows less than the gRPC contract, so a submission cannot choose it where the suite asks for the contract.
	s.OwnConsole = s.Console != "" || s.Node == "" && !needsContract
	r.boolean(f, "own_console", &s.OwnConsole)
	s.OwnConsoleGiven = f["own_console"] != nil
	if r.Text(f, "consoles", &s.Consoles); s.Consoles != "" {
		s.Consoles = r.path(s.Consoles)
		if _, err := os.ReadDir(s.Consoles); err != nil {
			r.Bad(f["consoles"].Line, "consoles: the directory %s cannot be read: %v", s.Consoles, disk.Reason(err))
		}
	} else if info, err := os.Stat(defaultConsoles(r.Name)); err == nil && info.IsDir() {
		s.Consoles = defaultConsoles(r.Name)
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		sec.Timed = s.Measures(sec)
		if !sec.Randomise || !s.TakesConsoles() {
			continue
		}
		if _, err := variant.ForConsole(sec.Plan, 0); err != nil {
			r.Bad(sec.line, "section %s cannot be randomised for a console: %v", sec.Name, err)
		}
	}
}

// ParseConsole reads a description that must suffice to run a program.
func ParseConsole(name string, text []byte) (*transcript.Console, error) {
	c, err := transcript.ParseConsole(name, text)
	if err == nil && c.Missing() != "" {
		err = fmt.Errorf("%s: it lacks %s", name, c.Missing())
	}
	return c, err
}

// WithConsole returns the suite as it applied to a submission that ran by this description.
func (s *Suite) WithConsole(text string) *Suite {
	if text == "" || text == s.Console {
		return s
	}
	own := *s
	own.Console, own.ConsolePath = text, "graded.console.yaml"
	return &own
}

// OrderFor returns the order of commands. A console decides it itself, unless the suite or course says otherwise.
func (s *Section) OrderFor(console bool) string {
	if console && !s.orderGiven {
		return setting.Free
	}
	return s.Order
}

// TypesAtOnce reports whether staff have asked for the free order, and a description types the transfers. They do
// not wait for each other then.
func TypesAtOnce(s *Section, description string) bool {
	if !s.orderGiven || s.Order != setting.Free || description == "" {
		return false
	}
	c, err := transcript.ParseConsole("console", []byte(description))
	return err == nil && c.Type != nil
}

// NeedsTestSet holds a randomised section if the description gives the program no test set: it would run its own
// file, with other items.
func (s *Section) NeedsTestSet(description string) *score.HeldError {
	if description == "" || !s.Randomise {
		return nil
	}
	if c, err := transcript.ParseConsole("console", []byte(description)); err == nil && !c.TakesTestSet() {
		return &score.HeldError{Reason: score.BadDescription, Detail: "the section is randomised, and the description gives the program no test set"}
	}
	return nil
}

func (s *Suite) TakesConsoles() bool { return s.Console != "" || s.OwnConsole || s.Consoles != "" }

// defaultConsoles is the directory of descriptions for a suite without the field `consoles`.
func defaultConsoles(suite string) string {
	return strings.TrimSuffix(suite, filepath.Ext(suite)) + ".consoles"
}

// DescriptionOf returns the file that has, or would have, staff's description of a submission.
func (s *Suite) DescriptionOf(submission string) string {
	stem := filepath.Join(cmp.Or(s.Consoles, defaultConsoles(s.Path)), submission)
	for _, extension := range []string{".yaml", ".yml", ".console.yaml"} {
		if _, err := os.Lstat(stem + extension); err == nil {
			return stem + extension
		}
	}
	return stem + ".yaml"
}

const (
	// timingLimit is what measuring a console adds to the default limit of a run: a dozen starts of the program.
	timingLimit = 10 * time.Minute
	// TimingDir has the generated sets that did not pass, with their output, in the run directory.
	TimingDir = "speed"
)
