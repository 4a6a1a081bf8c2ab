package stopwatch

import (
	"fmt"

	"paxbank/client/input/setting"
)

// Describe returns what is measured. It has no delay, since paxbank cannot apply one to the nodes of a console.
func (o *Options) Describe() setting.Description {
	t := o.Session.Topology
	return setting.Description{
		Program: o.Session.Console.Start,
		Bank:    setting.DescribeBank(len(t.Clusters), len(t.Nodes()), t.ItemCount(), t.InitialBalance),
		Course:  setting.DescribeCourse(o.Plan.Course),
		Rules:   setting.DescribeRules(o.semantics()),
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
	return o.Plan.Decide(setting.Question{Program: setting.Console, Flags: setting.Rules{Semantics: o.Semantics}}).Semantics
}
