package doctor

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// Every probe refers to a place in the contract, and the table of docs/reference/protocol.md matches the calls.
func TestPageAndReportAgree(t *testing.T) {
	data, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "reference", "protocol.md"))
	if err != nil {
		t.Fatal(err)
	}
	page := string(data)
	for _, p := range probes {
		if protoWith(p.page) != "" {
			continue
		}
		headings := regexp.MustCompile("(?m)^#+ (.+)$").FindAllStringSubmatch(page, -1)
		if !slices.ContainsFunc(headings, func(m []string) bool { return m[1] == p.page }) {
			t.Errorf("%s, %s: the contract has neither a name nor a heading %q", p.call, p.what, p.page)
		}
	}
	_, table, _ := strings.Cut(page, "\n| call | level | without it |\n|---|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	var want []string
	for _, c := range calls {
		name := "`" + c.name + "`"
		if c.name == process {
			name = "restart of the process"
		}
		want = append(want, "| "+name+" | L"+string('0'+rune(c.level))+" | "+c.missing+" |")
	}
	if got := strings.Split(table, "\n"); !slices.Equal(got, want) {
		t.Errorf("docs/reference/protocol.md, Levels: the table is\n%s\nwant\n%s", table, strings.Join(want, "\n"))
	}
}

// Every call has a probe, and every probe has a call and exactly one scenario.
func TestTablesAreComplete(t *testing.T) {
	scenariosOf := map[id]int{}
	for _, sc := range scenarios {
		for _, p := range sc.probes {
			scenariosOf[p]++
		}
	}
	seen := map[string]bool{}
	for i, p := range probes {
		if !slices.ContainsFunc(calls, func(c call) bool { return c.name == p.call }) {
			t.Errorf("probe %q has the unknown call %s", p.what, p.call)
		}
		seen[p.call] = true
		if scenariosOf[p.id] != 1 {
			t.Errorf("probe %s, %s is in %d scenarios, want 1", p.call, p.what, scenariosOf[p.id])
		}
		for _, other := range probes[:i] {
			if other.id == p.id || other.call == p.call && other.what == p.what {
				t.Errorf("two probes %s, %s", p.call, p.what)
			}
		}
	}
	for _, c := range calls {
		if !seen[c.name] {
			t.Errorf("no probe for %s", c.name)
		}
	}
}

func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		name     string
		findings map[id]Result // the others are OK
		levels   [3]string
		sound    bool
		advice   string
	}{
		{"all probes pass", nil, [3]string{"L0 complete", "L1 complete", "L2 complete"}, true, ""},
		{"one L2 call missing", map[id]Result{locks: Missing},
			[3]string{"L0 complete", "L1 complete", "L2: 1 of 16 calls not offered"}, true, "Optional: build Inspect.Locks"},
		{"one L2 call wrong", map[id]Result{locks: Wrong},
			[3]string{"L0 complete", "L1 complete", "L2: 1 of 16 calls not as the contract says"}, true, "Optional: Inspect.Locks, an idle bank: want an answer without locks"},
		{"probes that do not apply", map[id]Result{restarts: NotHere, crosses: NotHere},
			[3]string{"L0 complete", "L1 complete", "L2 complete"}, true, ""},
		{"one probe of a call that is offered", map[id]Result{frozen: Wrong, balances: NotTried, database: Missing},
			[3]string{"L0 complete", "L1: 1 of 5 calls missing, 1 of 5 calls not as the contract says", "L2 complete"}, false, "Step 1, Memory: build Inspect.Database"},
		{"a new project", map[id]Result{crosses: Wrong, minority: Wrong, majority: Wrong, recovers: Wrong, restarts: Wrong},
			[3]string{"L0: 1 of 4 calls not as the contract says", "L1: 2 of 5 calls not as the contract says", "L2 complete"}, false,
			"Step 3, The disk: process, kill -9 of all, restart: want " + probes[slices.IndexFunc(probes, func(p probe) bool { return p.id == restarts })].want},
		{"one probe not tried", map[id]Result{resets: NotTried, quiet: Missing},
			[3]string{"L0: 1 of 4 calls not tried to the end", "L1 complete", "L2: 1 of 16 calls not offered"}, false, ""},
	} {
		s := &suite{findings: map[id]*Finding{}}
		for _, p := range probes {
			r, named := c.findings[p.id]
			if !named {
				r = OK
			}
			s.findings[p.id] = &Finding{Result: r}
		}
		r := s.report()
		for l, want := range c.levels {
			if r.Levels[l].Verdict != want {
				t.Errorf("%s: %q, want %q", c.name, r.Levels[l].Verdict, want)
			}
		}
		first := ""
		if len(r.Advice) > 0 {
			first = r.Advice[0]
		}
		if r.Sound() != c.sound || first != c.advice {
			t.Errorf("%s: sound %t, advice %q", c.name, r.Sound(), r.Advice)
		}
	}
}

func TestTheReportEndsWithTheNextThingToBuild(t *testing.T) {
	for want, findings := range map[string]map[id]Result{
		"Nothing is left to build. The command explore searches for rarer mistakes.\n":              nil,
		"All that a run needs is there. If you want more, build Inspect.Locks.\n":                   {locks: Missing},
		"Next, find out why some checks were not tried; the reasons are above.\n":                   {resets: NotTried},
		"Next is step 1: build Inspect.Database.\nThen test it: paxbank run steps/1-one-node.csv\n": {database: Missing},
		"forgets nothing.\nThen test it: paxbank run steps/3-restart.csv --fault kill\n":            {crosses: Wrong, restarts: Wrong},
	} {
		s := &suite{findings: map[id]*Finding{}, Options: Options{Steps: "steps"}}
		for _, p := range probes {
			s.findings[p.id] = &Finding{Result: cmp.Or(findings[p.id], OK)}
		}
		var out strings.Builder
		if err := s.report().Print(&out); err != nil {
			t.Fatal(err)
		}
		if got := strings.ReplaceAll(out.String(), "\n  ", " "); !strings.HasSuffix(got, want) {
			t.Errorf("the report does not end with %q:\n%s", want, got)
		}
	}
}

// The advice names the steps and their commands as testsets/steps/README.md does.
func TestStepsAgreeWithTheirPage(t *testing.T) {
	page := testenv.ReadFile(t, "..", "..", "..", "testsets", "steps", "README.md")
	for i, s := range steps {
		_, command, _ := strings.Cut(task{step: i + 1}.advice(&Options{Steps: "steps"}), "\n")
		for _, want := range []string{fmt.Sprintf("**%d. %s.**", i+1, s.title), "    " + command + "\n"} {
			var found bool
			if _, page, found = strings.Cut(page, want); !found {
				t.Fatalf("step %d: the page lacks %q", i+1, want)
			}
		}
	}
}

func TestNoLeaderIsAFailedElectionUnlessTheNodeIsAlone(t *testing.T) {
	for nodes, want := range map[int]string{1: "Next is step 1: correct Control.Status", 3: "Next is step 5: no leader was elected."} {
		bank, err := topology.Uniform(2, nodes, 600, 10)
		if err != nil {
			t.Fatal(err)
		}
		s := &suite{top: bank, findings: map[id]*Finding{}}
		for _, p := range probes {
			s.findings[p.id] = &Finding{Result: NotTried}
		}
		s.findings[leads].Result = Wrong
		if got := s.report().next.sentence; !strings.HasPrefix(got, want) {
			t.Errorf("clusters of %d: %q", nodes, got)
		}
	}
	if title := steps[electionStep-1].title; title != "Elections" {
		t.Errorf("step %d is %q", electionStep, title)
	}
}
