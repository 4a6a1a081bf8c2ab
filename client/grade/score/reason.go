package score

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
)

// Party is who has to answer for a set without a verdict.
type Party string

// The parties.
const (
	OfProgram     Party = "program"
	OfDescription Party = "description"
	OfMachine     Party = "machine"
	OfPaxbank     Party = "paxbank"
)

var partyWords = map[Party]string{
	OfProgram:     "This lies with the program",
	OfDescription: "This may lie with the description of its console",
	OfMachine:     "This may lie with the grading machine",
	OfPaxbank:     "This is a limit of paxbank, and says nothing against the program",
}

// Reason says why a set is unknown. Every text about such a set is made from it. The values are stored in grade.json.
type Reason string

// The reasons.
const (
	localExecution  Reason = "local-execution"
	needsNodes      Reason = "needs-nodes"
	notTested       Reason = "not-tested"
	searchLimit     Reason = "search-limit"
	openEvidence    Reason = "open-evidence"
	heldUp          Reason = "held-up"
	unconfirmed     Reason = "unconfirmed"
	outlasted       Reason = "deadline"
	misfit          Reason = "description-fails"
	unprovenForm    Reason = "unproven-pattern"
	notStarted      Reason = "not-started"
	missingBalances Reason = "balances-missing"
	missingAnswers  Reason = "answers-missing"
	noAnswer        Reason = "no-answer"
	leaderStop      Reason = "leader-stop-not-shown"
	openStart       Reason = "open-start"
	outOfTime       Reason = "time-limit"
	noTimeLeft      Reason = "no-time-left"
	endedEarly      Reason = "ended-early"
	atWaitLimit     Reason = "wait-limit"
)

const (
	decideByHand  = "Its report has the balances. Decide these sets from them, and set its score in `overrides`."
	describeAgain = "Read its report. Then " + supplyDescription + ", or set a score in `overrides`."
	gradeAgain    = "Read its report. Then grade it with --again on an idle machine, or set a score in `overrides`."
)

type meaning struct {
	party  Party
	review *Review
}

// ofLaterRelease is the meaning of a stored reason that is not known here.
var ofLaterRelease = meaning{OfPaxbank, &Review{"a later release of paxbank could not judge it", decideByHand}}

var reasons = map[Reason]meaning{
	"":              {review: &Review{}}, // of a set with a verdict
	localExecution:  {OfPaxbank, &Review{"paxbank cannot judge local execution", decideByHand}},
	needsNodes:      {OfPaxbank, &NoMidflight},
	notTested:       {OfPaxbank, &Review{"paxbank has not tested it", describeAgain}},
	noTimeLeft:      {OfPaxbank, &NoTimeLeft},
	searchLimit:     {OfPaxbank, &Review{"paxbank's search reached its limit", decideByHand}},
	openEvidence:    {OfPaxbank, &OpenEvidence},
	heldUp:          {OfMachine, &Review{"other programs held it up", gradeAgain}},
	unconfirmed:     {OfMachine, &Review{"it was killed, and a repeat had no verdict", gradeAgain}},
	outlasted:       {OfDescription, &SlowSet},
	misfit:          {OfDescription, &Misfit},
	unprovenForm:    {OfDescription, &UnprovenForm},
	notStarted:      {OfDescription, &Review{"it stopped, or did not start", "If it refuses the test set, mend that file. " + describeAgain}},
	missingBalances: {OfDescription, &Review{"not all of its balances were found", describeAgain}},
	missingAnswers:  {OfDescription, &Review{"not all of its answers were found", describeAgain}},
	noAnswer:        {OfProgram, &Review{"its nodes did not answer, or not in time", gradeAgain}},
	leaderStop:      {OfProgram, &Review{"it does not show that `LF` stopped its leader", decideByHand}},
	openStart:       {OfProgram, &Review{"an earlier set left its balances open", decideByHand}},
	outOfTime:       {OfProgram, &SlowRun},
	endedEarly:      {OfProgram, &EndedEarly},
	atWaitLimit:     {OfProgram, &HungOrSlow},
}

// Party returns whose the reason is.
func (r Reason) Party() Party { return cmp.Or(reasons[r], ofLaterRelease).party }

// Review returns the reason in fixed words, with the advice for staff.
func (r Reason) Review() *Review { return cmp.Or(reasons[r], ofLaterRelease).review }

// Whose says in a sentence whose the reason is.
func (r Reason) Whose() string { return partyWords[r.Party()] + "." }

// openCheck is a kind of check without a verdict. An empty text stands for any.
type openCheck struct{ name, text string }

// reasonsOfChecks has the reason that a check gives, by what it has got or wanted, or else by its name.
var reasonsOfChecks = map[openCheck]Reason{
	{result.CheckRules, ""}:                          localExecution,
	{result.CheckWitness, finding.Unsettled}:         searchLimit,
	{result.CheckWitness, "no known start"}:          openStart,
	{result.CheckWitness, "nothing to compare"}:      missingBalances,
	{result.CheckWitness, "an LF that is shown"}:     leaderStop,
	{result.CheckWitness, "the leader stays behind"}: leaderStop,
	{result.CheckWitness, ""}:                        openEvidence,
	{"committed", ""}:                                openEvidence,
	{"set", ""}:                                      openEvidence,
	{"serialisable", ""}:                             searchLimit,
	{"levels", ""}:                                   searchLimit,
	{"balance", ""}:                                  missingBalances,
	{"outcome", ""}:                                  missingAnswers,
	{"views", ""}:                                    missingAnswers,
}

