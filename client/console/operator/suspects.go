package operator

import (
	"context"
	"path/filepath"
	"slices"

	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/record"
)

// A line such as "n3: 0" may be a balance, or a client's word for a node that it cannot reach. A wrong balance in a line pattern
// that no calibration has shown is therefore only a suspect, until this file has tested its line pattern.

// Prove notes line patterns that a set has shown to be those of balances.
func (op *Operator) Prove(linePatterns transcript.LinePatterns) {
	op.Console = op.Console.WithLinePatterns(linePatterns)
}

// TestLinePatterns runs the calibration with the nodes down that have shown suspect balances, and then with those that were
// down in their set. That proves their line patterns, refutes them, or settles nothing. Each line pattern is tested once.
func (op *Operator) TestLinePatterns(ctx context.Context, suspects []record.Printed, down []string) {
	var nodes []string
	for _, b := range suspects {
		if !op.tested[b.LinePattern] {
			nodes = append(nodes, b.Node)
		}
	}
	if nodes == nil || op.known.Calibration() != trust.Works {
		return
	}
	for _, b := range suspects {
		op.tested[b.LinePattern] = true
	}

	c, err := op.setting.Calibration()
	if err != nil {
		return
	}
	// A live node prints an unusual line more often about a neighbour than about itself.
	own := slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return !slices.Contains(down, id) })
	c = c.WithNodesDown(op.Console, slices.Concat(own, down, nodes))
	o, possible := op.besideOrInstead()
	if c == nil || !possible {
		return
	}

	op.setting.Step("testing a line of the output with a node down")
	trial, err := Replay(ctx, o, c, 1)
	if err == nil && len(trial.Seen.Parts) > 0 {
		op.Prove(trial.LinePatterns.With(c.Refutes(op.Console, trial.Seen.Parts[0])))
	}
}

// besideOrInstead returns the options of a further session. A bank that keeps its balances must stay, so that session
// needs a network of its own. Any other is stopped.
func (op *Operator) besideOrInstead() (o Options, possible bool) {
	o = op.options()
	o.Dir += "-forms"
	o.Follow, o.Launched = nil, nil // they belong to the running session
	if o.Logs != "" {
		o.Logs = filepath.Join(o.Logs, "calibration")
	}
	switch {
	case !op.setting.Kept:
		op.setting.Stop()
	case o.sandboxed():
		return o, o.Sandbox.HasOwnFiles()
	default:
		o.Separate = true
		return o, CanSeparate() == nil
	}
	return o, true
}
