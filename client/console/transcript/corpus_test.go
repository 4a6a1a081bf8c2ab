package transcript

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

var update = flag.Bool("update", false, "rewrite the results in testdata")

// TestCorpus reads the samples in testdata, which README.md there explains. A change of their results moves grades.
func TestCorpus(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.txt")
	if len(paths) == 0 {
		t.Fatal("there are no samples")
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			var renewed strings.Builder
			for _, text := range strings.Split("\n"+testenv.ReadFile(t, path), "\n#### ")[1:] {
				input, want, _ := strings.Cut(text, resultMark)
				got := parseSample(t, input).result()
				if got != want && !*update {
					t.Errorf("%s\ngot\n%swant\n%s", input, got, want)
				}
				renewed.WriteString("#### " + input + resultMark + got + "\n")
			}
			if !*update {
				return
			}
			if err := os.WriteFile(path, []byte(strings.TrimSuffix(renewed.String(), "\n")), 0o644); err != nil {
				t.Fatal(err)
			}
		})
	}
}

const resultMark = "\n:: result\n"

// sample is one entry of the corpus, and the result that is being written for it.
type sample struct {
	t        *testing.T
	sections map[string][]Part // by name
	csv      string
	file     *testset.File
	bank     *topology.Topology
	console  *Console
	out      strings.Builder
}

func parseSample(t *testing.T, text string) *sample {
	s := &sample{t: t, sections: map[string][]Part{}, bank: topology.Default()}
	for _, section := range strings.Split(text, "\n:: ")[1:] {
		head, body, _ := strings.Cut(section, "\n")
		words := strings.Fields(head)
		body = strings.NewReplacer("▌\n", "", "␛", "\x1b", "␍", "\r").Replace(body + "\n")
		s.sections[words[0]] = append(s.sections[words[0]], partOf(body, words[1:]))
	}

	s.csv = cmp.Or(s.text("sets"), "1,\"(21, 22, 2)\",\n2,\"(31, 32, 3)\",\n")
	s.file = parseSets(t, s.csv)
	s.console = parse(t, cmp.Or(s.text("description"), "{}"))
	if names := strings.Fields(s.text("items")); len(names) > 0 {
		s.bank, _ = topology.Uniform(1, 3, int64(len(names)), 10)
		s.bank.ItemNames = map[int64]string{}
		for i, name := range names {
			if !isNumber(name) {
				s.bank.ItemNames[int64(i+1)] = name
			}
		}
	}
	return s
}

func partOf(text string, attributes []string) Part {
	p := Part{Text: text, Line: 1, Asked: !slices.Contains(attributes, "unasked")}
	for _, attribute := range attributes {
		switch key, value, _ := strings.Cut(attribute, "="); key {
		case "item":
			p.Item = value
		case "node":
			p.Node = value
		case "process":
			p.Process, p.File = value, value+".log"
		case "command":
			p.Command, _ = strconv.Atoi(value)
		}
	}
	return p
}

func (s *sample) text(section string) string {
	if parts := s.sections[section]; parts != nil {
		return parts[0].Text
	}
	return ""
}

