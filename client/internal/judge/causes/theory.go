package causes

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
)

// This file has the two types in which the search for mistakes keeps its results. A mistake is a known bug of banks,
// and a rule is a function that looks for one kind of mistake in the record of a failed set.
//
// An explanation is one result of a rule, such as "the transfer on line 3 was applied twice, which accounts for items 1
// and 2". A theory is all explanations so far, with a model: a bank without replicas that has replayed the set with
// these mistakes. So a later rule can tell what is still unexplained.
//
// A pattern is a way to misapply a transfer. Problems (waits that timed out), violations (breaches of the protocol) and
// audits (the reads that end a set) are lists in the record.

// change is an amount by item.
type change = map[int64]int64

// explanation is what a rule has found: a mistake, where it shows, and which parts of the record it accounts for.
// Calls, problems, violations and audits are given by their positions in the record.
type explanation struct {
	// mistake is nil if the explanation only assumes outcomes.
	mistake *mistake
	// title and requirement replace the mistake's own, if they are set.
	title, requirement string
	// suspects are the mistakes that explain the record equally well, if there are several.
	suspects []*mistake
	// claims give the circumstances that speak for the mistake or its suspects, such as "it was sent again".
	claims []claim

	// Where it shows.
	calls       []int // ascending
	provenCalls []int // the calls that went wrong in every way of explaining the record
	nodes       []string
	items       []int64 // ascending
	line        int     // if no call shows it
	text        string  // what was seen, if neither a statement nor a call shows it
	// leaderless has, by call, the cluster that had no leader for it.
	leaderless map[int]int

	// What it accounts for. When the mistake is taken out of the record, all of this is put right.
	wrongAnswers   []int
	transferErrors []transferError
	startErrors    change            // by how much items were off at the start of the set
	nodeErrors     map[string]change // by how much the balances of single nodes differ from the model
	leftoversOn    []string          // nodes on which locks or records remain
	violations     []int
	problems       []int
	audits         []int
	checks         []int // positions of findings that name the mistake by themselves

	// What it assumes.
	flipped []int // transfers without an answer that had the other outcome than was assumed so far
	// explainedNodes need no further explanation, and say nothing about the balances of their clusters.
	explainedNodes []string
}

// transferError says that a transfer has changed its balances by a pattern, beyond what its answer implies.
type transferError struct {
	call    int
	pattern *pattern
}

// answerExplanation returns the explanation that blames a mistake for the answer to a call.
func answerExplanation(m *mistake, call int) explanation {
	return explanation{mistake: m, calls: []int{call}, wrongAnswers: []int{call}}
}

// nodeExplanation returns the explanation that blames a mistake for the differences between a node and its cluster.
// calls are the transfers that certainly make these differences.
func nodeExplanation(m *mistake, node string, off change, calls []int) explanation {
	return explanation{
		mistake: m, nodes: []string{node}, items: sortedItems(off), calls: calls, provenCalls: calls,
		nodeErrors: map[string]change{node: off},
	}
}

// sortedItems returns the items of a change, ascending.
func sortedItems(c change) []int64 { return slices.Sorted(maps.Keys(c)) }

// joined merges some explanations of the same mistake into one, with all their calls, nodes, items and errors. Of the
// requirement, the line and the text it takes the first that is set. It keeps a title only if all parts that name nodes
// agree on it.
func joined(parts []*explanation) *explanation {
	all := &explanation{
		mistake: parts[0].mistake, leaderless: map[int]int{}, startErrors: change{}, nodeErrors: map[string]change{},
	}
	for _, x := range parts {
		if len(all.calls) == 0 && len(all.nodes) == 0 { // the first part with a call or a node decides these
			all.suspects = x.suspects
			all.claims = x.claims
		}
		if len(all.nodes) == 0 {
			all.title = x.title
		} else if len(x.nodes) > 0 && x.title != all.title {
			all.title = "" // a title must hold for all nodes
		}
		all.requirement = cmp.Or(all.requirement, x.requirement)
		all.line = cmp.Or(all.line, x.line)
		all.text = cmp.Or(all.text, x.text)

		for _, node := range x.nodes {
			all.nodes = lists.Including(all.nodes, node)
		}
		all.calls = append(all.calls, x.calls...)
		all.provenCalls = append(all.provenCalls, x.provenCalls...)
		all.items = append(all.items, x.items...)
		all.wrongAnswers = append(all.wrongAnswers, x.wrongAnswers...)
		all.transferErrors = append(all.transferErrors, x.transferErrors...)
		all.leftoversOn = append(all.leftoversOn, x.leftoversOn...)
		all.violations = append(all.violations, x.violations...)
		all.problems = append(all.problems, x.problems...)
		all.audits = append(all.audits, x.audits...)
		all.checks = append(all.checks, x.checks...)
		all.explainedNodes = append(all.explainedNodes, x.explainedNodes...)
		maps.Copy(all.leaderless, x.leaderless)
		maps.Copy(all.startErrors, x.startErrors)
		maps.Copy(all.nodeErrors, x.nodeErrors)
	}

	all.calls = sortedUnique(all.calls)
	all.provenCalls = sortedUnique(all.provenCalls)
	all.items = sortedUnique(all.items)
	return all
}

