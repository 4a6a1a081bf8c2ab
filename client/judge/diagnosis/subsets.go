package diagnosis

import "slices"

// anySubset looks for a subset of effects that adds up to target for every item. An effect maps items to changes of
// their balances, and so does target. chosen[i] says whether effects[i] is in the subset. If it finds none, gaveUp says
// whether the reason is the limit of maxSteps. It modifies target.
func anySubset(effects []map[int64]int64, target map[int64]int64, maxSteps int) (chosen []bool, ok, gaveUp bool) {
	choices, complete := allSubsets(effects, target, maxSteps, 1)
	if len(choices) == 0 {
		return nil, false, !complete
	}
	return choices[0], true, false
}

// allSubsets returns up to limit subsets of effects that add up to target for every item. complete is false if the
// search has stopped at limit or at maxSteps, so that there may be more. It modifies target.
func allSubsets(
	effects []map[int64]int64, target map[int64]int64, maxSteps, limit int,
) (choices [][]bool, complete bool) {
	lastEffect := lastEffects(effects)
	for item, change := range target {
		if _, touched := lastEffect[item]; !touched && change != 0 {
			return nil, true
		}
	}

	steps := 0
	chosen := make([]bool, len(effects))

	// decide tries effect i left out and then included. target has what the effects from i on must still add up to.
	var decide func(i int) (stop bool)
	decide = func(i int) bool {
		steps++
		if steps > maxSteps {
			return true
		}
		if i == len(effects) {
			choices = append(choices, slices.Clone(chosen))
			return len(choices) == limit
		}

		for times := range int64(2) {
			chosen[i] = times == 1
			reachable := true
			for item, change := range effects[i] {
				target[item] -= times * change
				if lastEffect[item] == i && target[item] != 0 {
					reachable = false // no later effect can make up for it
				}
			}

			if reachable && decide(i+1) {
				return true
			}
			for item, change := range effects[i] {
				target[item] += times * change
			}
		}
		return false
	}

	stopped := decide(0)
	return choices, !stopped
}

// lastEffects returns, for each item, the position of the last effect that changes the item.
func lastEffects(effects []map[int64]int64) map[int64]int {
	last := map[int64]int{}
	for i := range effects {
		for item := range effects[i] {
			last[item] = i
		}
	}
	return last
}