func (s *sample) printf(format string, args ...any) {
	for line := range strings.Lines(fmt.Sprintf(format, args...)) {
		s.out.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
}

func (s *sample) result() string {
	switch {
	case s.sections["output"] != nil:
		s.readOutput()
	case s.sections["saved"] != nil:
		s.readSaved()
	case s.sections["recording"] != nil:
		s.learn()
	default:
		s.calibrate()
	}
	return s.out.String()
}

func (s *sample) run() *Run {
	run := &Run{Order: setting.Free, Semantics: setting.Lenient, Keep: s.sections["keep"] != nil}
	for i := range s.file.Sets {
		run.Sets, run.On = append(run.Sets, &s.file.Sets[i]), append(run.On, s.bank)
	}
	return run
}

func (s *sample) balance(b *record.Printed) string {
	return fmt.Sprintf("%s is %d on %s", s.bank.ItemName(b.Item), b.Balance, cmp.Or(b.Node, "some node"))
}

func (s *sample) readOutput() {
	bank := &Bank{Order: setting.Free, Semantics: setting.Lenient}
	reading := bank.Read(s.console, &s.file.Sets[0], s.bank, s.sections["output"])
	shown, console := &reading.shown, reading.Record.Console
	for _, b := range shown.Balances {
		s.printf("%s, line %d: %s", s.balance(&b), b.Line, shown.linePatternOf(&b))
	}
	for _, b := range shown.Unread {
		s.printf("unread on %s: %s", b.Node, b.Text)
	}
	if shown.Balances == nil {
		s.printf("no balance in %q", shown.End)
	}
	for _, v := range shown.Views {
		s.printf("view %s of %s in %s, seen by %v", v.Ballot, v.Leader, v.Cluster, v.SeenBy)
	}
	for _, said := range slices.Concat(console.Said, console.SaidOfEqual) {
		s.printf("command %d, line %d: %s", said.Command, said.Line, said.Text)
	}
	for _, a := range slices.Concat(console.Answers, console.Unattributed) {
		s.printf("command %d, line %d: outcome %v, value %d", a.Command, a.Line, a.Outcome, a.Value)
	}
	s.printf("%s", console.Performance)
}

func (s *sample) readSaved() {
	for _, set := range s.run().Read(s.console, s.text("saved")) {
		for _, b := range set.Console.Balances {
			s.printf("set %d: %s, line %d", set.Set.Number, s.balance(&b), b.Line)
		}
		s.printf("%s", set.Console.Doubt)
	}
	s.printf("%s", learnText(s.text("saved"), s.run()).YAML(""))
}

var (
	typedMark = regexp.MustCompile(`«(.*?)»\n`)
	otherMark = regexp.MustCompile(`(?s)⟦(\S+) (.*?)⟧\n`)
)

func (s *sample) recording() *Recording {
	r, text := &Recording{}, s.text("recording")
	typed := typedMark.FindAllStringSubmatch(text, -1)
	for i, printed := range typedMark.Split(text, -1) {
		var others, files []Part
		for _, m := range otherMark.FindAllStringSubmatch(printed, -1) {
			if strings.Contains(m[1], ".") {
				files = append(files, Part{File: m[1], Text: m[2]})
			} else {
				others = append(others, Part{File: m[1] + ".log", Process: m[1], Text: m[2]})
			}
		}
		r.Others, r.Files = append(r.Others, others), append(r.Files, files)

		r.After = otherMark.ReplaceAllString(printed, "")
		if i < len(typed) {
			r.Typed = append(r.Typed, Typed{r.After, typed[i][1]})
		}
	}
	return r
}

func (s *sample) learn() {
	r, base := s.recording(), s.text("description")
	all := Proposals(r, s.run(), base)
	best := all[0]
	s.printf("%s", best.YAML(""))
	s.printf("by set: %v right, %v wrong, %s", best.Right, best.Wrong, best.Agreement())
	for _, b := range best.Glance().Balances {
		s.printf("last answer: %s, want %s", s.balance(&b.Printed), b.Want)
	}
	for _, p := range all[1:min(len(all), 4)] {
		s.printf("or: next %q, first set runs: %t, ask %q", p.Console.NextLines(), p.Console.RunsFirst, p.Console.Ask)
	}

	if example := strings.Fields(s.text("example")); len(example) == 3 {
		balance, _ := strconv.ParseInt(example[1], 10, 64)
		fields, err := NewTeacher(r, s.run(), base).Balance(example[0], balance, example[2])
		for _, f := range fields {
			s.printf("taught: %s", f.Text)
		}
		if err != nil {
			s.printf("not taught: %v", err)
		}
	}
	if s.sections["set1"] != nil {
		s.confirm(best)
	}
}

func (s *sample) calibration() *Calibration {
	c, err := NewCalibration(s.file, []byte(s.csv), s.bank, s.run().Keep)
	if err != nil {
		s.t.Fatal(err)
	}
	return c
}

// bySet returns the sections NAME1 and NAME2, as far as the sample has them.
func (s *sample) bySet(name string) [][]Part {
	return slices.DeleteFunc([][]Part{s.sections[name+"1"], s.sections[name+"2"]}, func(parts []Part) bool { return parts == nil })
}

func (s *sample) confirm(p *Proposal) {
	c := s.calibration()
	if p = p.Confirmed(c, s.bySet("set")); p == nil {
		s.printf("not confirmed")
		return
	}
	p = p.Probed(c.Probe(p.Console), s.bySet("probe"))
	s.printf("confirmed; resets its bank: %t\n%s", p.Resets(), p.YAML(""))
}

func (s *sample) calibrate() {
	c, sets := s.calibration(), s.bySet("set")
	seen := Observed{Parts: sets, Screen: s.text("screen")}
	for i, parts := range sets {
		result := c.Compare(s.console, i, parts)
		s.printf("set %d: %d of %d right, proves %v. %s", i+1, result.Right, result.Read, c.Proves(s.console, i, parts), result.Mistake)
		if result.Defect != nil {
			s.printf("%s", result.Defect)
			seen.Suspect = result.Defect.Field
		}
	}
	if seen.Suspect == "" {
		return
	}
	if change := c.Rereading(s.console, sets); change != nil {
		s.printf("passes with %s", change.Text)
	}
	for _, change := range c.Changes(s.console, seen) {
		s.printf("try %s", change.Text)
	}
}
