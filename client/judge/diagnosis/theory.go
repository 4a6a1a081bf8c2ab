package diagnosis

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/support/lists"
)

// This file has the two types in which the search for mistakes keeps its results.
//
// An explanation is one result of a rule, such as "the transfer on line 3 was applied twice, which accounts for the
// wrong balances of items 1 and 2". A theory is all explanations so far, together with a replay of the set that makes
// the same mistakes. Wherever that replay still differs from the record, a later rule has something to explain.

// amountByItem has, for some items, by how much their balances change or are wrong.
type amountByItem = map[int64]int64

// balanceByItem has the balances of some items.
type balanceByItem = map[int64]int64

// explanation is what a rule has found: a mistake, where it shows, and which parts of the record it accounts for.
// Calls, violations, problems and final reads are given by their positions in the record.
type explanation struct {
	// mistake is nil if the explanation only settles the outcomes of unanswered transfers.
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
	fits        []fit // the ways that explain its wrong balances equally well
	nodes       []string
	items       []int64 // ascending
	line        int     // if no call shows it
	text        string  // what was seen, if neither a statement nor a call shows it
	// leaderless has, by call, the cluster that had no leader for it.
	leaderless map[int]int

	// What it accounts for. When the mistake is taken out of the record, all of this is put right.
	wrongAnswers   []int                   // calls whose answers are wrong
	transferErrors []transferError         // transfers that have changed the balances of whole clusters wrongly
	startErrors    amountByItem            // by how much items were off at the start of the set
	nodeErrors     map[string]amountByItem // by how much the balances of single nodes differ from the replay
	leftoversOn    []string                // nodes on which locks or records remain
	violations     []int                   // breaches of the protocol
	problems       []int                   // waits of the runner that have timed out
	finalReads     []int                   // reads with which the runner has ended the set (its Audit)
	checks         []int                   // positions of findings that name the mistake by themselves

	// What it assumes.
	flipped []int // transfers without an answer that had the other outcome than was assumed so far
	// explainedNodes need no further explanation, and say nothing about the balances of their clusters.
	explainedNodes []string
}

// transferError says that a transfer was misapplied, and in which way, such as "credited twice".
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
func nodeExplanation(m *mistake, node string, off amountByItem, calls []int) explanation {
	return explanation{
		mistake: m, nodes: []string{node}, items: sortedItems(off), calls: calls, provenCalls: calls,
		nodeErrors: map[string]amountByItem{node: off},
	}
}

// sortedItems returns the items of a map, ascending.
func sortedItems(c amountByItem) []int64 { return slices.Sorted(maps.Keys(c)) }

// joined merges some explanations of the same mistake into one, with all their calls, nodes, items and errors.
func joined(parts []*explanation) *explanation {
	all := &explanation{
		mistake:     parts[0].mistake,
		leaderless:  map[int]int{},
		startErrors: amountByItem{},
		nodeErrors:  map[string]amountByItem{},
	}
	for _, part := range parts {
		all.mergeWording(part) // first, since it looks at the calls and nodes of the earlier parts
		all.mergeFacts(part)
	}

	all.calls = sortedUnique(all.calls)
	all.provenCalls = sortedUnique(all.provenCalls)
	all.items = sortedUnique(all.items)
	return all
}

// mergeWording takes over from a part what a report can show only once, such as the title. Mostly the first part that
// has a value wins.
func (expl *explanation) mergeWording(part *explanation) {
	if len(expl.calls) == 0 && len(expl.nodes) == 0 { // the first part with a call or a node decides these
		expl.suspects = part.suspects
		expl.claims = part.claims
	}

	// A title must hold for all nodes, so it is dropped if two parts with nodes disagree on it.
	if len(expl.nodes) == 0 {
		expl.title = part.title
	} else if len(part.nodes) > 0 && part.title != expl.title {
		expl.title = ""
	}

	expl.requirement = cmp.Or(expl.requirement, part.requirement)
	expl.line = cmp.Or(expl.line, part.line)
	expl.text = cmp.Or(expl.text, part.text)
}

