package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// maxLogFiles is the number of paths that are tried for `read_from`.
const maxLogFiles = 40

// fromFiles returns the proposals of a session whose answers went to a log file, or nil if no file has any.
func (l *learner) fromFiles(r *Recording, base string) (best []*Proposal) {
	for _, path := range l.logPaths(r) {
		followed := *r
		followed.Files, followed.Others = nil, slices.Clone(r.Others)
		for i, parts := range r.Files[:min(len(r.Files), len(r.Others))] {
			followed.Others[i] = slices.Concat(r.Others[i], l.following(path, parts))
		}
		all := Proposals(&followed, l.run, base+guess("read_from", scalar(path), "the answers appeared there").Line())
		if right, _, _ := all[0].agreed(); right > 0 && (best == nil || all[0].compare(best[0]) < 0) {
			best = all
		}
	}
	return best
}

// following returns the parts of the files that a path names, as a run would read them.
func (l *learner) following(path string, parts []Part) (named []Part) {
	for _, p := range parts {
		for _, n := range l.names.t.Nodes() {
			if l.base.OfNode(l.names.t, n.ID).Fill(path) != p.File {
				continue
			}
			if path != p.File {
				p.Process = n.ID
			}
			p.File = cmp.Or(p.Process, "console") + ".file.log"
			named = append(named, p)
			break
		}
	}
	return named
}

// logPaths returns the paths of the files that grew: first one with a placeholder for files that differ in a number,
// then each by itself.
func (l *learner) logPaths(r *Recording) (paths []string) {
	grown, numbers := map[string]bool{}, map[[2]string][]int{}
	for _, p := range slices.Concat(r.Files...) {
		grown[p.File] = true
	}
	for path := range grown {
		for _, at := range digits.FindAllStringIndex(path, -1) {
			number, _ := strconv.Atoi(path[at[0]:at[1]]) // 0 if it is too long
			around := [2]string{path[:at[0]], path[at[1]:]}
			numbers[around] = append(numbers[around], number)
		}
	}
	for around, all := range numbers {
		if nodes := len(l.names.t.Nodes()); len(all) > 1 {
			number := NumberPlace
			if last := slices.Max(all); last > nodes || len(all) == nodes && last != nodes {
				number = fmt.Sprintf("{number%+d}", last-nodes)
			}
			paths = append(paths, around[0]+number+around[1])
		}
	}
	slices.Sort(paths)
	paths = append(paths, slices.Sorted(maps.Keys(grown))...)
	valid := func(path string) bool { return (&Proposal{}).with(guess("read_from", scalar(path), "")) != nil }
	paths = slices.DeleteFunc(paths, func(path string) bool { return !valid(path) || path == FromServers })
	return paths[:min(len(paths), maxLogFiles)]
}
