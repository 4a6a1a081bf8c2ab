package main

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestPlan(t *testing.T) {
	pkgs := []pkg{
		{name: "pure"},
		{name: "threads", concurrent: true},
		{name: "tools", beyondQuick: true},
		{name: "client/e2e/chaos", concurrent: true, beyondQuick: true},
		{name: "client/cli", concurrent: true, beyondQuick: true},
	}
	const withDetector = "; race [threads]; race [client/cli] SAMPLE; timed [client/e2e/chaos]"
	for name, c := range map[string]struct {
		race, afterQuick bool
		want             string
	}{
		"no detector":           {false, false, "[pure threads tools client/cli]; timed [client/e2e/chaos]"},
		"all":                   {true, false, "[pure tools client/cli]" + withDetector},
		"after the quick suite": {true, true, "[tools client/cli]" + withDetector},
	} {
		var got []string
		for _, b := range plan(pkgs, c.race, c.afterQuick) {
			text := fmt.Sprint(b.packages)
			if b.tests != nil {
				text += fmt.Sprint(" ", b.tests)
			}
			if b.race {
				text = "race " + text
			}
			if b.timed {
				text = "timed " + text
			}
			got = append(got, text)
		}
		if want := strings.Replace(c.want, "SAMPLE", fmt.Sprint(samples["client/cli"]), 1); strings.Join(got, "; ") != want {
			t.Errorf("%s:\n got %s\nwant %s", name, strings.Join(got, "; "), want)
		}
	}
}

func TestAllSeedsArePlayedWithoutTheDetector(t *testing.T) {
	got := plan([]pkg{{name: "client/nodes/runner", concurrent: true}}, true, true)
	if len(got) != 2 || got[0].race || !slices.Equal(got[0].tests, seeded["client/nodes/runner"]) || !got[1].race || got[1].tests != nil {
		t.Errorf("got %+v", got)
	}
}

func TestSlowPackagesStartFirst(t *testing.T) {
	got := plan([]pkg{{name: "adapter"}, {name: "client/nodes/runner"}}, false, false)[0].packages
	if want := []string{"client/nodes/runner", "adapter"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestBatchNamesItsTestsWhole(t *testing.T) {
	b := batch{timed: true, tests: []string{"TestB/(x|y)", "TestA", "TestA"}}
	if got, want := b.flags(), []string{"-run=^TestA$|^TestB$/^(x|y)$"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhatASourceShows(t *testing.T) {
	for source, want := range map[string]pkg{
		"// we go on (later)\nx := strings.Fields(`go run .`)": {},
		"\tgo func() {}()":                  {concurrent: true},
		"\tgo s.serve(l)":                   {concurrent: true},
		`import "sync"`:                     {concurrent: true},
		`"golang.org/x/sync/errgroup"`:      {concurrent: true},
		`import "os/exec"`:                  {beyondQuick: true},
		`import "paxbank/internal/testenv"`: {beyondQuick: true},
	} {
		var got pkg
		if got.note([]byte(source)); got != want {
			t.Errorf("%q: got %+v, want %+v", source, got, want)
		}
	}
}

// A renamed test would otherwise lose the race detector without a word.
func TestListedPackagesAndTestsExist(t *testing.T) {
	root := testenv.ModuleRoot(t)
	for _, name := range slices.Concat(onlyWait, timed, slowest, slices.Collect(maps.Keys(samples)), slices.Collect(maps.Keys(seeded))) {
		files, _ := filepath.Glob(filepath.Join(root, name, "*_test.go"))
		if files == nil {
			t.Errorf("%s has no tests", name)
		}
		for _, sample := range slices.Concat(samples[name], seeded[name]) {
			test, _, _ := strings.Cut(sample, "/")
			declares := func(file string) bool { return strings.Contains(testenv.ReadFile(t, file), "func "+test+"(") }
			if !slices.ContainsFunc(files, declares) {
				t.Errorf("%s has no %s", name, test)
			}
		}
	}
}
