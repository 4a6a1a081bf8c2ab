package choice

import (
	"fmt"
	"testing"

	"paxbank/client/course"
)

func TestDecideRules(t *testing.T) {
	lab := Source{Name: "lab", Order: "serial", Semantics: Strict, Fault: "kill"}
	for want, q := range map[string]Question{
		"{conflict the default} {strict the default} {pause the default}": {},
		"{serial lab} {strict lab} {kill lab}":                            {Course: lab, Program: Nodes},
		"{serial lab} {strict lab} {pause the default for a console}":     {Course: lab, Program: Console},
		"{free --order} {course suite} {pause section}": {
			Flags: Source{Order: Free}, Section: Source{Name: "section", Order: Conflict, Fault: Pause},
			Suite: Source{Name: "suite", Semantics: Lenient}, Course: lab,
		},
		"{free the default for a console} {course the default for a console} {kill --fault}": {
			Flags: Source{Fault: "kill"}, Program: Console,
		},
	} {
		if a := Decide(q); fmt.Sprint(a.Order, a.Semantics, a.Fault) != want {
			t.Errorf("got %v %v %v, want %s", a.Order, a.Semantics, a.Fault, want)
		}
	}
}

func TestDecideBank(t *testing.T) {
	lab := OfCourse("lab", &course.Course{Bank: course.Bank{Clusters: new(1), Items: new(int64(10))}, Sets: course.Kept})
	two, beside := course.Bank{Clusters: new(2)}, Source{Topology: "t.yaml"}
	for want, q := range map[string]Question{
		`"" [] {false the default} []`:                                               {},
		`"" [--clusters 2 --items 10] {true lab} [--clusters lab]`:                   {Flags: Source{Bank: two}, Course: lab},
		`"t.yaml" [] {false the default} [t.yaml]`:                                   {Beside: beside},
		`"" [--clusters 2] {false the default} [--clusters]`:                         {Flags: Source{Bank: two}, Beside: beside},
		`"b.yaml" [] {true --keep-state} [--keep-state b.yaml]`:                      {Flags: Source{Topology: "b.yaml", KeepState: new(true)}, Beside: beside},
		`"" [--clusters 1 --items 10] {false --no-keep-state} [--no-keep-state lab]`: {Flags: Source{KeepState: new(false)}, Course: lab},
	} {
		a := Decide(q)
		if got := fmt.Sprintf("%q %v %v %v", a.Topology, a.Bank.Args(), a.KeepState, a.BankFrom); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