// reasonOfChecks returns what the checks of a set say. It is a limit of paxbank only if nothing else is open.
func reasonOfChecks(checks []result.Check) Reason {
	var limit Reason
	for _, c := range checks {
		restsOnLimit := limit != "" && c.Source == result.SourceExpected // rows come last
		if c.Verdict != result.Unknown || restsOnLimit {
			continue
		}
		by := func(text string) Reason { return reasonsOfChecks[openCheck{c.Check, text}] }
		reason := cmp.Or(by(c.Actual), by(c.Expected), by(""), misfit)
		if reason.Party() != OfPaxbank {
			return reason
		}
		limit = cmp.Or(limit, reason)
	}
	return cmp.Or(limit, misfit)
}

// reasonOnNodes returns the reason of an unknown set that ran on nodes, which have no description.
func (set *SetRun) reasonOnNodes() Reason {
	if reason := reasonOfChecks(set.Checks); reason.Party() == OfPaxbank {
		return reason
	}
	return noAnswer
}

// reasonOnConsole returns the reason of an unknown set of a console. It reads only what all releases have stored.
func (set *SetRun) reasonOnConsole() Reason {
	ofChecks := reasonOfChecks(set.Checks)
	switch {
	case set.Midflight:
		return needsNodes
	case set.Unproven:
		return unprovenForm
	case strings.Contains(set.Doubt, "other programs had held up"):
		return heldUp
	case set.Outlasted > 0 && ofChecks.Party() != OfPaxbank, strings.HasSuffix(set.Doubt, "raise `deadline`"):
		return outlasted
	case set.Doubt != "":
		return misfit
	}
	return ofChecks
}

// whyUnknown returns the reason of a set of a run. before is that of the set before it, or "".
func (r *SectionResult) whyUnknown(run *SectionRun, number int, before Reason) Reason {
	set := run.Set(number)
	switch {
	case set == nil:
		return whyNotRun(run, before)
	case set.Reason == outOfTime && run.OutOfTime:
		return whyNotRun(run, before)
	case r.Console == "": // releases up to 0.7.0 stored none, and their scores stay
		return set.Reason
	}
	reason := cmp.Or(set.Reason, set.reasonOnConsole())
	switch {
	case reason == openStart:
		return cmp.Or(before, reason)
	case reason == misfit && run.OutOfTime && set == &run.Sets[len(run.Sets)-1]:
		return outOfTime
	}
	return reason
}

func whyNotRun(run *SectionRun, before Reason) Reason {
	switch {
	case run.OutOfTime && run.Untested: // releases up to 0.8.0 never stored both, and their scores stay
		return noTimeLeft
	case run.OutOfTime:
		return outOfTime
	case run.Untested, run.refusedWholeFile():
		return notTested
	case hasWorked(run) && hasEnded(run):
		return endedEarly
	case before == atWaitLimit, before.Party() == OfDescription:
		return before
	}
	return notStarted
}

// refusedWholeFile reports whether a release up to 0.8.0 has not started a program that runs its whole file.
func (r *SectionRun) refusedWholeFile() bool {
	return strings.HasPrefix(r.Note, "`next: None` starts the program for each set")
}

// holdUnknown gives each unknown set its reason, and withdraws the score unless all are certainly the program's. A
// console's never are: from outside, a description that does not fit looks like a program that hangs.
func (r *SectionResult) holdUnknown(earned float64) {
	var before Reason
	var waitsFor []Reason
	numbers := map[Reason][]string{}
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Verdict == result.Unknown {
			set.Reason = r.whyUnknown(&r.Runs[set.Run], set.Set, before)
		}
		set.Party, before = set.Reason.Party(), set.Reason
		if !r.waitsFor(set.Party) {
			continue
		}
		if numbers[set.Reason] == nil {
			waitsFor = append(waitsFor, set.Reason)
		}
		numbers[set.Reason] = append(numbers[set.Reason], strconv.Itoa(set.Set))
	}
	if waitsFor == nil {
		return
	}
	for _, reason := range waitsFor {
		r.Note += fmt.Sprintf("%s in set %s; ", reason.Review().Cause, strings.Join(numbers[reason], ", "))
	}
	r.Note += fmt.Sprintf("%s of %s points are certain", Text(Points(earned)), Format(r.Max))
	r.Score, r.Review = nil, waitsFor[0].Review()
	if numbers[atWaitLimit] != nil { // it has ended the run, so staff must decide that first
		r.Review = atWaitLimit.Review()
	}
}

func (r *SectionResult) waitsFor(p Party) bool {
	if r.Console != "" {
		return p != ""
	}
	return p == OfPaxbank || p == OfMachine
}

// MeetsLimit reports whether a limit of paxbank keeps some of a grade's points from being certain.
func (g *Grade) MeetsLimit() bool {
	return slices.ContainsFunc(g.Sections, func(r SectionResult) bool {
		untested := r.Review != nil && slices.Contains([]Review{NoTimeLeft, NoSchedules, unmeasured, undelayed, OddTestSet}, *r.Review)
		return untested || slices.ContainsFunc(r.Sets, func(set SetScore) bool { return set.Party == OfPaxbank })
	})
}

// Unconfirm withdraws the pass of a set that was killed, since a repeat has come to no verdict.
func (set *SetRun) Unconfirm() {
	set.Verdict, set.Score, set.Carried = result.Unknown, 0, true
	set.Reason, set.Note = unconfirmed, unconfirmed.Review().Cause
}
