package lists

import "slices"

// Choose finds a subset of effects, each a change by item, that adds up to lack for every
// item. It gives up after most steps.
func Choose(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok bool) {
	chosen, ok, _ = ChooseAny(effects, lack, most)
	return chosen, ok
}

// ChooseAny is Choose, and also says whether it gave up.
func ChooseAny(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok, exhausted bool) {
	choices, complete := ChooseAll(effects, lack, most, 1)
	if len(choices) == 0 {
		return nil, false, !complete
	}
	return choices[0], true, false
}

// ChooseAll returns up to limit such subsets, and whether these are all.
func ChooseAll(effects []map[int64]int64, lack map[int64]int64, most, limit int) (choices [][]bool, complete bool) {
	last := LastEffects(effects)
	for item, d := range lack {
		if _, touched := last[item]; !touched && d != 0 {
			return nil, true
		}
	}
	steps, chosen := 0, make([]bool, len(effects))
	var try func(i int) (stop bool)
	try = func(i int) bool {
		if steps++; steps > most {
			return true
		}
		if i == len(effects) {
			choices = append(choices, slices.Clone(chosen))
			return len(choices) == limit
		}
		for sign := range int64(2) {
			fits := true
			for item, d := range effects[i] {
				lack[item] -= sign * d
				if last[item] == i && lack[item] != 0 {
					fits = false
				}
			}
			chosen[i] = sign == 1
			if fits && try(i+1) {
				return true
			}
			for item, d := range effects[i] {
				lack[item] += sign * d
			}
		}
		return false
	}
	stopped := try(0)
	return choices, !stopped
}

// LastEffects returns, by item, the last effect that touches it.
func LastEffects(effects []map[int64]int64) map[int64]int {
	last := map[int64]int{}
	for i := range effects {
		for item := range effects[i] {
			last[item] = i
		}
	}
	return last
}
