package regexp

import (
	"encoding/binary"
	"regexp/syntax"
	"slices"
	"sync"
	"sync/atomic"
	"unicode/utf8"
)

// A console's output is held against dozens of patterns, and most lines match none. The standard library backtracks
// through each line for that. A deterministic automaton needs one lookup for each byte.

// automaton tells whether a text of ASCII has a match. It builds its states when a text first needs them.
type automaton struct {
	program *syntax.Prog
	start   *state

	mu     sync.Mutex
	states map[string]*state // by their threads and their last byte
}

// maxStates bounds the memory of one pattern to half a megabyte.
const maxStates = 500

// endOfText is read after the last byte.
const endOfText = utf8.RuneSelf

// state has the instructions that the bytes so far have led to.
type state struct {
	threads []uint32
	last    rune // stands for the last byte in ^, $ and \b, and is -1 at the beginning
	next    [endOfText + 1]atomic.Pointer[state]
}

// These states end a search.
var matched, unmatched, undecided = &state{}, &state{}, &state{}

// newAutomaton takes a valid pattern.
func newAutomaton(source string) *automaton {
	tree, _ := syntax.Parse(source, syntax.Perl)
	program, _ := syntax.Compile(tree.Simplify())
	return &automaton{program: program, start: &state{last: -1}, states: map[string]*state{}}
}

// search returns matched, unmatched or undecided.
func (a *automaton) search(text string) *state {
	s := a.start
	for i := 0; ; i++ {
		b := byte(endOfText)
		if i < len(text) {
			if b = text[i]; b >= utf8.RuneSelf {
				return undecided
			}
		}

		next := s.next[b].Load()
		if next == nil {
			next = a.follow(s, b)
			s.next[b].Store(next)
		}
		if next == matched || next == unmatched || next == undecided {
			return next
		}
		s = next
	}
}

// follow returns the state after a byte, or after endOfText.
func (a *automaton) follow(from *state, b byte) *state {
	r := rune(b)
	if b == endOfText {
		r = -1
	}
	context := syntax.EmptyOpContext(from.last, r)

	var threads []uint32
	seen := make([]bool, len(a.program.Inst))
	open := append(slices.Clone(from.threads), uint32(a.program.Start)) // a match may begin anywhere
	for len(open) > 0 {
		at := open[len(open)-1]
		if open = open[:len(open)-1]; seen[at] {
			continue
		}
		seen[at] = true

		switch inst := &a.program.Inst[at]; inst.Op {
		case syntax.InstMatch:
			return matched
		case syntax.InstAlt, syntax.InstAltMatch:
			open = append(open, inst.Out, inst.Arg)
		case syntax.InstCapture, syntax.InstNop:
			open = append(open, inst.Out)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(inst.Arg)&^context == 0 {
				open = append(open, inst.Out)
			}
		case syntax.InstRune, syntax.InstRune1, syntax.InstRuneAny, syntax.InstRuneAnyNotNL:
			if r >= 0 && inst.MatchRune(r) {
				threads = append(threads, inst.Out)
			}
		}
	}

	isTooLate := threads == nil && a.program.StartCond()&syntax.EmptyBeginText != 0
	if b == endOfText || isTooLate {
		return unmatched
	}
	slices.Sort(threads)
	return a.stateOf(slices.Compact(threads), kindOf(r))
}

// kindOf returns one rune for all that ^, $ and \b cannot tell apart.
func kindOf(r rune) rune {
	switch {
	case r == '\n':
		return r
	case syntax.IsWordChar(r):
		return 'a'
	}
	return ' '
}

func (a *automaton) stateOf(threads []uint32, last rune) *state {
	key := []byte{byte(last)}
	for _, at := range threads {
		key = binary.AppendUvarint(key, uint64(at))
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if known := a.states[string(key)]; known != nil {
		return known
	}
	if len(a.states) == maxStates {
		return undecided
	}
	a.states[string(key)] = &state{threads: threads, last: last}
	return a.states[string(key)]
}
