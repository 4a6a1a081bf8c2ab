package suite

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/input/setting"
	"paxbank/internal/testenv"
)

func TestReadSuite(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, map[string]string{"proto/a.proto": "x", "suite.yaml": `
name: Banks
build: make bank
node: ./bank --id {id} --listen {listen} --data {data}
manifest: ignored
provide: {proto: proto}
env: {LEVEL: 3}
limits: {build: 90s, submission: 10m, bytes: 5MiB, files: 100, memory: 64MiB}
semantics: strict
sections:
  - {testset: basics.csv, commands: hidden}
  - name: Fast
    testset: basics.csv
    sets: 2
    points: 2.5
    visibility: after_due_date
    deadline: 2s
    limit: 40s
    repeats: 3
    passes: majority
    order: serial
    fault: kill
    semantics: course
    randomise: true
    performance:
      - {measure: throughput, want: ">=500", points: 3}
      - {measure: p99, kind: intra, want: "<= 20ms"}
leaderboard: {section: Fast, measure: p50}
`})
	s, err := Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Sections[0].Plan.Sets) != 2 || len(s.Sections[1].Plan.Sets) != 1 || len(s.Sections[1].Plan.Sets[0].Topology.Nodes()) != 1 {
		t.Errorf("the plans are not those of the files: %+v", s.Sections)
	}
	for i := range s.Sections {
		s.Sections[i].Plan, s.Sections[i].line, s.Sections[i].Inputs, s.Sections[i].Gist, s.Sections[i].Expected = nil, 0, "", "", ""
	}
	testset := filepath.Join(dir, "basics.csv")
	want := &Suite{
		Name: "Banks", Path: filepath.Join(dir, "suite.yaml"), Build: "make bank", Node: "./bank --id {id} --listen {listen} --data {data}",
		Manifest: ManifestIgnored, Provide: map[string]string{"proto": filepath.Join(dir, "proto")}, Env: []string{"LEVEL=3"},
		Limits: Limits{Build: 90 * time.Second, Submission: 10 * time.Minute, Bytes: 5 << 20, Files: 100, Memory: 64 << 20},
		Sections: []Section{
			{Name: "basics", TestSet: testset, Points: 1, Visibility: "visible", Commands: CommandsHidden, Limit: defaultRunLimit,
				Repeats: 1, Passes: score.PassesAll, Rules: setting.Rules{Order: "conflict", Fault: "pause", Semantics: "strict", Deadline: 5 * time.Second}},
			{Timed: true, orderGiven: true, limitGiven: true,
				Name: "Fast", TestSet: testset, Sets: "2", Points: 2.5, Visibility: "after_due_date", Commands: CommandsShown, Limit: 40 * time.Second,
				Repeats: 3, Passes: score.PassesMajority, Rules: setting.Rules{Order: "serial", Fault: "kill", Semantics: "course", Deadline: 2 * time.Second}, Randomise: true,
				Performance: []score.Threshold{{Measure: "throughput", Want: 500, Points: 3}, {Measure: "p99", Kind: "intra", Want: 20_000, Points: 1}}},
		},
		Leaderboard: &score.Leaderboard{Section: "Fast", Measure: "p50"}, Semantics: "strict", submissionLimitGiven: true,
	}
	if diff := cmp.Diff(want, s, cmp.AllowUnexported(Suite{}, Section{}), cmpopts.IgnoreFields(Section{}, "wrong")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if max := s.Sections[1].Max(); max != 6.5 {
		t.Errorf("the section is worth %v, want 6.5", max)
	}
}

func TestCalibrationDoesNotUseUpADefaultLimit(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, map[string]string{
		"suite.yaml": "sections: [{name: usual, testset: basics.csv}, {name: given, testset: basics.csv, limit: 1m}]\n",
	})
	s, err := Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	usual, given := &s.Sections[0], &s.Sections[1]
	forSets := 3*time.Minute + time.Duration(len(usual.Plan.Sets))*90*time.Second
	if stored, whole := usual.LimitFor(true), usual.TimeFor(true); stored != forSets || whole != forSets+5*time.Minute+usual.TimeFor(false)-usual.Limit {
		t.Errorf("a console has %s for its sets and %s in all", stored, whole)
	}
	if nodes, console := given.TimeFor(false), given.TimeFor(true); nodes != time.Minute || console != time.Minute {
		t.Errorf("with a limit of 1m, nodes have %s, and a console has %s", nodes, console)
	}
}

