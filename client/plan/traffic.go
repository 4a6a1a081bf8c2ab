package plan

import (
	"cmp"
	"fmt"

	"paxbank/client/course"
	"paxbank/client/internal/reading/traffic"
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
	c.traffic, c.kept, p.KeepState = true, p.KeepStateAsked, p.KeepStateAsked
	c.course.Sets, c.course.Columns = course.Fresh, nil
	p.Rules.Delay = cmp.Or(p.Rules.Delay, traffic.Delay)
	p.Notes = append(p.Notes, fmt.Sprintf("The sets are generated. Line numbers are those of %s in the results.", TestSetInput))
	return data, nil
}
