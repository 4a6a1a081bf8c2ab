package shrink

import (
	"slices"
	"strings"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

// In a stream, no wait says at which step a fault meets a transfer: the pauses alone decide that. So its candidates keep
// the time between the commands that are left.

// streamPauses is more than any set has that aims its faults.
const streamPauses = 40

func isStream(set *testset.Set) bool {
	return len(slices.DeleteFunc(slices.Clone(set.Commands), allBut(isPause))) >= streamPauses
}

func isPause(c testset.Command) bool { return waitsFor(c, testset.UntilElapsed) }

var beginsFault = stepThat(faults.Disturbs)

func textOf(set testset.Set) string {
	var text strings.Builder
	for _, c := range set.Commands {
		text.WriteString(c.Text + ";")
	}
	return text.String()
}

// lasting returns a pause with another length.
func lasting(pause testset.Command, millis int64) testset.Command {
	pause.Step = &testset.Step{Millis: min(max(millis, 1), time.Minute.Milliseconds())}
	pause.Text = "Wait(" + pause.Step.Duration().String() + ")"
	return pause
}

// onTime is from for a stream. Pauses that become neighbours are added up.
func (unwanted cut) onTime(set testset.Set) testset.Set {
	all := set.Commands
	set.Commands = slices.DeleteFunc(slices.Clone(all), isPause)
	isKept := among(unwanted.withResends(all).from(set).Commands)
	var kept []testset.Command
	for _, c := range all {
		last := len(kept) - 1
		atRest := last < 0 || kept[last].EndsFaults()
		switch {
		case atRest && c.Kind == testset.Wait:
		case isKept(c):
			kept = append(kept, c)
		case !isPause(c):
		case isPause(kept[last]):
			kept[last] = lasting(kept[last], kept[last].Step.Millis+c.Step.Millis)
		default:
			kept = append(kept, c)
		}
	}
	if last := len(kept) - 1; last > 0 && waitsFor(kept[last], testset.UntilIdle) { // the end of a set implies it
		kept = kept[:last]
	}
	set.Commands = kept
	return set
}

// withResends extends a cut by the resends of its transfers, which would otherwise mean earlier ones.
func (unwanted cut) withResends(all []testset.Command) cut {
	var orphans []testset.Command
	gone := false
	for _, c := range all {
		if c.Kind == testset.Transfer {
			gone = unwanted(c)
		}
		if gone && c.Kind == testset.Resend && c.Step.To == nil {
			orphans = append(orphans, c)
		}
	}
	isOrphan := among(orphans)
	return func(c testset.Command) bool { return unwanted(c) || isOrphan(c) }
}

// episodes splits commands after each barrier.
func episodes(commands []testset.Command) (all [][]testset.Command) {
	first := 0
	for i := range commands {
		if commands[i].EndsFaults() || i == len(commands)-1 {
			all = append(all, commands[first:i+1])
			first = i + 1
		}
	}
	return all
}

// around leaves the wanted requests with their resends, and the faults of their clusters that they can have met.
func around(set testset.Set, wanted cut, bank *topology.Topology) testset.Set {
	nearby := withFaults(set.Commands, wanted, bank)
	var met []testset.Command
	for _, episode := range episodes(set.Commands) {
		if slices.ContainsFunc(episode, wanted) {
			met = append(met, episode...)
		}
	}
	isMet := among(met)
	return cut(func(c testset.Command) bool {
		switch {
		case c.Kind == testset.Resend:
			return false
		case c.EndsFaults():
			return !nearby(c)
		}
		return !nearby(c) || !isMet(c)
	}).onTime(set)
}

// maxLeads bounds the findings of one verdict that are followed. A frequent mistake has dozens.
const maxLeads = 12

// leads selects the requests that each finding of a verdict is about: those of its lines, and those of its items.
// The first two are those of its clearest statement.
func leads(v *result.SetVerdict) (all []cut) {
	follow := func(lines []int, items []int64) {
		onLine := func(c testset.Command) bool { return !c.Marker() && slices.Contains(lines, c.Line) }
		all = append(all, onLine, func(c testset.Command) bool { return onLine(c) || naming(items)(c) })
	}
	follow(evidence(v))
	for _, c := range v.Causes {
		follow([]int{c.Line}, c.Items[:min(2, len(c.Items))])
	}
	for i := range v.Checks {
		if c := &v.Checks[i]; c.Verdict == result.Fail && len(all) < 2*maxLeads {
			follow(c.Lines, itemsOfCheck(c))
		}
	}
	return all
}

// focusedStreams returns the parts of a stream that its failure points to. Readable ones come first, and of these
// those of the statement and then the largest, which is the likeliest to have all that the failure needs.
func focusedStreams(set testset.Set, v *result.SetVerdict, bank *topology.Topology) (parts []testset.Set) {
	ofStatement := map[string]bool{}
	for i, wanted := range leads(v) {
		part := around(set, wanted, bank)
		known := slices.ContainsFunc(parts, func(other testset.Set) bool { return textOf(other) == textOf(part) })
		if slices.ContainsFunc(set.Commands, wanted) && !known {
			parts, ofStatement[textOf(part)] = append(parts, part), i < 2
		}
	}
	rank := func(part testset.Set) int {
		size := len(part.Commands)
		switch {
		case size > readableStream:
			return size
		case ofStatement[textOf(part)]:
			return -size - readableStream
		}
		return -size
	}
	slices.SortStableFunc(parts, func(a, b testset.Set) int { return rank(a) - rank(b) })
	return parts
}

// withOtherTimings returns each part also with shorter and with longer pauses. Those of three parts come before the next.
func withOtherTimings(parts []testset.Set) (all []testset.Set) {
	for some := range slices.Chunk(parts, 3) {
		for _, percent := range []int64{100, 65, 140} {
			for _, part := range some {
				all = append(all, retimed(part, percent))
			}
		}
	}
	return all
}

// retimed scales the pause before each fault. Without the other traffic, a transfer comes to the same step sooner.
func retimed(set testset.Set, percent int64) testset.Set {
	set.Commands = slices.Clone(set.Commands)
	for i, c := range set.Commands[1:] {
		if pause := set.Commands[i]; isPause(pause) && beginsFault(c) {
			set.Commands[i] = lasting(pause, pause.Step.Millis*percent/100)
		}
	}
	return set
}

// blindStreams returns the parts of a stream that need no lead.
func blindStreams(set testset.Set, bank *topology.Topology) (parts []testset.Set) {
	for _, stage := range streamStages {
		for _, unwanted := range stage(set.Commands, bank) {
			parts = append(parts, unwanted.onTime(set))
		}
	}
	return parts
}

var streamStages = []stage{
	byRound, byCluster, byRequestKind, inParts(isRequest, 2), byKind, inParts(isRequest, 4), inParts(isRequest, 8),
	inParts(allBut(isPause), fewCommands),
}

// byRound leaves one of the episodes that have faults.
func byRound(commands []testset.Command, _ *topology.Topology) (cuts []cut) {
	for _, episode := range episodes(commands) {
		if slices.ContainsFunc(episode, beginsFault) {
			inside := among(episode)
			cuts = append(cuts, func(c testset.Command) bool { return c.Kind != testset.Resend && !inside(c) })
		}
	}
	return cuts
}

// byRequestKind cuts the requests that few failures need.
func byRequestKind([]testset.Command, *topology.Topology) []cut {
	return []cut{is(testset.Read, testset.Resend)}
}