// A console takes the place of the node command, and its mistakes are those of the suite.
func TestConsoleOfSuite(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, map[string]string{
		"console.yaml": "build: make\nstart: ./client {testset}\nprompt: '> '\nask: [PrintDB]\n", "half.yaml": "start: ./client\n",
		"suite.yaml":     "console: console.yaml\nsections: [{testset: basics.csv}]\n",
		"bad suite.yaml": "node: ./bank {id} {listen} {data}\nconsole: half.yaml\nsections: [{testset: basics.csv}]\n",
	})
	s, err := Read(filepath.Join(dir, "suite.yaml"))
	if err != nil || s.Build != "make" || s.Node != "./client {testset}" || !strings.Contains(s.Console, "ask:") || s.Sections[0].Order != "free" {
		t.Errorf("%v: %+v", err, s)
	}
	for name, wants := range map[string][]string{"bad suite.yaml": {":2: the suite has `node` and `console`", "half.yaml: it lacks `ask`"}} {
		_, err := Read(filepath.Join(dir, name))
		for _, want := range wants {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %s", name, err, want)
			}
		}
	}
}

// All errors are reported together, each with its line.
func TestReadSuiteErrors(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, map[string]string{"bad.csv": "1,\"(1, 2\",\n", "suite.yaml": `name: [x]
node: ./bank {id} {data}
manifest: maybe
provide: {../out: basics.csv, in: nowhere}
env: {"A B": x}
colour: red
limits: {build: fast, bytes: 5, files: 0, nodes: 3}
sections:
  - {name: A, testset: basics.csv, points: -1, repeats: 0, passes: some}
  - {name: B}
  - {name: "a,b", testset: basics.csv}
  - {name: C, testset: basics.csv, order: free, order: serial, deadline: 1ns}
  - {name: D, testset: bad.csv}
  - {name: E, testset: basics.csv}
  - {name: E, testset: basics.csv}
  - name: F
    testset: basics.csv
    performance:
      - {measure: throughput, want: "<=500"}
      - {measure: p99, want: "<=20"}
      - {measure: speed}
leaderboard: {section: E}
`})
	gradetest.Write(t, dir, map[string]string{"large.csv": "1,(1)\n", "large.yaml": "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 1000001}]\n",
		"large suite.yaml": "node: x {id} {listen} {data}\nsections: [{testset: large.csv, randomise: true}]\n"})
	if _, err := Read(filepath.Join(dir, "large suite.yaml")); err == nil || !strings.Contains(err.Error(), "1000001 items are too many to randomise") {
		t.Errorf("a large bank: %v", err)
	}
	_, err := Read(filepath.Join(dir, "suite.yaml"))
	if err == nil {
		t.Fatal("the suite was accepted")
	}
	want := []string{
		"suite.yaml:1: name must be a string",
		"suite.yaml:2: node: {listen} is missing",
		"suite.yaml:3: manifest must be one of allowed, ignored, required, got \"maybe\"",
		"suite.yaml:4: provide: \"../out\" is not a name inside the submission",
		"suite.yaml:4: provide: ", "nowhere cannot be read",
		"suite.yaml:5: env: \"A B\" is not a variable",
		"suite.yaml:6: the suite has no field \"colour\"",
		"suite.yaml:7: limits has no field \"nodes\"",
		"suite.yaml:7: build must be a duration",
		"suite.yaml:7: bytes must be a size with its unit",
		"suite.yaml:7: files must be a whole number from 1",
		"suite.yaml:9: points must be a number of points",
		"suite.yaml:9: repeats must be a whole number from 1 to 100",
		"suite.yaml:9: passes must be one of all, any, majority, got \"some\"",
		"suite.yaml:10: section 2 has no `testset`",
		"suite.yaml:11: section 3: the name \"a,b\"",
		"suite.yaml:12: section 4 has order twice",
		"suite.yaml:12: deadline must be a duration from 1ms",
		"suite.yaml:13: section D: the test set has errors",
		"bad.csv:1:",
		"suite.yaml:15: section E: line 14 has a section with the same name",
		"suite.yaml:19: want: a throughput must be written as >=500",
		"suite.yaml:20: want: a latency must be written as <=20ms",
		"suite.yaml:21: measure must be one of throughput",
		"suite.yaml:21: a row of performance needs measure and want",
		"suite.yaml:22: leaderboard: section E is run 1 times",
	}
	for _, w := range want {
		if !strings.Contains(err.Error(), w) {
			t.Errorf("no error contains %q", w)
		}
	}
	if t.Failed() {
		t.Log(err)
	}
}

