package schedule

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"paxbank/client/record/events"
)

// TestScenarios plays the files in testdata, whose README has their syntax. -rewrite renews the actions.
func TestScenarios(t *testing.T) {
	for _, file := range []string{"testdata/nodes.txt", "testdata/consoles.txt"} {
		datadriven.RunTest(t, file, func(t *testing.T, d *datadriven.TestData) string {
			state := New(rulesOf(t, d))
			var out strings.Builder
			var now time.Duration
			for line := range strings.Lines(d.Input) {
				words := strings.Fields(line)
				if passed, err := time.ParseDuration(words[0]); err == nil {
					now += passed
					words = []string{"tick"}
				}
				fmt.Fprintln(&out, strings.TrimSpace(line)+describe(play(state, now, words)))
			}
			return out.String()
		})
	}
}

func rulesOf(t *testing.T, d *datadriven.TestData) Rules {
	rules := Rules{Room: 8, Processors: 2, Reuses: d.Cmd == "nodes", EndsAtFailure: d.HasArg("fail-fast")}
	if rules.Reuses {
		rules.Startup = time.Second
	}
	d.MaybeScanArgs(t, "room", &rules.Room)

	var sets string
	d.ScanArgs(t, "sets", &sets)
	for _, letter := range sets {
		rules.Sets = append(rules.Sets, Set{Alone: letter == 'A', Midflight: letter == 'M', Unsupported: letter == 'U'})
	}
	return rules
}

// play takes the step of one line. It answers Measure as for copies that use no processor.
func play(state *State, now time.Duration, words []string) (actions []Action) {
	number, _ := strconv.Atoi(words[len(words)-1])
	has := func(word string) bool { return strings.Contains(strings.Join(words, " "), word) }
	event := map[string]events.Event{
		"reach": Reach{Position: number}, "take": Take{}, "alone": Alone{}, "tick": Tick{}, "enough": Enough{},
		"room": Admitted{HasRoom: true}, "busy": Admitted{}, "started": events.Started{}, "stalled": events.Stalled{}, "slow": events.SlowAnswers{},
		"ended": Ended{Unfit: has("unfit"), Spoiled: has("spoiled"), NoResult: has("unstarted"), NotStarted: has("unstarted")},
	}[words[0]]

	for due := state.Step(now, number, event); len(due) > 0; due = due[1:] {
		if measure, isMeasure := due[0].(Measure); isMeasure {
			due = append(due, state.Step(now, measure.Copy, Used{})...)
		} else {
			actions = append(actions, due[0])
		}
	}
	return actions
}

func describe(actions []Action) (text string) {
	for _, action := range actions {
		switch a := action.(type) {
		case Run:
			text += fmt.Sprintf(" -> #%d: set %d on copy %d", a.ID, a.Position, a.Copy) + map[bool]string{true: ", which starts"}[a.Starts]
		case Show:
			text += fmt.Sprintf(" -> show #%d", a.ID)
		case Hand:
			text += fmt.Sprintf(" -> hand #%d", a.ID)
		case Admit:
			text += " -> is there room?"
		case Yours:
			text += " -> yours"
		}
	}
	return text
}
