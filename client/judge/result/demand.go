package result

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
)

// This file names checks for readers. Files store a check by its source, name and target, such as "invariant money c1".
// Every report shows what the check demands instead. The demands say "should", so that nobody takes the name of a
// failed check for a fact.

// demands has the words for the checks whose stored form begins with a prefix. The first match counts. The rest of the
// stored form takes the place of %s, or whole does if there is no rest. Words without %s get the rest in brackets.
var demands = []struct{ prefix, words, whole string }{
	{"invariant agreement", "the live nodes of a cluster should agree", ""},
	{"invariant balance", "the balance of %s should follow from the answers", "every item"},
	{"invariant claims nodes", "reads should return the balances that the nodes report", ""},
	{"invariant claims performance", "the nodes' own figures should match the client's", ""},
	{"invariant claims reads", "the reads at the end should be answered", ""},
	{"invariant claims", "a read of %s should return the balance that the nodes report", "an item"},
	{"invariant clean end decided@", "%s should finish every decided transfer by the end", ""},
	{"invariant clean end locks@", "%s should hold no lock at the end", ""},
	{"invariant clean end prepared@", "%s should have no undecided transfer at the end", ""},
	{"invariant clean end undo records@", "%s should keep no undo record at the end", ""},
	{"invariant clean end", "%s should have no lock or open transfer at the end", "a node"},
	{"invariant contract", "answers should follow the contract", ""},
	{"invariant description", "the description should fit what the program prints", ""},
	{"invariant finished", "%s should run to its end", "the set"},
	{"invariant money total", "the money of the bank should add up", ""},
	{"invariant money", "the money of %s should add up", "the bank"},
	{"invariant moves", "items should move by the rules", ""},
	{"invariant overdraft", "the balance of %s should be 0 or more", "every item"},
	{"invariant process", "the program should keep running", ""},
	{"invariant progress", "%s should be executed, as no fault is in its way", "a command"},
	{"invariant reachable", "%s should report its state", "every live node"},
	{"invariant replication transfers", "a majority should know of a transfer before it is answered", ""},
	{"invariant replication", "a majority should know of a transfer before it is answered", ""},
	{"invariant resolved", "the outcome of %s should be known at the end", "every transfer"},
	{"invariant rules", "the set should fit the rules of the course", ""},
	{"invariant run", "the set should run as it is written", ""},
	{"invariant serialisable history", "one order of the commands should explain all answers", ""},
	{"invariant serialisable", "one order of the commands should explain all answers", ""},
	{"invariant situation", "the set should reach the situation that it tests", ""},
	{"invariant state", "one execution of the set should explain the balances of all nodes", ""},
	{"invariant usable", "the nodes should execute transfers", ""},
	{"invariant witness", "one execution of the set should explain the balances", ""},
	{"oracle balance", "the balance of %s should be right", "every item"},
	{"oracle committed", "enough transfers should commit", ""},
	{"oracle levels", "reads should keep the promise of their level", ""},
	{"oracle outcome", "the outcome of %s should be right", "every command"},
	{"oracle progress", "the bank should not be stuck", ""},
	{"oracle set", "the results of the set should be predictable", ""},
	{"oracle value", "the read in %s should return the right balance", "each line"},
	{"oracle witness", "one execution of the set should explain what the program prints", ""},
}

// Demand returns what the check demands, such as "the money of c1 should add up". A set may have several
// limits for one figure, so such a row is named with its limit.
func (c *Check) Demand() string {
	if c.IsLimit() && c.Expected != "" {
		return "the " + rowkind.Of(c.Check).Subject(c.Target) + " should be " + c.Expected
	}
	return DemandOf(c.Source + " " + c.Check + " " + c.Target)
}

// IsLimit reports whether the check is an expected row about speed or views. Its author has chosen the value, which does
// not follow from the test set.
func (c *Check) IsLimit() bool { return c.Source == SourceExpected && !rowkind.IsPredicted(c.Check) }

// DemandOf returns what a check demands, given its stored source, name and target, as in "invariant money c1". A check
// that it does not know keeps that form.
func DemandOf(stored string) string {
	stored = strings.TrimSpace(stored)
	if row, isRow := strings.CutPrefix(stored, SourceExpected+" "); isRow {
		return demandOfRow(row)
	}

	for _, known := range demands {
		rest, found := strings.CutPrefix(stored, known.prefix)
		if !found {
			continue
		}
		target := targetInWords(strings.TrimSpace(rest))
		if !strings.Contains(known.words, "%s") {
			return known.words + textfmt.InBrackets(target)
		}
		return fmt.Sprintf(known.words, cmp.Or(target, known.whole))
	}
	return stored
}

// demandOfRow returns the demand of a row of the expected file, given its check and its target.
func demandOfRow(row string) string {
	check, target, _ := strings.Cut(row, " ")
	return "the " + rowkind.Of(check).Subject(target) + " should be as in the expected file"
}

// targetInWords spells out a target: "3@n1,n2" is "item 3 on n1, n2", and "line:7" is "line 7".
func targetInWords(target string) string {
	switch {
	case target == "":
		return ""
	case target == "*":
		return "every command"
	case target == "more":
		return "all others"
	case strings.Contains(target, "("):
		return testset.InWords(target)
	case unicode.IsDigit(rune(target[0])):
		target = "item " + target
	}
	return strings.NewReplacer("@", " on ", "line:", "line ", ", ", ", ", ",", ", ").Replace(target)
}

// CheckLine formats a check on one line: its demand, and its message or both values.
func CheckLine(c *Check) string {
	return c.Demand() + ": " + cmp.Or(c.Message, fmt.Sprintf("want %s, got %s", c.Expected, c.Actual))
}
