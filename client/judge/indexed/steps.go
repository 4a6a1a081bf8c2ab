package indexed

import "paxbank/client/record"

// Steps returns how many steps a search may take for a set, given its usual limit.
func Steps(set *record.Set, usual int) int { return usual / max(set.StepDivisor, 1) }
