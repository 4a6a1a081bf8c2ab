package grade_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// effect is what a change does to the stored results of a section.
type effect string

const (
	runsAgain   effect = "it runs again"
	judgedAgain effect = "its runs are judged again"
	// independent: the runs do not depend on it. Scores and reports are made from them anew at every grading.
	independent effect = "it does not depend on that"
)

const description = "start: sh bank.sh {testset}\nprompt: '> '\nnext: go\nask: [show]\n"

// setup is a suite with one section, its files and one submission.
type setup struct {
	suite, section map[string]string // fields; "" leaves one out
	files          gradetest.Files
}

func usual() setup {
	return setup{
		suite:   map[string]string{"node": "./bank {id} {listen} {data}", "provide": "{lib: lib}", "overrides": "scores.yaml"},
		section: map[string]string{"name": "A", "testset": "t.csv", "repeats": "3"},
		files: gradetest.Files{
			"t.csv": "1,\"(1, 2, 3)\",\n2,\"(1, 2, 4)\",\n", "u.csv": "1,\"(1, 2, 5)\",\n", "lib/a.txt": "a", "scores.yaml": "",
			"bank.yaml": "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 9}]\n", "course.yaml": "bank: {items: 90}\n",
			"c.yaml": description, "descriptions/ann.yaml": description, "tool/run": "", "ann/bank.sh": "",
		},
	}
}

func (s setup) with(change setup) setup {
	merged := setup{map[string]string{}, map[string]string{}, gradetest.Files{}}
	for _, layer := range []setup{s, change} {
		maps.Copy(merged.suite, layer.suite)
		maps.Copy(merged.section, layer.section)
		maps.Copy(merged.files, layer.files)
	}
	return merged
}

func top(name, value string) setup     { return setup{suite: map[string]string{name: value}} }
func section(name, value string) setup { return setup{section: map[string]string{name: value}} }
func file(name, text string) setup     { return setup{files: gradetest.Files{name: text}} }

