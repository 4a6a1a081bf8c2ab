package feedback

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/explore/form"
	"paxbank/client/explore/shrink"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
)

// MaxPasted is the number of commands up to which a set is part of the text that repeats it.
const MaxPasted = 100

// flakyRuns is how often a set is repeated that passed in some runs.
const flakyRuns = 10

// aboutTraffic stands between the rows of a set of traffic and the command that runs them.
const aboutTraffic = `# A race may not show in every run: add --repeat 10 if this one passes.
# To get a small set that fails in the same way, write shrink in place of run.
`

// again returns the commands for a shell that repeat a set in the directory of the
// submission: they write the set to a file and run it. The set has the items of the test
// set, also if the section is randomised. node is the command that started the nodes.
// earlier: the set fails only after those before it, so the command names all of them.
func again(s *suite.Suite, sec *suite.Section, set *plan.Set, score *score.SetScore, runs int, checks []result.Check, node string, earlier bool) string {
	stem := strings.TrimSuffix(filepath.Base(sec.TestSet), filepath.Ext(sec.TestSet))
	name := fmt.Sprintf("%s-%d", strings.TrimLeft(stem, "-"), score.Set)
	var b strings.Builder
	args := []string{suite.StudentsProgram, "run", name + ".csv"}
	if sec.Generated != nil && sec.Generated.Like {
		writeFile(&b, name+".csv", form.Text(sec.Plan))
	} else if earlier || !paste(&b, sec, set, checks, name) {
		args = []string{suite.StudentsProgram, "run", filepath.Base(sec.TestSet), "--sets", sec.Plan.SetsToRepeat(set.Number, earlier)}
	}
	args = append(args, pasteBank(&b, sec, name)...)
	args = append(args, s.Flags(sec)...)
	if set.Traffic {
		b.WriteString(aboutTraffic)
	}
	if score.Passed > 0 && score.Passed < runs {
		args = append(args, "--repeat", strconv.Itoa(flakyRuns))
	}
	// Otherwise the commands come from the submission's own manifest, which client reads.
	if s.Console != "" {
		name := filepath.Base(s.ConsolePath)
		writeFile(&b, name, []byte(s.Console))
		args = append(args, "--console", name)
	} else if node == s.Node {
		args = append(args, "--node-cmd", node)
		if s.Build != "" {
			b.WriteString(s.Build + " &&\n")
		}
	}
	b.WriteString(escape.CommandLine(args))
	return b.String()
}

// pasteBank writes the commands that create the course and the topology of a section, and returns the flags that
// name them. The student may have only the test set.
func pasteBank(b *strings.Builder, sec *suite.Section, name string) (flags []string) {
	for _, in := range sec.Plan.Inputs {
		switch in.Name {
		case plan.CourseInput:
			writeFile(b, name+".course.yaml", in.Data)
			flags = append(flags, "--course", name+".course.yaml")
		case plan.TopologyInput:
			writeFile(b, name+".yaml", in.Data)
			flags = append(flags, "--topology", name+".yaml")
		}
	}
	return flags
}

// writeFile writes the command that creates a file.
func writeFile(b *strings.Builder, name string, data []byte) {
	text, end := strings.TrimRight(string(data), "\n"), "END"
	for slices.Contains(strings.Split(text, "\n"), end) {
		end += "_"
	}
	fmt.Fprintf(b, "cat >%s <<'%s'\n%s\n%[2]s\n", escape.CommandLine([]string{name}), end, text)
}

// paste writes the commands that create the files of a set. It reports false if the set is
// too long for that.
func paste(b *strings.Builder, sec *suite.Section, set *plan.Set, checks []result.Check, name string) bool {
	if len(set.Commands) > MaxPasted && sec.Generated == nil && !set.Traffic { // the student has no file with a generated set
		return false
	}
	// What must happen follows from the set. The expected file is necessary only if nothing
	// else failed.
	expected := sec.Plan.Expected
	for i := range checks {
		if c := &checks[i]; c.Source != result.SourceExpected && c.Verdict == result.Fail {
			expected = nil
		}
	}
	files, err := shrink.Write(name+".csv", nil, set.Set, expected, set.Topology)
	if err != nil {
		return false
	}
	writeFile(b, name+".csv", files.TestSet)
	if files.Expected != nil {
		writeFile(b, name+".expected.csv", files.Expected)
	}
	return true
}

// toRepeat returns the set that a student gets for one that did not pass: the reduced one, if there is one.
func toRepeat(r *score.SectionRun, set *plan.Set) *plan.Set {
	c := r.Confirmation(set.Number)
	if c == nil || c.Reduced == "" {
		return set
	}
	file, err := testset.Parse(suite.GeneratedFile, []byte(c.Reduced))
	if err != nil || len(file.Sets) != 1 {
		return set
	}
	return &plan.Set{Set: file.Sets[0], Topology: set.Topology}
}

// withRepeated returns a section of sets in the course's form with the file that a student gets for one of them: the
// reduced one, or else all sets up to it. Any other section is returned as it is.
func withRepeated(sec *suite.Section, r *score.SectionRun, number int) *suite.Section {
	if sec.Generated == nil || !sec.Generated.Like {
		return sec
	}
	// A single set gets a second one, as in form.Write.
	text := sec.Plan.File.Cut(form.Text(sec.Plan), func(set int) bool { return set <= max(number, 2) })
	if c := r.Confirmation(number); c != nil && c.Reduced != "" {
		text = []byte(c.Reduced)
	}
	own, p := *sec, *sec.Plan
	p.Inputs = slices.Concat([]plan.Input{{Name: plan.TestSetInput, Data: text}}, p.Inputs)
	own.Plan = &p
	return &own
}
