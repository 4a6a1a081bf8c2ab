package transcript

import (
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// typedRun returns what a person has made the program do, if the transfers were typed. Otherwise it returns nil.
//
// A person types some transfers of the test set, or quite other ones, and asks for balances whenever they like. So the
// answers are compared with what was typed before them, and not with the test set. Transfers that were typed in a row
// form one set, and balances are kept from each such set to the next. A recovery begins a set too, since the node then
// catches up. typedRun notes the set of each transfer and recovery in its step.
func (l *learner) typedRun() *Run {
	run := *l.run
	run.Sets, run.On, run.Only, run.Keep = nil, nil, nil, true

	down := map[string]bool{}
	inRow := false
	for i := range l.commands {
		s := &l.commands[i]
		wereDown := len(down)
		if s.transfer == nil {
			inRow = false
			l.noteFault(s, down)
		}

		hasRecovered := len(down) < wereDown && run.Sets != nil
		if s.inTypedSet = s.transfer != nil || hasRecovered; !s.inTypedSet {
			continue
		}
		if !inRow {
			run.Sets = append(run.Sets, &testset.Set{Number: len(run.Sets) + 1, Live: l.nodesWithout(down)})
			run.On = append(run.On, l.names.bank)
		}
		inRow = true

		s.set = len(run.Sets) - 1
		if s.transfer != nil {
			run.Sets[s.set].Commands = append(run.Sets[s.set].Commands, *s.transfer)
		}
	}

	if run.Sets == nil {
		return nil
	}
	return &run
}

// whyUnpredictable returns why the recording does not tell which balances are right, or "" if it does.
func (l *learner) whyUnpredictable() string {
	switch {
	case l.mixesSetsAndTransfers():
		return "You have run sets of the file and typed transfers too"
	case l.mayCommitAfterRecovery():
		return "A transfer that had no majority may commit after a recovery"
	case len(l.transferSpellings()) > 1:
		return "You have typed transfers in several ways, and one may be a mistake"
	case l.resetsAfterTransfer():
		return "You may have reset the bank"
	}
	return ""
}

// transferSpellings counts the typed transfers by their command.
func (l *learner) transferSpellings() map[string]int {
	uses := map[string]int{}
	for i := range l.commands {
		if s := &l.commands[i]; s.transfer != nil {
			uses[s.lines.yaml()]++
		}
	}
	return uses
}

// usualTransfer returns the command that was typed for most transfers, or nil if there is none. Of equal ones it takes
// the last, since a person corrects a mistake.
func (l *learner) usualTransfer(commands []*step) (usual *step) {
	uses, most := l.transferSpellings(), 1
	for _, s := range commands {
		if n := uses[s.lines.yaml()]; n >= most {
			usual, most = s, n
		}
	}
	return usual
}

// resetsAfterTransfer reports whether a command that is named like a reset follows a typed transfer.
func (l *learner) resetsAfterTransfer() bool {
	first := slices.IndexFunc(l.commands, func(s step) bool { return s.transfer != nil })
	resets := func(s step) bool { return resetWords.MatchString(s.label()) }
	return first >= 0 && slices.ContainsFunc(l.commands[first:], resets)
}

// mayCommitAfterRecovery reports whether a node was recovered after a transfer that was typed while some cluster had no
// majority.
func (l *learner) mayCommitAfterRecovery() bool {
	down, isPending := map[string]bool{}, false
	lacksMajority := func(c topology.Cluster) bool {
		live := lists.Filtered(c.Nodes, func(n topology.Node) bool { return !down[n.ID] })
		return 2*len(live) <= len(c.Nodes)
	}

	for i := range l.commands {
		switch s := &l.commands[i]; {
		case s.transfer != nil:
			isPending = isPending || slices.ContainsFunc(l.names.bank.Clusters, lacksMajority)
		case s.inTypedSet && isPending:
			return true
		default:
			l.noteFault(s, down)
		}
	}
	return false
}

// mixesSetsAndTransfers reports whether the person has typed transfers, and has also run sets of the file.
func (l *learner) mixesSetsAndTransfers() bool {
	isTransfer := func(s step) bool { return s.transfer != nil }
	runsSet := func(s step) bool {
		namesNothing := s.transfer == nil && s.item == "" && s.node == ""
		return namesNothing && nextWords.MatchString(s.label()) && !printWords.MatchString(s.label())
	}
	readsFile := l.base.TakesTestSet() && l.base.Type == nil
	return readsFile && slices.ContainsFunc(l.commands, isTransfer) && slices.ContainsFunc(l.commands, runsSet)
}

// noteFault notes in down that a command has failed or recovered a node.
func (l *learner) noteFault(s *step, down map[string]bool) {
	node := s.node
	if node == "" { // the 2 of "fail 2" may have been taken for an item
		node, _ = l.names.node(s.item)
	}

	switch {
	case recoverWords.MatchString(s.label()):
		delete(down, node)
	case failWords.MatchString(s.label()) && node != "":
		down[node] = true
	}
}

// nodesWithout returns the Live of a set in which some nodes are down.
func (l *learner) nodesWithout(down map[string]bool) (live []string) {
	if len(down) == 0 {
		return nil
	}
	for _, n := range l.names.bank.Nodes() {
		live = append(live, n.ID)
	}
	return slices.DeleteFunc(live, func(node string) bool { return down[node] })
}

// typedFields returns `type` if transfers were typed.
func (l *learner) typedFields(commands []*step) []Field {
	kinds, transfer := map[string]string{}, l.usualTransfer(commands)
	for _, s := range commands {
		lines := strings.ReplaceAll(s.lines.yaml(), ItemPlace, l.base.numbering.placeholder())
		switch named := s.item != "" || s.node != ""; {
		case s == transfer:
			kinds["transfer"] = "transfer: " + lines
		case named && recoverWords.MatchString(s.label()):
			kinds["recover"] = ", recover: " + lines
		case named && failWords.MatchString(s.label()):
			kinds["fail"] = ", fail: " + lines
		}
	}
	if kinds["transfer"] == "" {
		return nil
	}
	why := "transfers were typed"
	if kinds["fail"] != "" && kinds["recover"] == "" {
		why += "; no command that recovers a node was recognised, so add it here as recover"
	}
	return []Field{guess("type", "{"+kinds["transfer"]+kinds["fail"]+kinds["recover"]+"}", why)}
}