// mergeFacts adds the places at which a part shows, and all that the part accounts for.
func (expl *explanation) mergeFacts(part *explanation) {
	for _, node := range part.nodes {
		expl.nodes = lists.Including(expl.nodes, node)
	}
	expl.calls = append(expl.calls, part.calls...)
	expl.provenCalls = append(expl.provenCalls, part.provenCalls...)
	expl.fits = append(expl.fits, part.fits...)
	expl.items = append(expl.items, part.items...)
	maps.Copy(expl.leaderless, part.leaderless)

	expl.wrongAnswers = append(expl.wrongAnswers, part.wrongAnswers...)
	expl.transferErrors = append(expl.transferErrors, part.transferErrors...)
	expl.leftoversOn = append(expl.leftoversOn, part.leftoversOn...)
	expl.violations = append(expl.violations, part.violations...)
	expl.problems = append(expl.problems, part.problems...)
	expl.finalReads = append(expl.finalReads, part.finalReads...)
	expl.checks = append(expl.checks, part.checks...)
	expl.explainedNodes = append(expl.explainedNodes, part.explainedNodes...)
	maps.Copy(expl.startErrors, part.startErrors)
	maps.Copy(expl.nodeErrors, part.nodeErrors)
}

// sortedUnique returns the elements of a list in ascending order, each once. It leaves the list as it is.
func sortedUnique[T cmp.Ordered](list []T) []T { return lists.Merged(nil, list) }

// wrongTransfers returns the calls that an explanation blames for wrong balances of whole clusters, ascending.
func (expl *explanation) wrongTransfers() (calls []int) {
	for _, wrong := range expl.transferErrors {
		calls = append(calls, wrong.call)
	}
	return sortedUnique(calls)
}

// theory is what the rules have found so far. It never changes: with returns a new theory.
type theory struct {
	evidence *evidence
	// explanations has one for each mistake, in the order in which the mistakes were found.
	explanations []*explanation
	// assumedCommitted has the transfers without an answer that are assumed to have committed.
	assumedCommitted map[int]bool
	// replay is the replay of the set with the recorded answers and with these mistakes.
	replay *model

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
	t := &theory{evidence: e, assumedCommitted: map[int]bool{}}
	t.replay = replayAsRecorded(e, t)
	return t
}

// with returns a theory that also has some further explanations, and the outcomes that they assume for unanswered
// transfers. It replays the set again if they change balances. The theory itself stays as it is.
func (t *theory) with(found ...explanation) *theory {
	if len(found) == 0 {
		return t
	}

	next := &theory{evidence: t.evidence, assumedCommitted: maps.Clone(t.assumedCommitted), replay: t.replay}
	parts := slices.Clone(t.explanations)
	changesBalances := false
	for i := range found {
		expl := &found[i]
		for _, call := range expl.flipped {
			next.assumedCommitted[call] = !next.assumedCommitted[call]
		}
		if expl.mistake != nil {
			parts = append(parts, expl)
		}
		changesBalances = changesBalances || len(expl.flipped)+len(expl.transferErrors)+len(expl.startErrors) > 0
	}

	next.setExplanations(parts)
	if changesBalances {
		next.replay = replayAsRecorded(t.evidence, next)
	}
	return next
}

// setExplanations merges the parts that name the same mistake, and stores them in a new theory. It also fills the
// theory's tables of which mistake is blamed for each answer, each transfer and each item.
func (t *theory) setExplanations(parts []*explanation) {
	var mistakes []*mistake
	partsOf := map[*mistake][]*explanation{}
	for _, expl := range parts {
		mistakes = lists.Including(mistakes, expl.mistake)
		partsOf[expl.mistake] = append(partsOf[expl.mistake], expl)
	}

	t.mistakeOfAnswer = map[int]*mistake{}
	t.errorsOfCall = map[int][]blamedError{}
	for _, m := range mistakes {
		expl := joined(partsOf[m])
		t.explanations = append(t.explanations, expl)
		for _, call := range expl.wrongAnswers {
			t.mistakeOfAnswer[call] = m
		}
		for _, wrong := range expl.transferErrors {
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
	return t.first(func(expl *explanation) bool { return expl.mistake == m })
}

// has reports whether a mistake has been found.
func (t *theory) has(m *mistake) bool { return t.explanationOf(m) != nil }

// firstFoundOf returns the first of some mistakes that has been found already, or nil.
func (t *theory) firstFoundOf(candidates ...*mistake) *mistake {
	if at := slices.IndexFunc(candidates, t.has); at >= 0 {
		return candidates[at]
	}
	return nil
}

// explainsNode reports whether the balances of a node need no further explanation.
func (t *theory) explainsNode(id string) bool {
	return t.first(func(expl *explanation) bool { return slices.Contains(expl.explainedNodes, id) }) != nil
}

// mistakes returns the mistakes that have been found, in the order in which they were.
func (t *theory) mistakes() (found []*mistake) {
	for _, expl := range t.explanations {
		found = append(found, expl.mistake)
	}
	return found
}
