package plan

import (
	"cmp"
	"fmt"

	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/client/input/traffic"
)

// expand returns the text of a test set: the generated sets if the file is a recipe of traffic, or else the file itself.
func (p *Plan) expand(data []byte, c *choices) ([]byte, error) {
	recipe, err := traffic.ReadRecipe(p.Path, data)
	if recipe == nil || err != nil {
		return data, err
	}
	data, err = recipe.Expand(c.of)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.Path, err)
	}
	// What a course says about its own files does not hold here. With kept balances, a killed node would need a disk.
	c.said.Course.KeepState = nil
	c.traffic, c.answer, p.said = true, setting.Decide(setting.Question{Files: c.said}), c.said
	p.KeepState = c.answer.Kept()
	c.course.Sets, c.course.Columns = course.Fresh, nil
	p.Generated, p.Seed = true, recipe.Seed
	p.Rules.Delay = cmp.Or(p.Rules.Delay, traffic.Delay)
	p.Notes = append(p.Notes, fmt.Sprintf("The sets are generated. Line numbers are those of %s in the results.", TestSetInput))
	if need, lacks := traffic.LacksItems(c.of(1)); lacks {
		p.Notes = append(p.Notes, fmt.Sprintf("Traffic is made for %d items in each cluster. With fewer, more transfers meet a lock, "+
			"so a set may miss its fault or stay unknown. If the bank allows it, raise --items.", need))
	}
	return data, nil
}
