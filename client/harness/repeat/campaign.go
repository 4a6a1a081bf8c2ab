package repeat

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"paxbank/client/harness"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/textfmt"
)

// Campaign is a series of runs of one test set. It is also the content of repeat.json.
type Campaign struct {
	Schema    string         `json:"schema"` // campaignSchema
	TestSet   string         `json:"testset"`
	Verdict   result.Verdict `json:"verdict"`
	Requested int            `json:"requested"` // runs
	// FlakeBudget is the number of failed runs of a set that are tolerated, or "P%" of
	// its runs.
	FlakeBudget string `json:"flake_budget"`
	// RepeatFailed repeats only the sets that did not pass in the first run.
	RepeatFailed bool          `json:"repeat_failed"`
	Confidence   float64       `json:"confidence"` // of the intervals
	Started      time.Time     `json:"started"`
	Order        string        `json:"order"`
	Fault        string        `json:"fault"`
	NodeCmd      string        `json:"node_cmd,omitempty"`
	Args         []string      `json:"args,omitempty"`
	Host         string        `json:"host,omitempty"`
	Commit       string        `json:"commit,omitempty"`
	Version      string        `json:"version,omitempty"`
	Interrupted  bool          `json:"interrupted,omitempty"`
	NodesFailed  string        `json:"nodes_failed,omitempty"`
	Runs         []string      `json:"runs"` // directories next to repeat.json
	Sets         []repeatedSet `json:"sets"`

	// Program names the bank in the last line of Print, or is "".
	Program string `json:"-"`

	budget Budget
	dir    string
	first  *harness.Result // of the first run, or nil
}

// campaignSchema is the version of repeat.json. Fields may be added within a version; a
// change of meaning needs a new one.
const campaignSchema = "paxbank.repeat/1"

// repeatedSet has the results of all runs of one set.
type repeatedSet struct {
	Set int `json:"set"`
	Tally
	// PassRate is passed / (passed + failed), or null if there are none of either.
	// Interval is its 95 % Wilson interval.
	PassRate *float64       `json:"pass_rate"`
	Interval Interval       `json:"interval"`
	Class    Class          `json:"class"`
	Verdict  result.Verdict `json:"verdict"`
	// Tolerated is how many runs of the set may fail.
	Tolerated int `json:"tolerated"`
	// WithoutFault counts the passes in which a fault did not happen, and WhyWithoutFault has the reason of the last.
	WithoutFault    int    `json:"without_fault,omitempty"`
	WhyWithoutFault string `json:"why_without_fault,omitempty"`
	// NotPassed lists the runs that did not pass, each with the first check that
	// explains it.
	NotPassed []notPassed `json:"not_passed,omitempty"`
	// Repeat is the command that runs the set again, without absolute paths. It is set
	// if any run of the set did not pass.
	Repeat string `json:"repeat,omitempty"`

	repeat []string // the same command with the original paths
	// examples has the first execution with each verdict.
	examples []example
}

type notPassed struct {
	Run     string         `json:"run"`
	Verdict result.Verdict `json:"verdict"`
	Check   result.Check   `json:"check"`

	mistake string // for the screen
}

// newRun creates the directory of the i-th run.
func (k *Campaign) newRun(i int) (string, error) {
	name := fmt.Sprintf("run-%0*d", len(strconv.Itoa(k.Requested)), i)
	k.Runs = append(k.Runs, name)
	dir := filepath.Join(k.dir, name)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return "", fmt.Errorf("run directory: %w", err)
	}
	return dir, nil
}

// add counts one run and returns the sets that passed in it. A set that the user
// interrupted does not count.
func (k *Campaign) add(res *harness.Result, repeat func(v *result.SetVerdict) []string) (passed []int) {
	r := &res.Run
	k.NodeCmd, k.Args, k.Host, k.Commit = r.NodeCmd, r.Args, r.Host, r.Commit
	k.Version = r.Version
	k.Interrupted, k.NodesFailed = r.Interrupted, r.NodesFailed
	for i := range res.Verdicts {
		v := &res.Verdicts[i]
		if r.Interrupted && r.Sets[i].Unfinished != "" {
			break
		}
		at := slices.IndexFunc(k.Sets, func(s repeatedSet) bool { return s.Set == v.Set })
		s := &k.Sets[at]
		s.Tally.Add(v.Verdict)
		if s.exampleWith(v.Verdict) < 0 {
			s.examples = append(s.examples, example{len(k.Runs), r.Sets[i], *v})
		}
		if v.Verdict == result.Pass {
			passed = append(passed, v.Set)
			if line, why := r.Sets[i].MissedFault(); why != "" {
				s.WithoutFault++
				s.WhyWithoutFault = fmt.Sprintf("line %d: %s", line, why)
			}
			continue
		}
		s.NotPassed = append(s.NotPassed, notPassed{k.Runs[len(k.Runs)-1], v.Verdict, decisiveCheck(v), firstMistake(v)})
		s.repeat = repeat(v)
		s.Repeat = escape.CommandLine(invoked.FromHere(s.repeat))
	}
	return passed
}

