package input_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/condition"
	"paxbank/client/input/rowkind"
)

func TestEveryKindIsComplete(t *testing.T) {
	reference, err := os.ReadFile("../../docs/reference/testsets.md")
	if err != nil {
		t.Fatal(err)
	}

	var measured []string
	for i, kind := range rowkind.All {
		if kind.Target == 0 || kind.Origin == 0 || kind.Subject == nil {
			t.Errorf("%s needs a Target, an Origin and a Subject", kind.Name)
		}
		if kind.Name != strings.ToLower(kind.Name) || slices.Index(rowkind.Names(), kind.Name) != i {
			t.Errorf("%s needs a name of its own, in lower case", kind.Name)
		}
		if !strings.Contains(string(reference), "`"+kind.Name+"` ") {
			t.Errorf("docs/reference/testsets.md does not list the check `%s`", kind.Name)
		}
		if kind.Origin == rowkind.Measured {
			measured = append(measured, kind.Name)
		}
	}
	if !slices.Equal(measured, condition.Measures) {
		t.Errorf("the measured kinds are %v, but figures exist for %v", measured, condition.Measures)
	}
}

// Reports name a row by its subject alone, so rows with different targets need different ones.
func TestSubjectsDifferByTarget(t *testing.T) {
	for _, kind := range rowkind.All {
		if kind.Subject("") == kind.Subject("cross") {
			t.Errorf("%s: %q for both", kind.Name, kind.Subject(""))
		}
	}
}
