// Package finding has the result of a single check: what was checked, what was wanted, what was seen, and a verdict.
// A check makes a finding like this:
//
//	f := finding.Fail(KindOverdraft).Want(">=0").Got("%d", balance).OnItem(item).OnNode(node)
//	f.Explain("item %d on %s: %d, want 0 or more", item, node, balance)
//
// Verdicts, points and diagnoses depend only on the typed fields of a finding. Its text is formatted last, so a
// reworded message changes none of them.
//
// It also has the checks that sets on nodes and sets on consoles share.
package finding
