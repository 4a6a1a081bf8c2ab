package testset

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/condition"
)

// speedRow matches the check, the target and the conditions of a row, between blanks or commas.
var speedRow = regexp.MustCompile(`^\s*([a-zA-Z][\w.]*)[\s,]*([a-zA-Z]\w*|)[\s,]*(.*?)\s*$`)

// ParseSpeed sets e to a row about speed that is written on one line, such as "p99 cross <=20ms".
func (e *Expectation) ParseSpeed(text string) error {
	m := speedRow.FindStringSubmatch(text)
	if m == nil || !Measured(strings.ToLower(m[1])) {
		return fmt.Errorf("begin with %s", strings.Join(condition.Measures, ", "))
	}
	*e = Expectation{AllSets: true, Check: strings.ToLower(m[1]), Expected: m[3]}
	if why := e.parseTarget(m[2]); why != "" {
		return errors.New(why)
	}
	if err := e.parseConditions(); err != nil {
		return err
	}
	if why := e.Unmeasurable(); why != "" {
		return errors.New(why)
	}
	return nil
}

// Unmeasurable says why no measurement meets a row about speed, or returns "".
func (e *Expectation) Unmeasurable() string {
	meets := func(measured float64) bool { return measured > 0 && e.Holds(measured) }
	named, neighbours := e.results().Samples()
	inRange := slices.ContainsFunc(append(neighbours, math.MaxFloat64), meets)
	byZero := condition.KindOf(e.Check) != condition.Latency && e.Holds(0)
	switch {
	case inRange || byZero:
		return ""
	case slices.ContainsFunc(named, meets):
		return "no measurement is exactly that; write <= or >= before it"
	}
	return "a measurement is above 0"
}
