package grade

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"

	"paxbank/internal/version"

	"paxbank/client/console/recipe"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
)

// ToPrepare returns the submissions of a grading that wait for their first description.
func ToPrepare(class *gradebook.Class) (names []string) {
	for _, g := range class.Grades {
		if gradebook.LacksDescription(class.Suite, g) {
			names = append(names, g.Submission)
		}
	}
	return names
}

// ReadyFirst sorts submissions so that those come first whose commands have been found.
func ReadyFirst(class string, names []string) {
	rank := map[string]int{}
	for _, name := range names {
		if found := store.ReadSearch(class, name); found == nil || found.Result != recipe.Works {
			rank[name] = 1
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return rank[a] - rank[b] })
}

// searchInputs returns the hashes of a recipe.Record.
func (o *Opened) searchInputs() (project, machine string) {
	hash := func(values ...any) string { return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%#v", values))) }
	g := o.class
	provided, _ := g.Suite.HashProvided() // a build reports it
	nodes := len(o.Plan.Sets[0].Topology.Nodes())
	project = hash(o.source.content(), o.Build, o.ConsoleText, nodes)
	machine = hash(version.Number, g.Fetch, g.tools(), provided, g.Suite.Env, g.Suite.PythonPackages, g.Suite.Downloads, g.Suite.Limits)
	return project, machine
}

// Searched returns the stored search for the submission's commands if it still holds, or nil.
func (o *Opened) Searched() *recipe.Record {
	if found := store.ReadSearch(o.classDir, o.Name); found != nil && found.Serves(o.searchInputs()) {
		return found
	}
	return nil
}

// BeginSearch removes the stored search, and returns the folder for the logs of a new one.
func (o *Opened) BeginSearch() (logs string, err error) {
	logs = disk.Abs(store.SearchDir(o.classDir, o.Name))
	return logs, errors.Join(os.RemoveAll(logs), disk.MakeDir(logs))
}

// StoreSearch stores the search for the submission's commands in its class.
func (o *Opened) StoreSearch(found recipe.Record) error {
	found.Project, found.Machine = o.searchInputs()
	return store.WriteSearch(o.classDir, o.Name, &found)
}

// ShowSearches writes the page of a class again, with the searches that were stored since its grading. It leaves that
// to another grading which has begun meanwhile.
func ShowSearches(class *gradebook.Class) error {
	lockFile, err := store.Lock(class.Dir)
	if _, isBusy := errors.AsType[*store.BusyError](err); isBusy {
		return nil
	}
	if err != nil {
		return err
	}
	defer store.Unlock(lockFile)

	stored := map[string]*score.Grade{}
	for _, g := range store.All(class.Dir) {
		stored[g.Submission] = g
	}
	isUnchanged := func(g *score.Grade) bool {
		defer delete(stored, g.Submission)
		return stored[g.Submission] != nil && stored[g.Submission].Started.Equal(g.Started)
	}
	if changed := slices.DeleteFunc(class.All(), isUnchanged); len(changed)+len(stored) > 0 {
		return nil
	}
	return class.WritePage()
}