func mapping(fields map[string]string) string {
	var pairs []string
	for _, name := range textfmt.SortedKeys(fields) {
		if value := fields[name]; strings.HasPrefix(value, "./") {
			pairs = append(pairs, fmt.Sprintf("%s: %q", name, value))
		} else if value != "" {
			pairs = append(pairs, name+": "+value)
		}
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

// state is what a grading knows before it runs anything.
type state struct {
	rules    fingerprint.Suite
	sec      *suite.Section
	print    fingerprint.Fingerprint
	supplied string
}

func (s setup) read(t *testing.T) state {
	t.Helper()
	dir := t.TempDir()
	gradetest.Write(t, dir, s.files)
	gradetest.Write(t, dir, gradetest.Files{"suite.yaml": mapping(s.with(top("sections", "["+mapping(s.section)+"]")).suite)})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	read, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	must(err)
	rules, err := fingerprint.Read(read)
	must(err)
	supplied, err := intake.SuppliedConsole(read, "ann")
	must(err)
	how, _, err := intake.CommandsOf(read, filepath.Join(dir, "ann"), supplied)
	must(err)
	return state{rules, &read.Sections[0], rules.Of(&read.Sections[0], "content", how), supplied}
}

var (
	byConsole  = setup{suite: map[string]string{"node": "", "console": "c.yaml"}}
	generated  = setup{section: map[string]string{"testset": "", "repeats": "", "explore": "{schedules: 2}"}}
	ownNode    = file("ann/paxbank.yaml", "node: ./own {id} {listen} {data}\n")
	ownConsole = setup{files: gradetest.Files{"ann/paxbank.yaml": "console: own.yaml\n", "ann/own.yaml": description}}
)

// changes has a row for every field of a suite and of a section, and for every file that they name.
var changes = []struct {
	name         string
	before, then setup
	want         effect
}{
	{"name", setup{}, top("name", "Other"), independent},
	{"build", setup{}, top("build", "make"), runsAgain},
	{"node", setup{}, top("node", "./other {id} {listen} {data}"), runsAgain},
	{"console", setup{}, byConsole, runsAgain},
	{"consoles", setup{}, top("consoles", "descriptions"), runsAgain},
	{"own_console", ownConsole, top("own_console", "true"), runsAgain},
	{"unjudged_reads", setup{}, top("unjudged_reads", "pass"), independent},
	{"unjudged_leader_stops", setup{}, top("unjudged_leader_stops", "pass"), independent},
	{"manifest", ownNode, top("manifest", "ignored"), runsAgain},
	{"overrides", setup{}, top("overrides", ""), independent},
	{"scale_to", setup{}, top("scale_to", "50"), independent},
	{"attempts", setup{}, top("attempts", "best"), independent},
	{"provide", setup{}, top("provide", "{other: lib}"), runsAgain},
	{"env", setup{}, top("env", "{LEVEL: 3}"), runsAgain},
	{"tools", setup{}, top("tools", "[tool]"), runsAgain},
	{"python_packages", setup{}, top("python_packages", "[grpcio]"), runsAgain},
	{"downloads", setup{}, top("downloads", "[https://example.org/x]"), runsAgain},
	// These decide only about builds that have no score, which every grading tries again.
	{"logins", setup{}, top("logins", "[example.org]"), independent},
	{"versions", setup{}, top("versions", "{java: 17}"), independent},
	{"failed_builds", setup{}, top("failed_builds", "zero"), independent},
	{"limits", setup{}, top("limits", "{memory: 64MiB}"), runsAgain},
	{"course", setup{}, top("course", "course.yaml"), runsAgain},
	{"semantics", setup{}, top("semantics", "strict"), runsAgain},
	{"leaderboard", setup{}, top("leaderboard", "{section: A}"), runsAgain},

	{"sections.name", setup{}, section("name", "B"), independent}, // but results are found by the name
	{"sections.testset", setup{}, section("testset", "u.csv"), runsAgain},
	{"sections.explore", generated, section("explore", "{schedules: 2, seed: 5}"), runsAgain},
	{"sections.sets", setup{}, section("sets", "2"), runsAgain},
	{"sections.course", setup{}, section("course", "{sets: kept}"), runsAgain},
	{"sections.topology", setup{}, section("topology", "bank.yaml"), runsAgain},
	{"sections.points", setup{}, section("points", "7"), independent},
	{"sections.visibility", setup{}, section("visibility", "hidden"), independent},
	{"sections.commands", setup{}, section("commands", "hidden"), independent},
	{"sections.deadline", setup{}, section("deadline", "17s"), runsAgain},
	{"sections.limit", setup{}, section("limit", "1m"), runsAgain},
	{"sections.repeats", setup{}, section("repeats", "4"), runsAgain},
	{"sections.passes", setup{}, section("passes", "any"), independent},
	{"sections.order", setup{}, section("order", "serial"), runsAgain},
	{"sections.fault", setup{}, section("fault", "kill"), runsAgain},
	{"sections.semantics", setup{}, section("semantics", "strict"), runsAgain},
	{"sections.randomise", setup{}, section("randomise", "true"), runsAgain},
	{"sections.one_test", setup{}, section("one_test", "true"), independent},
	{"no longer one test", section("one_test", "true"), section("one_test", ""), runsAgain},
	{"sections.performance", setup{}, section("performance", "[{measure: throughput, want: '>=5'}]"), runsAgain},

	{"a higher limit", setup{}, section("limit", "17m"), independent},
	{"higher limits", setup{}, top("limits", "{build: 9m, submission: 2h, bytes: 1GiB, files: 99999, memory: 3GiB}"), independent},
	{"a lower limit", setup{}, top("limits", "{build: 1m}"), runsAgain},
	{"a comment in the suite's description", byConsole, file("c.yaml", "# checked\n"+description), independent},
	{"a comment in its description by staff", top("consoles", "descriptions"), file("descriptions/ann.yaml", description+"\n# checked\n"), independent},
	{"a comment beside its own description", byConsole.with(ownConsole), file("c.yaml", "# checked\n"+description), independent},
	{"a comment in the course", top("course", "course.yaml"), file("course.yaml", "bank:\n  items: 90 # enough\n"), independent},
	{"a longer deadline", byConsole, file("c.yaml", description+"deadline: 5m\n"), independent},
	{"a shorter deadline", byConsole, file("c.yaml", description+"deadline: 5s\n"), runsAgain},
	{"another threshold", section("performance", "[{measure: throughput, want: '>=5'}]"), section("performance", "[{measure: p99, want: '<=5ms'}]"), independent},
	{"the budget for reducing", generated, section("explore", "{schedules: 2, shrink_budget: 5s}"), runsAgain},
	{"an order that only a console lacked", top("consoles", "descriptions"), section("order", "conflict"), runsAgain},
	{"the default limit, given to a console", byConsole, section("limit", "3m"), runsAgain},
	{"a test set that was converted", file("t.csv", "# \xdcbung\n1,(1)\n"), file("t.csv", "\ufeff# Übung\n1,(1)\n"), independent},
	{"a test set that was converted and edited", file("t.csv", "# \xdcbung\n1,(1)\n"), file("t.csv", "# Übung\n1,(2)\n"), runsAgain},
	{"a test set that was converted and got another title", file("t.csv", "# \xdc\nSet Number,Transactions,Title\n1,(1),a\n"), file("t.csv", "# Ü\nSet Number,Transactions,Title\n1,(1),b\n"), independent},
	{
		"a course that was converted beside a test set in UTF-8",
		file("t.csv", "# Ü\n1,(1)\n").with(file("t.course.yaml", "sets: kept # \xdc\n")), file("t.course.yaml", "sets: kept # Ü\n"), independent,
	},
	{"the test set", setup{}, file("t.csv", "1,\"(1, 2, 9)\",\n"), runsAgain},
	{"the expected file", setup{}, file("t.expected.csv", "Set Number,Check,Target,Expected,Points\n1,balance,2,13,3\n"), judgedAgain},
	{"a topology beside the test set", setup{}, file("t.yaml", usual().files["bank.yaml"]), runsAgain},
	{"a suite beside the test set", setup{}, file("t.yaml", "sections: [{testset: t.csv}]\n"), independent},
	{"a course beside the test set", setup{}, file("t.course.yaml", "sets: kept\n"), runsAgain},
	{"the topology file", section("topology", "bank.yaml"), file("bank.yaml", "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 8}]\n"), runsAgain},
	{"the course file", top("course", "course.yaml"), file("course.yaml", "bank: {items: 90}\nsets: kept\n"), runsAgain},
	{"a provided file", setup{}, file("lib/a.txt", "b"), runsAgain},
	{"the suite's description", byConsole, file("c.yaml", description+"settle: 2s\n"), runsAgain},
	{"its own description by staff", top("consoles", "descriptions"), file("descriptions/ann.yaml", description+"settle: 2s\n"), runsAgain},
	{"a classmate's description", top("consoles", "descriptions"), file("descriptions/bob.yaml", description), independent},
	{"the overrides", setup{}, file("scores.yaml", "ann: {add: 1, reason: x}\n"), independent},
	{"the content of a tool, which belongs to the machine", top("tools", "[tool]"), file("tool/run", "new"), independent},
}

func TestEveryFieldIsListed(t *testing.T) {
	listed := map[string]bool{"sections": true}
	for _, c := range changes {
		listed[c.name] = true
	}
	fields := slices.Clone(suite.Fields)
	for _, name := range suite.SectionFields {
		fields = append(fields, "sections."+name)
	}
	for _, name := range fields {
		if !listed[name] {
			t.Errorf("do runs depend on the field %s? Add it to the list of changes. If they do, it also belongs in choice.Parts or in Fingerprint", name)
		}
	}
}

func TestEffectOfEveryChange(t *testing.T) {
	for _, c := range changes {
		t.Run(c.name, func(t *testing.T) {
			before := usual().with(c.before)
			old, now := before.read(t), before.with(c.then).read(t)
			r := &score.SectionResult{Status: score.Graded, Verdict: result.Pass, Console: old.print.Commands.Console, Inputs: old.sec.Inputs, BareInputs: old.sec.Gist}
			old.rules.Stamp(r, &old.print, old.supplied)
			now.rules.Adopt(r, now.sec)
			got := independent
			if !now.rules.Current(r, now.sec, &now.print) {
				got = runsAgain
			} else if now.sec.Expected != old.sec.Expected {
				got = judgedAgain
			}
			if got != c.want {
				t.Errorf("%s; want that %s", got, c.want)
			}
			marks := now.rules.Changes(&score.Grade{Content: "content"}, r, now.sec, now.supplied, "")
			if (marks != nil) != (c.want == runsAgain) {
				t.Errorf("without its files, the score is marked with %q, although %s", marks, c.want)
			}
		})
	}
}

func TestALimitThatWasMetOutdatesItsResult(t *testing.T) {
	ended := []score.SetRun{{Checks: []result.Check{{Check: "process", Verdict: result.Fail}}}}
	for name, c := range map[string]struct {
		result score.SectionResult
		raised setup
	}{
		"run":      {score.SectionResult{Status: score.Graded, Runs: []score.SectionRun{{OutOfTime: true}}}, section("limit", "17m")},
		"memory":   {score.SectionResult{Status: score.Graded, Runs: []score.SectionRun{{Sets: ended}}}, top("limits", "{memory: 3GiB}")},
		"build":    {score.SectionResult{Status: score.Failed}, top("limits", "{build: 9m}")},
		"deadline": {score.SectionResult{Status: score.Graded, Verdict: result.Fail}, file("c.yaml", description+"deadline: 5m\n")},
	} {
		before := usual().with(byConsole)
		old, now := before.read(t), before.with(c.raised).read(t)
		c.result.Console = description
		if old.rules.Stamp(&c.result, &old.print, ""); now.rules.Current(&c.result, now.sec, &now.print) {
			t.Errorf("%s: it stays", name)
		}
	}
}

// The keys are those that release 0.4.0 stored for this suite.
func TestResultsOfAReleaseStayCurrent(t *testing.T) {
	for name, c := range map[string]struct {
		setup      setup
		build, key string
	}{
		"nodes":   {setup{}, "1261c04c117e03a9490c35e64bfb8139aaa2b524d1da2021b2b1391e577d8a71", "b4011804418f457fe6fb40d3272c9133280d3c1e5850f1f04a58ee6d69830ac2"},
		"console": {byConsole, "1261c04c117e03a9490c35e64bfb8139aaa2b524d1da2021b2b1391e577d8a71", "20d7f33ff09cf6bb8eea0f8d4009dd9a2f7b096f506cc1fd26abe7daa26c0b8b"},
	} {
		old := usual().with(c.setup).read(t)
		r := &score.SectionResult{
			Status: score.Graded, Key: c.key, Inputs: old.sec.Inputs, Console: old.print.Commands.Console, Runs: []score.SectionRun{{}},
		}
		g := &score.Grade{Content: "content", Build: &score.Build{Key: c.build}}
		if marks := old.rules.Changes(g, r, old.sec, "", ""); marks != nil || !old.rules.Current(r, old.sec, &old.print) {
			t.Errorf("%s: it runs again, or is marked with %q", name, marks)
		}
		for _, change := range []setup{
			file("lib/a.txt", "b"), section("repeats", "4"), file("t.csv", "1,\"(1, 2, 9)\",\n"), top("consoles", "descriptions").with(file("descriptions/ann.yaml", description+"settle: 2s\n")),
			section("performance", "[{measure: throughput, want: '>=5'}]"),
		} {
			now := usual().with(c.setup).with(change).read(t)
			if now.rules.Changes(g, r, now.sec, now.supplied, "") == nil || now.rules.Current(r, now.sec, &now.print) {
				t.Errorf("%s: after %v it stays, or has no mark", name, change)
			}
		}
	}
}