// firstMistake returns what a single run would say first about a set that did not pass.
func firstMistake(v *result.SetVerdict) string {
	found := result.Findings(v)
	if len(found) == 0 {
		return "no reason is known"
	}
	return found[0].Title + textfmt.If(found[0].Where() != "", "; %s", found[0].Where())
}

// decisiveCheck returns the first check that explains why a set did not pass.
func decisiveCheck(v *result.SetVerdict) result.Check {
	i := slices.IndexFunc(v.Checks, func(c result.Check) bool { return c.Verdict == v.Verdict })
	if i < 0 {
		return result.Check{Verdict: v.Verdict}
	}
	return v.Checks[i]
}

func (k *Campaign) updateVerdicts(best result.Verdict) {
	var verdicts []result.SetVerdict
	for i := range k.Sets {
		s := &k.Sets[i]
		s.PassRate = nil
		if rate, ok := s.Rate(); ok {
			s.PassRate = &rate
		}
		s.Interval, s.Class, s.Tolerated = s.Tally.Interval(), s.Tally.Class(), k.budget.Of(s.Tally.Runs())
		s.Verdict = result.MoreSevere(s.Tally.Verdict(k.budget), best)
		verdicts = append(verdicts, result.SetVerdict{Verdict: s.Verdict})
	}
	k.Verdict = judge.Combine(verdicts).Verdict
}

// maxListed is how many runs of a set that did not pass are printed; repeat.json has
// all.
const maxListed = 3

// Print prints the table of pass rates and the runs that did not pass.
func (k *Campaign) Print(w io.Writer) error {
	var rows [][]string
	for i := range k.Sets {
		s := &k.Sets[i]
		rate := "-"
		if s.PassRate != nil {
			rate = Percent(*s.PassRate)
		}
		verdict := string(s.Verdict) + textfmt.If(s.Class == Flaky, ", %s", Flaky)
		rows = append(rows, []string{strconv.Itoa(s.Set), strconv.Itoa(s.Pass), strconv.Itoa(s.Fail), strconv.Itoa(s.Unknown),
			rate, s.Interval.String(), verdict})
	}
	fmt.Fprintf(w, "Pass rates of %s in %d of %d runs\n", k.TestSet, len(k.Runs), k.Requested)
	if err := report.PrintTable(w, []string{">Set", ">Pass", ">Fail", ">Unknown", ">Pass rate", "Likely range", "Verdict"}, rows); err != nil {
		return err
	}
	fmt.Fprintln(w, "The likely range is the 95 % confidence interval of the pass rate.")
	if k.RepeatFailed {
		fmt.Fprintln(w, "Only the sets that did not pass in run 1 were repeated. Their rates include it.")
	}
	withoutFault := k.printWithoutFault(w)
	k.printNotPassed(w)
	passing := slices.DeleteFunc(slices.Clone(k.Sets), func(s repeatedSet) bool { return s.Verdict != result.Pass })
	budget := textfmt.If(k.FlakeBudget != "0", ", with --flake-budget %s", k.FlakeBudget)
	_, err := fmt.Fprintf(w, "\n%s: %s, %d of %d sets pass%s%s%s\n", k.TestSet, k.Verdict, len(passing), len(k.Sets), withoutFault, budget,
		textfmt.InBrackets(k.Program))
	return err
}

// printWithoutFault names the sets that passed without their fault. It returns what the last line says of them.
func (k *Campaign) printWithoutFault(w io.Writer) (tally string) {
	sets := slices.DeleteFunc(slices.Clone(k.Sets), func(s repeatedSet) bool { return s.WithoutFault == 0 })
	for _, s := range sets {
		fmt.Fprintf(w, "\nSet %d was without its fault in %d of %d passes:\n  %s\n", s.Set, s.WithoutFault, s.Pass, escape.Text(s.WhyWithoutFault))
		tally = fmt.Sprintf(", %d without the fault", len(sets))
	}
	return tally
}

func (k *Campaign) printNotPassed(w io.Writer) {
	file, _ := w.(*os.File) // any other writer gets the default width
	columns, _ := report.Size(file)
	heading := "\nRuns that did not pass\n"
	for i := range k.Sets {
		s := &k.Sets[i]
		for n, bad := range s.NotPassed {
			if n == maxListed {
				fmt.Fprintf(w, "Set %d: %d more runs are in repeat.json\n", s.Set, len(s.NotPassed)-n)
				break
			}
			line := fmt.Sprintf("Set %d, %s: %s: %s", s.Set, bad.Run, bad.Verdict, bad.mistake)
			fmt.Fprintln(w, heading+report.Wrap(escape.Text(line), columns))
			heading = ""
		}
		if s.repeat != nil {
			fmt.Fprintf(w, "Run set %d again: %s\n", s.Set, escape.CommandLine(s.repeat))
		}
	}
}
