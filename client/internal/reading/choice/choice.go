// Package choice decides which bank and which rules a test set is for, and says where each value came from. Every
// command asks [Decide], so all come to the same answer. It is pure: package plan reads the files.
//
// For example, the course says `order: serial`, the command line has --clusters 2, and paxbank.yaml names a node. Then
// the bank has 2 clusters (--clusters), the order is serial (the course), and the rules are lenient (the program).
package choice

import (
	"slices"

	"paxbank/client/course"
)

// Program is the kind of bank under test. It gives the rules about which nobody has said anything.
type Program int

// The kinds of programs.
const (
	Reference Program = iota // the reference server
	Nodes                    // any other nodes
	Console                  // a project that is operated through its own client
)

// The values of the rules, as flags and files spell them.
const (
	Strict, Lenient = "strict", "course"
	Conflict, Free  = "conflict", "free"
	Pause           = "pause"
)

// ByDefault is where a value comes from that nobody has chosen.
const ByDefault = "the default"

var defaults = map[Program]Source{
	Reference: {Name: ByDefault, Order: Conflict, Semantics: Strict, Fault: Pause},
	Nodes:     {Name: "the default for your own bank", Order: Conflict, Semantics: Lenient, Fault: Pause},
	Console:   {Name: "the default for a console", Order: Free, Semantics: Lenient, Fault: Pause},
}

// Source is what one party says. It says nothing about the fields that are empty.
type Source struct {
	// Name stands in messages, such as lab.course.yaml. The flags have none: each goes by its own name.
	Name string

	Bank      course.Bank
	Topology  string // a file, in place of Bank
	KeepState *bool

	Order, Semantics, Fault string
}

// Question has all who have a say. An earlier one comes before a later one.
type Question struct {
	Flags   Source
	Section Source // of a suite
	Suite   Source
	// Course is the one that a flag or a suite names, or the one beside the test set, or that of the project.
	Course Source
	// Beside is the topology file beside the test set.
	Beside Source
	// ExpectedFile has the rules that the file was written with. Only its update asks for them.
	ExpectedFile Source
	Program      Program
}

// Value is a value with the name of its source.
type Value[T any] struct {
	Is   T
	From string
}

// Answer is the bank and the rules of a test set.
type Answer struct {
	// Topology is the file that describes the bank. If it is "", Bank has the numbers that differ from the built-in ones.
	Topology  string
	Bank      course.Bank
	KeepState Value[bool]
	// BankFrom names the flags and the file that have chosen these three. It is empty for the built-in bank.
	BankFrom []string

	Order, Semantics, Fault Value[string]
}

// Decide answers a question.
func Decide(q Question) Answer {
	if q.Program == Console {
		q.Course.Fault = "" // a console decides by itself how it fails a node
	}
	sources := []Source{q.Flags, q.Section, q.Suite, q.Course, q.ExpectedFile, defaults[q.Program]}

	a := Answer{
		Order:     first(sources, "--order", func(s Source) string { return s.Order }),
		Semantics: first(sources, "--semantics", func(s Source) string { return s.Semantics }),
		Fault:     first(sources, "--fault", func(s Source) string { return s.Fault }),
	}
	a.decideBank(q)
	return a
}

// first returns the value of the first source that has one.
func first(sources []Source, flag string, valueOf func(Source) string) Value[string] {
	at := slices.IndexFunc(sources, func(s Source) bool { return valueOf(s) != "" }) // the defaults have all
	if isFlags := at == 0; isFlags {
		return Value[string]{valueOf(sources[at]), flag}
	}
	return Value[string]{valueOf(sources[at]), sources[at].Name}
}

// decideBank takes the bank from the flags and the course. A suite speaks of it only by choosing these.
func (a *Answer) decideBank(q Question) {
	a.Topology = q.Flags.Topology
	if a.Topology == "" && q.Flags.Bank.Empty() {
		a.Topology = q.Beside.Topology
	}
	a.Bank = q.Flags.Bank.Over(q.Course.Bank)
	for flag := range slices.Chunk(q.Flags.Bank.Args(), 2) {
		a.BankFrom = append(a.BankFrom, flag[0])
	}

	switch {
	case q.Flags.KeepState != nil:
		a.KeepState = Value[bool]{*q.Flags.KeepState, KeepFlag(*q.Flags.KeepState)}
		a.BankFrom = append(a.BankFrom, a.KeepState.From)
	case q.Course.KeepState != nil:
		a.KeepState = Value[bool]{*q.Course.KeepState, q.Course.Name}
	default:
		a.KeepState.From = ByDefault
	}

	if a.Topology != "" {
		a.BankFrom = append(a.BankFrom, a.Topology)
	} else if q.Course.Name != "" {
		a.BankFrom = append(a.BankFrom, q.Course.Name)
	}
}

// KeepFlag returns the flag that keeps the balances from set to set, or the one that resets them.
func KeepFlag(keep bool) string {
	if keep {
		return "--keep-state"
	}
	return "--no-keep-state"
}

// OfCourse returns what a course says. name is where it stands.
func OfCourse(name string, c *course.Course) Source {
	s := Source{Name: name, Bank: c.Bank, Order: c.Order, Semantics: c.Semantics, Fault: c.Fault}
	if c.Sets != "" {
		s.KeepState = new(c.Sets == course.Kept)
	}
	return s
}
