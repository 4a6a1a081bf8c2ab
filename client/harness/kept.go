package harness

import (
	"cmp"
	"fmt"
)

// depart notes the first reason why the later sets do not begin with the balances that the file leads to.
func (x *run) depart(format string, set int) {
	if x.plan.KeepState {
		x.departure = cmp.Or(x.departure, fmt.Sprintf(format, set))
	}
}

// abridges reports whether the record of the set at position i may leave out what earlier sets have recorded. It is
// whole where its tables are asked for: by the set, or by a user between the sets.
func (x *run) abridges(i int) bool {
	return x.plan.KeepState && x.plan.Sets[i].Prints == nil && x.Before == nil
}
