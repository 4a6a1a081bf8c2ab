package compare

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	"paxbank/client/check"
	"paxbank/client/diff"
	"paxbank/client/internal/judge"
	"paxbank/client/report"
)

// Comparison is the content of diff.json: the results of two implementations for the
// same test set.
type Comparison struct {
	Schema  string       `json:"schema"` // comparisonSchema
	TestSet string       `json:"testset"`
	Order   string       `json:"order"`
	Fault   string       `json:"fault"`
	A       comparedSide `json:"a"`
	B       comparedSide `json:"b"`
	// Classes counts the differences by class, Causes their distinct causes.
	Classes     map[diff.Class]int `json:"classes"`
	Causes      map[diff.Class]int `json:"causes"`
	Interrupted bool               `json:"interrupted,omitempty"`
	Sets        []comparedSet      `json:"sets"`
	// Notes are the messages about two stored runs and their expected files.
	Notes []string `json:"notes,omitempty"`
}

// comparisonSchema is the version of diff.json. Fields may be added within a version; a
// change of meaning needs a new one.
const comparisonSchema = "paxbank.diff/1"

type comparedSide struct {
	Name string `json:"name"` // the command or file as given, or "our server"
	// Run is the run directory next to diff.json, or "" if the side did not run.
	Run     string        `json:"run,omitempty"`
	Verdict judge.Verdict `json:"verdict,omitempty"`
}

type comparedSet struct {
	Set int `json:"set"`
	// A and B are the verdicts of the two sides, or "" for a set that did not run.
	A           judge.Verdict     `json:"a,omitempty"`
	B           judge.Verdict     `json:"b,omitempty"`
	Commands    int               `json:"commands"`
	Class       diff.Class        `json:"class,omitempty"` // the most severe of the differences
	Differences []diff.Difference `json:"differences,omitempty"`
	// SpeedA and SpeedB are those of stored runs.
	SpeedA *setSpeed `json:"speed_a,omitempty"`
	SpeedB *setSpeed `json:"speed_b,omitempty"`
}

// ExitCode is 1 if there is a bug, 2 if a difference is undecidable, and 0 otherwise.
func (x *Comparison) ExitCode() int {
	switch {
	case x.Classes[diff.Bug] > 0:
		return check.ExitFail
	case x.Classes[diff.Undecidable] > 0:
		return check.ExitUnknown
	}
	return check.ExitPass
}

const (
	// maxCauses is how many causes are printed for a set, the most severe first;
	// diff.json has all.
	maxCauses = 40
	// maxPlaces is how many further places of a cause are printed.
	maxPlaces = 4
)

// Print prints a table of the sets, and for each set its differences, grouped by cause.
func (x *Comparison) Print(w io.Writer) error {
	fmt.Fprintf(w, "A  %s\nB  %s\n\n", x.A.Name, x.B.Name)
	rows := make([][]string, 0, len(x.Sets))
	for i := range x.Sets {
		s := &x.Sets[i]
		n := map[diff.Class]int{}
		for _, cause := range diff.Groups(s.Differences) {
			n[cause[0].Class]++
		}
		rows = append(rows, []string{strconv.Itoa(s.Set), strconv.Itoa(s.Commands), orNotRun(s.A), orNotRun(s.B),
			strconv.Itoa(n[diff.Bug]), strconv.Itoa(n[diff.Freedom]), strconv.Itoa(n[diff.Undecidable])})
	}
	if err := report.PrintTable(w, []string{">Set", ">Commands", "A", "B", ">Bugs", ">Permitted", ">Undecidable"}, rows); err != nil {
		return err
	}
	for i := range x.Sets {
		if err := x.Sets[i].print(w); err != nil {
			return err
		}
	}
	if err := x.printSpeed(w); err != nil {
		return err
	}
	if x.A.Verdict != x.B.Verdict {
		fmt.Fprintf(w, "\nThe verdict differs: A %s, B %s", orNotRun(x.A.Verdict), orNotRun(x.B.Verdict))
	}
	_, err := fmt.Fprintf(w, "\n%s, differences: %s, %s, %s\n", x.TestSet,
		x.counted(diff.Bug, "bug", "bugs"), x.counted(diff.Freedom, "permitted freedom", "permitted freedoms"), x.counted(diff.Undecidable, "undecidable", "undecidable"))
	return err
}

// counted returns a text such as "2 bugs (in 7 places)".
func (x *Comparison) counted(class diff.Class, one, many string) string {
	what := many
	if x.Causes[class] == 1 {
		what = one
	}
	text := fmt.Sprintf("%d %s", x.Causes[class], what)
	if places := x.Classes[class]; places > x.Causes[class] {
		text += fmt.Sprintf(" (in %d places)", places)
	}
	return text
}

func orNotRun(v judge.Verdict) string { return cmp.Or(string(v), "not run") }

func (s *comparedSet) print(w io.Writer) error {
	if len(s.Differences) == 0 {
		return nil
	}
	fmt.Fprintf(w, "\nSet %d\n", s.Set)
	causes := diff.Groups(s.Differences)
	var rows, whys [][]string
	for _, class := range []diff.Class{diff.Bug, diff.Undecidable, diff.Freedom} {
		for _, cause := range causes {
			d := cause[0]
			if d.Class != class || len(rows) == maxCauses {
				continue
			}
			shown := string(class)
			if d.Bug != "" {
				shown += " of " + d.Bug
			}
			rows = append(rows, []string{shown, d.Kind, d.Target, d.A, d.B, strconv.Itoa(len(cause))})
			if class != diff.Freedom {
				whys = append(whys, []string{d.Kind + " " + d.Target, d.Why, alsoIn(cause[1:])})
			}
		}
	}
	if err := report.PrintTable(w, []string{"Class", "What", "Where", "A", "B", ">Places"}, rows); err != nil {
		return err
	}
	for _, why := range whys {
		fmt.Fprintf(w, "%s\n         %s\n", why[0], why[1])
		if why[2] != "" {
			fmt.Fprintf(w, "         also in %s\n", why[2])
		}
	}
	if left := len(causes) - len(rows); left > 0 {
		_, err := fmt.Fprintf(w, "… and %d more; --json prints all\n", left)
		return err
	}
	return nil
}

// alsoIn lists the further places of a cause.
func alsoIn(rest []*diff.Difference) string {
	var names []string
	for i, d := range rest {
		if i == maxPlaces {
			names = append(names, fmt.Sprintf("%d more", len(rest)-i))
			break
		}
		names = append(names, d.Kind+" "+d.Target)
	}
	return strings.Join(names, ", ")
}
