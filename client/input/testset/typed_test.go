package testset

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/internal/topology"
)

func TestParseCommands(t *testing.T) {
	top, err := topology.Uniform(2, 2, 20, 10)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string][]string{
		"F(n3)":            {"F(n3)"},
		"r n4":             {"R(n4)"},
		"lf; LF(c2)":       {"LF", "LF(c2)"},
		"(1, 13, 4) ; (1)": {"(1, 13, 4)", "(1)"},
		"F(n1, n2)":        {"F(n1)", "F(n2)"},
		"F(n5)":            {"F(n5): unknown node n5 (nodes are n1, n2, n3, n4)"},
		"(1, 2, 0)":        {"(1, 2, 0): amount 0 is not positive (amounts start at 1)"},
		"(1, 99, 2); (98)": {"(1, 99, 2): unknown item 99 (items are 1 to 20)\n(98): unknown item 98 (items are 1 to 20)"},
		"(A, 2, 3)":        {"(A, 2, 3): unknown item A: the items of this bank have no names (they are 1 to 20)"},
		"LF(c7)":           {"LF(c7): unknown cluster c7 (clusters are c1, c2)"},
		"(1, 2":            {`"(1, 2" has no closing parenthesis (write (sender, receiver, amount))`},
	} {
		commands, err := new(Set).ParseTyped(text, top, nil)
		var got []string
		for _, c := range commands {
			if c.Line != 0 {
				t.Errorf("%s: %s has line %d", text, c.Text, c.Line)
			}
			got = append(got, c.Text)
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s -want +got:\n%s", text, diff)
		}
	}
}
