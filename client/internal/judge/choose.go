package judge

// Choose finds a subset of effects, each a change by item, that adds up to lack for every
// item. It gives up after most steps.
func Choose(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok bool) {
	chosen, ok, _ = chooseAny(effects, lack, most)
	return chosen, ok
}

// chooseAny is Choose, and also says whether it gave up.
func chooseAny(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok, exhausted bool) {
	last := map[int64]int{}
	for i := range effects {
		for item := range effects[i] {
			last[item] = i
		}
	}
	for item, d := range lack {
		if _, touched := last[item]; !touched && d != 0 {
			return nil, false, false
		}
	}
	return choose(effects, lack, last, most)
}

// choose finds a subset of effects that adds up to lack for every item. last is, by
// item, the last effect that touches it. The search ends after most steps; exhausted is
// then true.
func choose(effects []map[int64]int64, lack map[int64]int64, last map[int64]int, most int) (chosen []bool, ok, exhausted bool) {
	steps := 0
	chosen = make([]bool, len(effects))
	var try func(i int) bool
	try = func(i int) bool {
		if steps++; steps > most {
			return false
		}
		if i == len(effects) {
			return true
		}
		for _, yes := range [...]bool{false, true} {
			sign := int64(0)
			if yes {
				sign = 1
			}
			fits := true
			for item, d := range effects[i] {
				lack[item] -= sign * d
				if last[item] == i && lack[item] != 0 {
					fits = false
				}
			}
			chosen[i] = yes
			if fits && try(i+1) {
				return true
			}
			for item, d := range effects[i] {
				lack[item] += sign * d
			}
		}
		return false
	}
	ok = try(0)
	return chosen, ok, steps > most
}