// sortedUnique returns the elements of a list in ascending order, each once. It leaves the list as it is.
func sortedUnique[T cmp.Ordered](list []T) []T { return lists.Merged(nil, list) }

// wrongTransfers returns the calls that have changed balances wrongly by an explanation, ascending.
func (x *explanation) wrongTransfers() (calls []int) {
	for _, wrong := range x.transferErrors {
		calls = append(calls, wrong.call)
	}
	return sortedUnique(calls)
}

// theory is what the rules have found so far. It never changes: with returns a new theory.
type theory struct {
	evidence *evidence
	// explanations has one for each mistake, in the order in which the mistakes were found.
	explanations []*explanation
	// tookEffect has the transfers without an answer that are assumed to have committed.
	tookEffect map[int]bool
	// model is the bank after it has given the recorded answers and has made these mistakes.
	model *model

	// The explanations, indexed.
	mistakeOfAnswer map[int]*mistake      // by call
	errorsOfCall    map[int][]blamedError // by call
	mistakeOfItem   map[int64]*mistake    // of the last transfer that has changed the item wrongly
}

// blamedError is the pattern that a transfer has followed, and the mistake that is blamed for that.
type blamedError struct {
	mistake *mistake
	pattern *pattern
}

// newTheory returns the theory that the bank has made no mistake.
func newTheory(e *evidence) *theory {
	t := &theory{evidence: e, tookEffect: map[int]bool{}}
	t.model = replayAsRecorded(e, t)
	return t
}

// with returns a theory that also has some further explanations, and the outcomes that they assume for unanswered
// transfers. It replays the set again if they change balances. The theory itself stays as it is.
func (t *theory) with(found ...explanation) *theory {
	if len(found) == 0 {
		return t
	}

	next := &theory{evidence: t.evidence, tookEffect: maps.Clone(t.tookEffect), model: t.model}
	parts := slices.Clone(t.explanations)
	changesBalances := false
	for i := range found {
		x := &found[i]
		for _, call := range x.flipped {
			next.tookEffect[call] = !next.tookEffect[call]
		}
		if x.mistake != nil {
			parts = append(parts, x)
		}
		changesBalances = changesBalances || len(x.flipped)+len(x.transferErrors)+len(x.startErrors) > 0
	}

	next.setExplanations(parts)
	if changesBalances {
		next.model = replayAsRecorded(t.evidence, next)
	}
	return next
}

// setExplanations merges the parts that name the same mistake, and stores them in a new theory. It also fills the
// theory's tables of which mistake is blamed for each answer, each transfer and each item.
func (t *theory) setExplanations(parts []*explanation) {
	var mistakes []*mistake
	partsOf := map[*mistake][]*explanation{}
	for _, x := range parts {
		mistakes = lists.Including(mistakes, x.mistake)
		partsOf[x.mistake] = append(partsOf[x.mistake], x)
	}

	t.mistakeOfAnswer = map[int]*mistake{}
	t.errorsOfCall = map[int][]blamedError{}
	for _, m := range mistakes {
		x := joined(partsOf[m])
		t.explanations = append(t.explanations, x)
		for _, call := range x.wrongAnswers {
			t.mistakeOfAnswer[call] = m
		}
		for _, wrong := range x.transferErrors {
			t.errorsOfCall[wrong.call] = append(t.errorsOfCall[wrong.call], blamedError{m, wrong.pattern})
		}
	}

	t.mistakeOfItem = map[int64]*mistake{}
	for _, call := range slices.Sorted(maps.Keys(t.errorsOfCall)) {
		for _, wrong := range t.errorsOfCall[call] {
			for item := range wrong.pattern.errorsIn(&t.evidence.call(call).Command) {
				t.mistakeOfItem[item] = wrong.mistake
			}
		}
	}
}

// first returns the first explanation that meets a condition, or nil.
func (t *theory) first(meets func(*explanation) bool) *explanation {
	if at := slices.IndexFunc(t.explanations, meets); at >= 0 {
		return t.explanations[at]
	}
	return nil
}

// explanationOf returns the explanation that names a mistake, or nil.
func (t *theory) explanationOf(m *mistake) *explanation {
	return t.first(func(x *explanation) bool { return x.mistake == m })
}

// has reports whether a mistake has been found.
func (t *theory) has(m *mistake) bool { return t.explanationOf(m) != nil }

// firstFound returns the first of some candidates that has been found, or else the fallback.
func (t *theory) firstFound(fallback *mistake, candidates ...*mistake) *mistake {
	if at := slices.IndexFunc(candidates, t.has); at >= 0 {
		return candidates[at]
	}
	return fallback
}

// explainsNode reports whether the balances of a node need no further explanation.
func (t *theory) explainsNode(id string) bool {
	return t.first(func(x *explanation) bool { return slices.Contains(x.explainedNodes, id) }) != nil
}

// mistakes returns the mistakes that have been found, in the order in which they were.
func (t *theory) mistakes() (found []*mistake) {
	for _, x := range t.explanations {
		found = append(found, x.mistake)
	}
	return found
}
