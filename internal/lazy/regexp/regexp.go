// Package regexp has those of the standard library's regular expressions that paxbank uses. A pattern is compiled at its
// first use, since paxbank has hundreds and a command needs few. One that is used often gets an automaton.
package regexp

import (
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
)

// Regexp is a pattern.
type Regexp struct {
	source   string
	compiled func() *regexp.Regexp

	uses      atomic.Int32
	automaton atomic.Pointer[automaton] // or nil
}

// usesBeforeAutomaton spares most patterns the time and the memory of one.
const usesBeforeAutomaton = 100

// search returns matched, unmatched, or undecided if only the standard library can tell.
func (re *Regexp) search(text string) *state {
	if a := re.automaton.Load(); a != nil {
		return a.search(text)
	}
	if re.uses.Add(1) == usesBeforeAutomaton {
		re.compiled() // it must be valid
		re.automaton.Store(newAutomaton(re.source))
	}
	return undecided
}

// ifMayMatch returns none for a text that has no match, and otherwise what find returns.
func ifMayMatch[T any](re *Regexp, text string, none T, find func(*regexp.Regexp) T) T {
	if re.search(text) == unmatched {
		return none
	}
	return find(re.compiled())
}

// inTest makes a test program find every pattern that is wrong, whether it uses it or not.
var inTest = strings.HasSuffix(os.Args[0], ".test")

// MustCompile returns a pattern that panics at its first use if it is wrong.
func MustCompile(source string) *Regexp {
	re := &Regexp{source: source, compiled: sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(source) })}
	if inTest {
		re.compiled()
	}
	return re
}

// Compile compiles a pattern at once.
func Compile(source string) (*Regexp, error) {
	compiled, err := regexp.Compile(source)
	if err != nil {
		return nil, err
	}
	return &Regexp{source: source, compiled: func() *regexp.Regexp { return compiled }}, nil
}

// The rest is as in the standard library.

func QuoteMeta(s string) string { return regexp.QuoteMeta(s) }

func MatchString(source, s string) (bool, error) { return regexp.MatchString(source, s) }

func (re *Regexp) String() string { return re.source }

func (re *Regexp) Match(b []byte) bool { return re.compiled().Match(b) }

func (re *Regexp) MatchString(s string) bool {
	found := re.search(s)
	return found == matched || found == undecided && re.compiled().MatchString(s)
}

func (re *Regexp) FindString(s string) string {
	return ifMayMatch(re, s, "", func(r *regexp.Regexp) string { return r.FindString(s) })
}

func (re *Regexp) FindStringIndex(s string) []int {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) []int { return r.FindStringIndex(s) })
}

func (re *Regexp) FindStringSubmatch(s string) []string {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) []string { return r.FindStringSubmatch(s) })
}

func (re *Regexp) FindStringSubmatchIndex(s string) []int {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) []int { return r.FindStringSubmatchIndex(s) })
}

func (re *Regexp) FindAllString(s string, n int) []string {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) []string { return r.FindAllString(s, n) })
}

func (re *Regexp) FindAllStringIndex(s string, n int) [][]int {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) [][]int { return r.FindAllStringIndex(s, n) })
}

func (re *Regexp) FindAllStringSubmatch(s string, n int) [][]string {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) [][]string { return r.FindAllStringSubmatch(s, n) })
}

func (re *Regexp) FindAllStringSubmatchIndex(s string, n int) [][]int {
	return ifMayMatch(re, s, nil, func(r *regexp.Regexp) [][]int { return r.FindAllStringSubmatchIndex(s, n) })
}

func (re *Regexp) Find(b []byte) []byte { return re.compiled().Find(b) }

func (re *Regexp) FindSubmatch(b []byte) [][]byte { return re.compiled().FindSubmatch(b) }

func (re *Regexp) FindAll(b []byte, n int) [][]byte { return re.compiled().FindAll(b, n) }

func (re *Regexp) FindAllIndex(b []byte, n int) [][]int { return re.compiled().FindAllIndex(b, n) }

func (re *Regexp) FindAllSubmatch(b []byte, n int) [][][]byte {
	return re.compiled().FindAllSubmatch(b, n)
}

func (re *Regexp) ReplaceAll(b, with []byte) []byte { return re.compiled().ReplaceAll(b, with) }

func (re *Regexp) ReplaceAllFunc(b []byte, with func([]byte) []byte) []byte {
	return re.compiled().ReplaceAllFunc(b, with)
}

func (re *Regexp) ReplaceAllString(s, with string) string {
	return ifMayMatch(re, s, s, func(r *regexp.Regexp) string { return r.ReplaceAllString(s, with) })
}

func (re *Regexp) ReplaceAllLiteralString(s, with string) string {
	return ifMayMatch(re, s, s, func(r *regexp.Regexp) string { return r.ReplaceAllLiteralString(s, with) })
}

func (re *Regexp) ReplaceAllStringFunc(s string, with func(string) string) string {
	return ifMayMatch(re, s, s, func(r *regexp.Regexp) string { return r.ReplaceAllStringFunc(s, with) })
}

func (re *Regexp) ExpandString(dst []byte, template, s string, match []int) []byte {
	return re.compiled().ExpandString(dst, template, s, match)
}

func (re *Regexp) Split(s string, n int) []string { return re.compiled().Split(s, n) }

func (re *Regexp) NumSubexp() int { return re.compiled().NumSubexp() }

func (re *Regexp) SubexpIndex(name string) int { return re.compiled().SubexpIndex(name) }

func (re *Regexp) SubexpNames() []string { return re.compiled().SubexpNames() }
