package stopwatch

import (
	"fmt"

	"paxbank/client/internal/reading/choice"
	"paxbank/client/internal/reading/setting"
)

// Describe returns what is measured. It has no delay, since paxbank cannot apply one to the nodes of a console.
func (o *Options) Describe() setting.Setting {
	t := o.Session.Topology
	return setting.Setting{
		Program: o.Session.Console.Start,
		Bank:    setting.Bank(len(t.Clusters), len(t.Nodes()), t.ItemCount(), t.InitialBalance),
		Course:  setting.Course(o.Plan.Course),
		Rules:   setting.Rules(o.semantics()),
		Load:    o.load(),
	}
}

func (o *Options) load() string {
	mix := fmt.Sprintf("%.3g %% reads, %.3g %% of the transfers across clusters", 100*o.Shares.Reads, 100*o.Shares.Cross)
	hot := ""
	if o.Shares.HotItems > 0 {
		hot = fmt.Sprintf("%.10g:%.10g", 100*o.Shares.HotAccess, 100*o.Shares.HotItems)
	}
	return mix + setting.Skew(o.Shares.Skew, hot)
}

func (o *Options) semantics() string {
	return o.Plan.Decide(choice.Question{Program: choice.Console, Flags: choice.Rules{Semantics: o.Semantics}}).Semantics
}