// A suite names the bank of its test sets, and does not grade one that is probably for another.
func TestCourseOfSuite(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, map[string]string{
		"intra.csv":  "1,\"(1, 1500, 3)\",\n2,(1),\n",
		"lab.yaml":   "bank: {items: 3000}\nsets: kept\norder: serial\nsemantics: strict\n",
		"names.csv":  "1,\"(A, J, 3)\",\"[n1, n2, n3, n4, n5]\"\n",
		"suite.yaml": "",
	})
	path := filepath.Join(dir, "suite.yaml")
	read := func(fields string) (*Suite, error) {
		gradetest.Write(t, dir, map[string]string{"suite.yaml": "node: x {id} {listen} {data}\n" + fields})
		return Read(path)
	}
	for fields, want := range map[string]string{
		"sections: [{testset: intra.csv}]":                                    "course: {bank: {items: 3000}}",
		"sections: [{testset: names.csv}]":                                    "course: {bank: {clusters: 1, nodes_per_cluster: 5}, item_names: A-J}",
		"course: lab.yaml\nsections: [{testset: intra.csv, randomise: true}]": "randomise changes the order of the sets, but balances are kept",
		"course: sbu-2025-2\nsections: [{testset: intra.csv}]":                "another protocol",
		"course: {bank: {itmes: 3}}\nsections: [{testset: intra.csv}]":        `bank has no field "itmes"`,
		"sections: [{testset: intra.csv, course: other.yaml}]":                "other.yaml cannot be read",
	} {
		if _, err := read(fields); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", fields, err, want)
		}
	}
	for fields, want := range map[string]string{
		"course: lab.yaml\nsections: [{testset: intra.csv}]":                                                     "3000 true serial strict",
		"course: lab.yaml\nsections: [{testset: intra.csv, course: sbu-2025-3, semantics: course}]":              "9000 false conflict course",
		"sections: [{testset: intra.csv, course: {bank: {items: 3000}}}]":                                        "3000 false conflict course",
		"course: lab.yaml\nsemantics: course\nsections: [{testset: intra.csv, order: free}]":                     "3000 true free course",
		"sections: [{testset: names.csv, course: {bank: {clusters: 1, nodes_per_cluster: 5}, item_names: A-J}}]": "10 false conflict course",
	} {
		s, err := read(fields)
		if err != nil {
			t.Errorf("%s: %v", fields, err)
			continue
		}
		sec := &s.Sections[0]
		got := fmt.Sprintf("%d %t %s %s", sec.Plan.Sets[0].Topology.ItemCount(), sec.Plan.KeepState, sec.Order, sec.Semantics)
		if got != want {
			t.Errorf("%s: got %s, want %s", fields, got, want)
		}
	}
}

// The example suite in this repository is valid.
func TestExample(t *testing.T) {
	s, err := Read(filepath.Join(testenv.ModuleRoot(t), "examples", "class", "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if s.Leaderboard == nil || len(s.Sections) != 6 {
		t.Errorf("%+v", s)
	}
}

func TestBadOverrides(t *testing.T) {
	for text, want := range (gradetest.Files{
		"ann: {score: 5}":                                     "f:1: ann needs a score and a reason",
		"ann: {score: 85, reason: x}":                         "more than the 10 points",
		"ann: {score: -1, reason: x}":                         "must be a number of points",
		"all-waiting: {score: 0, reason: x}":                  "takes only `score: certain`",
		"ann: {add: -2}":                                      "and a reason",
		"ann: {add: 10%, reason: x}":                          "such as 2 or -1.5",
		"ann: {add: NaN, reason: x}":                          "such as 2 or -1.5",
		"ann: {add: 1, score: 2, reason: x}":                  "give each its reason",
		"ann: []":                                             "must be",
		"ann: [{score: 1, reason: x}, {score: 2, reason: y}]": "two scores",
		"- ann": "a mapping such as",
		"ann: {score: 1, reason: x}\nann: {score: 2, reason: y}": "f:2:",
	}) {
		if _, _, err := parseOverrides("f", []byte(text), 10); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestPointsAddedAndTaken(t *testing.T) {
	scores, added, err := parseOverrides("f", []byte("ann: {add: +12, reason: extra}\nbob: [{score: 8, reason: read}, {add: -1.5, reason: late}]"), 10)
	want := map[string][]score.Adjustment{"ann": {{Points: 12, Reason: "extra"}}, "bob": {{Points: -1.5, Reason: "late"}}}
	if err != nil || !reflect.DeepEqual(added, want) || len(scores) != 1 || scores["bob"].Score != 8 {
		t.Errorf("%v, %v, %v", scores, added, err)
	}
}
