package report

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// delayText says which delay the messages between nodes had in some sets, or is "" if none was asked for.
func delayText(sets []*record.Set) string {
	var delays []string
	for _, set := range sets {
		switch {
		case set == nil:
		case set.Undelayed != "":
			return fmt.Sprintf("The delay of %s could not be applied, so the times do not show it: %s.", set.Delay, set.Undelayed)
		case set.Delay != "":
			delays = append(delays, set.Delay)
		}
	}
	if delays == nil {
		return ""
	}
	slices.Sort(delays)
	in := textfmt.Count(len(delays), "set")
	return fmt.Sprintf("Messages between nodes had a delay of %s in %s.", strings.Join(slices.Compact(delays), " or "), in)
}
