package plan

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
	"paxbank/client/support/escape"
	"paxbank/internal/topology"
)

// Some files belong to a test set by their name. People, browsers and editors get such names slightly wrong, and the
// test set could then pass without the file. This file finds those near misses.

// companion is a kind of file that is read beside a test set.
type companion struct {
	what, flag string
	suffix     string // of the right name
	// word and extensions are patterns of what a near miss has in place of the suffix.
	word, extensions string
	// isMeant decides about a file whose name is only the word, such as "expected.csv". With nil, none is meant.
	isMeant func(path string) bool
	// key, unless "", is a word without which a file is something else, such as a program's own NAME.yml.
	key string
}

const yamlExtensions = `ya?ml|ymal|json|txt`

var (
	expectedKind = companion{
		what: "expected file", flag: "--expected", suffix: ".expected.csv",
		word:       `(?:(?:ex[cp]{1,2}e[a-z]{0,2}t|e[xpect]{4,7})(?:ed|d|s|ations?)?|exp|answers)(?:[ ._-]?(?:results?|outputs?|values?))?`,
		extensions: `csv|tsv|txt|xlsx?|ods`,
		isMeant:    func(path string) bool { return !isNote(path) },
	}
	courseKind = companion{
		what: "course", flag: "--course", suffix: ".course.yaml",
		word: `c[ou]{1,2}r[sc]e?s?`, extensions: yamlExtensions,
	}
	topologyKind = companion{
		what: "topology", flag: "--topology", suffix: ".topology.yaml",
		word: `(?:topo(?:logy)?|ya?ml)`, extensions: yamlExtensions, // NAME.yaml is a right name too
		key: "clusters",
	}
)

// nearName matches a name that consists of a word (2) and the name of the test set (1), in either order. Programs add
// the mark of a copy (3), and extensions (4).
const nearName = `(?i)^(?:%[1]s(?:\.csv|\.xlsx)?[ ._(-]*%[2]s\)?|%[2]s[ ._-]*%[1]s)%[3]s *(?:\.(?:%[4]s))*$`

const anyCopyMark = `(?: ?\([0-9]+\)| (?:- )?copy)?`

// copyName splits the name that a browser or file manager gives to a second file, such as "lab3 (1)" or "lab3-2".
var copyName = regexp.MustCompile(`(?i)^(.+?)( ?\([0-9]+\)| (?:- )?copy(?: \(?[0-9]+\)?)?|[ -][0-9]+)$`)

// kindInName matches what the right name of a companion adds to that of its test set.
var kindInName = regexp.MustCompile(`\.(?:expected|course|topology)\b`)

// names matches the near misses for a test set with this stem.
func (c companion) names(stem, copyMark string) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf(nearName, regexp.QuoteMeta(stem), c.word, copyMark, c.extensions))
}

// namesOfOriginal matches the near misses for the test set of which this one is a copy. It returns nil for no copy.
func (c companion) namesOfOriginal(stem string) *regexp.Regexp {
	parts := copyName.FindStringSubmatch(stem)
	if parts == nil {
		return nil
	}
	// Browsers count each name by itself. "lab-2" may be another lab, so its file needs the same mark.
	mark := regexp.QuoteMeta(parts[2])
	if isDownload := strings.HasSuffix(parts[2], ")"); isDownload {
		mark = "(?:" + mark + "|" + anyCopyMark + ")"
	}
	return c.names(parts[1], mark)
}

// bankPassedOver returns an error if a course or topology beside a test set is not read, and no flag takes its place.
func (s *Options) bankPassedOver(p *Plan, c *choices) error {
	read := append(slices.Collect(maps.Values(p.topologyOfSet)), p.Course, c.said.Topology)

	// A suite may have one course.yaml for only some of its sections.
	hasOnlyDefaults := p.Course == "" && !c.namesBank() && s.Bank.Empty() && !s.Unattended

	var ofCourse, ofTopology error
	if s.Course == "" {
		kind, own := courseKind, ""
		if p.Course != s.Default {
			own = p.Course
		}
		if hasOnlyDefaults {
			kind.isMeant = isCourse
		}
		ofCourse = kind.passedOver(p.Path, own, read...)
	}
	if !p.topologyAsked && s.Bank.Empty() {
		kind, own := topologyKind, c.said.Topology
		if c.namesBank() {
			own = cmp.Or(own, p.Course)
		}
		if hasOnlyDefaults {
			kind.isMeant = isTopology
		}
		ofTopology = kind.passedOver(p.Path, own, read...)
	}
	return errors.Join(ofCourse, ofTopology)
}

