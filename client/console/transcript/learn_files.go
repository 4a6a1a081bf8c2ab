package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// logSearch looks for the answers in the files that grew during a recording, such as node1.log to node9.log. It learns
// again with each path in `read_from`, and keeps the path that explains most.
type logSearch struct {
	run   *Run
	names *names
}

// maxLogFiles is the number of paths that are tried for `read_from`.
const maxLogFiles = 40

// Debug logs have megabytes, and a person waits. So the search reads a limited number of bytes.
const (
	maxSearched = 512 << 10 // of all files
	maxOfPath   = 128 << 10 // of the files that one path names
)

// excerpt returns about so many bytes of a long text: the first lines that name an item of the first sets.
func (l logSearch) excerpt(text string, size int) string {
	if len(text) <= size {
		return text
	}
	named := map[string]bool{}
	for _, set := range l.run.Sets[:min(2, len(l.run.Sets))] {
		for _, item := range Items(set, l.names.bank) {
			named[l.names.nameOf(item)] = true
		}
	}
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	var kept strings.Builder
	for line := range strings.Lines(text) {
		if kept.Len() >= size {
			break
		}
		if slices.ContainsFunc(strings.FieldsFunc(line, separates), func(word string) bool { return named[word] }) {
			kept.WriteString(line)
		}
	}
	return kept.String()
}

// proposals returns those of a recording whose answers went to a log file, or nil if no file has any.
func (l logSearch) proposals(r *Recording, base string) (best []*Proposal) {
	r = withoutLongAnswers(r)
	budget, others := maxSearched, l.typedTo(r)
	ofClient := min(len(r.Text()), maxOfPath/4) // it is read again with each path
	for _, path := range l.logPaths(r) {
		followed, size := *r, ofClient
		followed.Files, followed.Others = nil, slices.Clone(others)
		for i, parts := range r.Files[:min(len(r.Files), len(r.Others))] {
			grown := l.following(path, parts)
			for k := range grown {
				grown[k].Text = l.excerpt(grown[k].Text, maxOfPath/len(grown)/len(r.Files))
				size += len(grown[k].Text)
			}
			followed.Others[i] = slices.Concat(others[i], grown)
		}

		if size > budget {
			continue
		}
		budget -= size
		all := Proposals(&followed, l.run, base+guess("read_from", scalar(path), "the answers appeared there").Line())
		if all[0].explained() > 0 && (best == nil || all[0].compare(best[0]) < 0) {
			best = all
		}
	}
	return best
}

// withoutLongAnswers returns a recording with only the beginning and the end of the client's long answers. They have
// no right balance, and would be read again for each path.
func withoutLongAnswers(r *Recording) *Recording {
	shortened := func(text string) string {
		const kept = maxOfPath / 32
		if len(text) <= 4*kept {
			return text
		}
		beginning := text[:strings.LastIndexByte(text[:kept], '\n')+1]
		_, end, _ := strings.Cut(text[len(text)-kept:], "\n")
		return beginning + end
	}

	short := *r
	short.Typed, short.After = slices.Clone(r.Typed), shortened(r.After)
	for i := range short.Typed {
		short.Typed[i].Before = shortened(short.Typed[i].Before)
	}
	return &short
}

// typedTo returns Others without the processes to which nothing was typed. Their logs are long, and are not read
// beside a file.
func (l logSearch) typedTo(r *Recording) (others [][]Part) {
	typed := map[string]bool{}
	for _, s := range stepsOf(r, l.names) {
		typed[s.file()] = true
	}
	for _, parts := range r.Others {
		others = append(others, slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return !typed[p.File] }))
	}
	return others
}

// following returns the parts of the files that a path names, as a run would read them.
func (l logSearch) following(path string, parts []Part) (named []Part) {
	for _, p := range parts {
		for _, n := range l.names.bank.Nodes() {
			if l.names.console.OfNode(l.names.bank, n.ID).Fill(path) != p.File {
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
func (l logSearch) logPaths(r *Recording) (paths []string) {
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
		if len(all) > 1 {
			paths = append(paths, around[0]+placeholderFor(all, len(l.names.bank.Nodes()))+around[1])
		}
	}

	slices.Sort(paths)
	paths = append(paths, slices.Sorted(maps.Keys(grown))...)
	valid := func(path string) bool { return (&Proposal{}).with(guess("read_from", scalar(path), "")) != nil }
	paths = slices.DeleteFunc(paths, func(path string) bool { return !valid(path) || path == FromServers })
	return paths[:min(len(paths), maxLogFiles)]
}

// placeholderFor gives {number} for the files 1 to 9 of nine nodes, {number-1} for 0 to 8, and {number+5000} for ports.
func placeholderFor(numbers []int, nodes int) string {
	last := slices.Max(numbers)
	if last > nodes || len(numbers) == nodes && last != nodes {
		return fmt.Sprintf("{number%+d}", last-nodes)
	}
	return NumberPlace
}