// passedOver returns an error if a file beside a test set is meant as this kind of file, and is not read. used is the
// file of this kind that is read, or "". others are read for another purpose.
func (c companion) passedOver(testSet, used string, others ...string) error {
	if testSet == "" {
		return nil
	}
	paths := slices.DeleteFunc(c.meant(testSet, used != ""), func(path string) bool {
		isRead := slices.ContainsFunc(append(others, used), func(read string) bool { return haveSameContent(path, read) })
		return isRead || used != "" && isOfOtherTestSet(path, testSet) || isSuiteOrConsole(path) || isTestSet(path) || c.lacksKey(path)
	})
	if len(paths) == 0 {
		return nil
	}

	// "lab3 (2).csv" most likely came with "lab3.expected (2).csv".
	path := paths[0]
	if parts := copyName.FindStringSubmatch(stem(testSet)); parts != nil {
		path = paths[max(0, slices.IndexFunc(paths, func(path string) bool { return strings.HasSuffix(stem(path), parts[2]) }))]
	}
	return c.refusal(testSet, path, used)
}

// meant returns the files beside a test set whose names make them this kind of file. The names that do not quite name
// the test set count only if it has no such file of its own.
func (c companion) meant(testSet string, hasOwn bool) (paths []string) {
	name := strings.ToValidUTF8(filepath.Base(stem(testSet)), "\uFFFD")
	own, ofOriginal := c.names(name, anyCopyMark), c.namesOfOriginal(name)
	ofAny := regexp.MustCompile(fmt.Sprintf(`(?i)^%s%s *(?:\.(?:%s))*$`, c.word, anyCopyMark, c.extensions))

	for _, path := range filesBeside(testSet) {
		switch name := filepath.Base(path); {
		case own.MatchString(name):
		case hasOwn:
			continue
		case ofOriginal != nil && ofOriginal.MatchString(name):
		case ofAny.MatchString(name) && c.isMeant != nil && c.isMeant(path):
		default:
			continue
		}
		paths = append(paths, path)
	}
	return paths
}

func (c companion) refusal(testSet, path, used string) error {
	right := filepath.Base(stem(testSet)) + c.suffix
	if strings.EqualFold(filepath.Ext(path), ".xlsx") {
		right = stem(right) + ".xlsx"
	}
	instead, remedy := "would not be read", "rename it to "+right
	if used != "" {
		instead, remedy = used+" would be read in its place", "keep one of them, as "+right
	}

	const format = "%s looks like the %s of %s, but %s: %s, or add %s. If it is something else, move it away"
	choice := escape.CommandLine([]string{c.flag, path})
	return errors.New(escape.Text(fmt.Sprintf(format, path, c.what, filepath.Base(testSet), instead, remedy, choice)))
}

// filesBeside returns the other files in the directory of a test set.
func filesBeside(testSet string) (paths []string) {
	dir := filepath.Dir(testSet)
	entries, _ := os.ReadDir(dir) // what cannot be listed cannot be named
	for _, entry := range entries {
		if !entry.IsDir() && entry.Name() != filepath.Base(testSet) {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}

// isOfOtherTestSet reports whether a file such as "lab3.expected (1).csv" lies beside its own test set.
func isOfOtherTestSet(path, testSet string) bool {
	name := kindInName.ReplaceAllString(filepath.Base(stem(path)), "") + filepath.Ext(testSet)
	_, err := os.Stat(filepath.Join(filepath.Dir(path), name))
	return err == nil && name != filepath.Base(path) && name != filepath.Base(testSet)
}

// haveSameContent reports whether two paths name one file, or a file and its copy.
func haveSameContent(a, b string) bool {
	first, errA := os.Stat(a)
	second, errB := os.Stat(b)
	if errA != nil || errB != nil || first.Size() != second.Size() {
		return false
	}
	if os.SameFile(first, second) {
		return true
	}

	dataA, errA := ReadFile(a, MaxExpected)
	dataB, errB := ReadFile(b, MaxExpected)
	return errA == nil && errB == nil && bytes.Equal(dataA, dataB)
}

// lacksKey reports whether a file has only the name of this kind. One that says so in its name is always meant.
func (c companion) lacksKey(path string) bool {
	if c.key == "" || strings.Contains(strings.ToLower(filepath.Base(path)), "topo") {
		return false
	}
	data, err := ReadFile(path, MaxExpected)
	return err == nil && !bytes.Contains(data, []byte(c.key))
}

// isNote reports whether a file is a text that has no expected rows.
func isNote(path string) bool {
	if !strings.EqualFold(filepath.Ext(path), ".txt") {
		return false
	}
	data, err := ReadFile(path, MaxExpected)
	return err == nil && !isExpectedFile(data)
}

// isTestSet reports whether a table has sets with commands, and no expected rows.
func isTestSet(path string) bool {
	data, err := ReadFile(path, MaxExpected)
	if err != nil || isExpectedFile(data) {
		return false
	}
	file, err := testset.Parse(path, data)
	return err == nil && len(file.Sets) > 0
}

func isTopology(path string) bool {
	data, err := ReadFile(path, MaxExpected)
	if err != nil {
		return false
	}
	_, err = topology.ParseYAML(path, data)
	return err == nil
}

func isCourse(path string) bool {
	_, data, err := ReadCourse(path, "")
	return err == nil && len(data) > 0
}
