package bench

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/course"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// remark is a fact about a result, and what its user can do about that. A project report has only the fact.
type remark struct{ fact, advice string }

func (r remark) String() string { return strings.Join(nonEmpty([]string{r.fact, r.advice}), " ") }

// after puts some words before the fact, if there is one.
func (r remark) after(lead string) remark { return remark{enclosed(lead, r.fact, ""), r.advice} }

// remarkIf returns a remark if it applies, and otherwise an empty one.
func remarkIf(applies bool, fact, advice string) remark {
	return remark{textfmt.If(applies, "%s", fact), textfmt.If(applies, "%s", advice)}
}

func factsOnly(texts []string) []remark {
	return lists.Map(texts, func(text string) remark { return remark{fact: text} })
}

func withoutEmpty(remarks []remark) []remark {
	return slices.DeleteFunc(remarks, func(r remark) bool { return r == remark{} })
}

// sentences returns some remarks with their advice.
func sentences(remarks []remark) []string { return lists.Map(remarks, remark.String) }

// remarks returns what the run has used, what the checks found, and what limits the result.
func (r *Result) remarks() []remark {
	all := factsOnly(slices.Concat(r.usageRemarks(), r.checkRemarks()))
	if n := r.SettledCommitted + r.SettledAborted + r.Unsettled; n > 0 {
		all = append(all, remark{fact: fmt.Sprintf("paxbank asked the bank about the transfers without an answer: "+
			"%d had committed, %d had not, and %d are still unknown.", r.SettledCommitted, r.SettledAborted, r.Unsettled)})
	}
	for i, run := range r.Runs {
		inClosing := run == r.Run && run.explainsClosing()
		for _, about := range run.remarks(!inClosing) {
			all = append(all, about.after(fmt.Sprintf("run %d: ", i+1)))
		}
	}

	all = append(all, r.limitRemarks()...)
	if r.behindRuns() > 0 {
		all = append(all, remark{fmt.Sprintf("The bank did not keep up with %s operations/s%s%s.",
			textfmt.Number(r.Settings.TargetPerS), r.inRuns(r.behindRuns()),
			textfmt.If(r.queueGrows(), ", so the latencies are mostly time in a growing queue")), "Lower --rate."})
	}
	if runs, most := r.busyRuns(); runs > 0 {
		all = append(all, busyRemark(r.inRuns(runs), most))
	}
	return all
}

// remarks returns what was unusual in a run.
func (r *Run) remarks(withProblems bool) []remark {
	facts := slices.Clone(r.lateFaults)
	if r.Elections != nil && *r.Elections > 0 {
		facts = append(facts, fmt.Sprintf("leader elections during the run: %d", *r.Elections))
	}
	for _, flag := range r.MissedFaults {
		facts = append(facts, flag+" did not happen before the run ended")
	}
	if r.refused() {
		facts = append(facts, r.losses())
	}
	if !withProblems || len(r.Problems) == 0 {
		return factsOnly(facts)
	}

	all := factsOnly(append(facts, lists.Map(r.Problems, inWords)...))
	all[len(all)-1].advice = r.Advice
	return all
}

// explainsClosing reports whether the last line has the problems of a run, if that run is shown.
func (r *Run) explainsClosing() bool { return r.Verdict == Void || r.Crashed != nil }

// limitRemarks say why a figure to report is missing, or only a bound.
func (r *Result) limitRemarks() (all []remark) {
	for i, run := range r.Runs {
		for _, text := range run.light().Problems {
			all = append(all, remark{fact: fmt.Sprintf("run %d: no latency under a light load: %s", i+1, text)})
		}
	}
	return withoutEmpty(append(all,
		r.peakRemark(),
		remarkIf(r.tooShort(), "The run is too short for this latency: many answers came after its end, so the throughput is too low.",
			"Raise --warmup or --duration."),
		remarkIf(r.strainedByDelay(), course.DelayAsCause(r.Settings.Delay), course.DelayAdvice),
		remark{fact: enclosed("Stopped early: ", r.Stopped, "")}))
}

// hang returns the facts of the run in which the bank hung, or "". No run follows such a one.
func (r *Result) hang() string { return r.Runs[len(r.Runs)-1].Hang }

// lastFacts returns those of the hang or the crash that has ended the benchmark, or "". The screen has shown a crash at once.
func (r *Result) lastFacts() string { return cmp.Or(r.hang(), r.Runs[len(r.Runs)-1].Crash) }

// usageRemarks say what the shown run has used of processors, disks and locks.
func (r *Result) usageRemarks() (all []string) {
	if cpu := r.CPUMicrosPerCommit; cpu != nil {
		all = append(all, fmt.Sprintf("CPU time per committed operation: %s in all nodes and paxbank together, of which paxbank itself used %s.",
			textfmt.Latency(*cpu), cell(r.DriverCPUMicrosPerCommit, textfmt.Latency)))
	} else if own := r.DriverCPUMicrosPerCommit; own != nil {
		all = append(all, "CPU time per committed operation: "+textfmt.Latency(*own)+" in paxbank; that of the nodes is not known.")
	}
	if r.FsyncsPerS != nil {
		all = append(all, "Disk syncs of all nodes together: "+textfmt.Rate(*r.FsyncsPerS)+" a second.")
	}
	if held := r.LockHoldMicros; held != nil {
		median := optional(held.P50, func(us float64) string { return textfmt.Latency(us) + " at the median and " })
		all = append(all, "An item stayed locked for "+median+textfmt.Latency(held.Max)+" at most.")
	}
	return all
}

// checkRemarks say which checks of the bank's state have passed, failed, or could not be made.
func (r *Result) checkRemarks() (all []string) {
	byResult := map[string][]string{}
	add := func(ok *bool, what string) { byResult[checkResult(ok)] = append(byResult[checkResult(ok)], what) }
	add(r.MoneyOK, "the total money")
	add(r.BalancesOK, "each balance")
	add(r.ReplicasEqual, "that the replicas agree")
	add(r.CommitsOK, "that the nodes applied every commit")

	for _, result := range []string{checkPassed, checkFailed, checkUnknown} {
		if checks := byResult[result]; checks != nil {
			all = append(all, result+": "+strings.Join(checks, ", ")+".")
		}
	}
	return all
}

const (
	checkPassed  = "Checks passed"
	checkFailed  = "Checks FAILED"
	checkUnknown = "Could not check"
)

func checkResult(ok *bool) string {
	switch {
	case ok == nil:
		return checkUnknown
	case *ok:
		return checkPassed
	}
	return checkFailed
}

const (
	busyCaution     = "machine busy"
	notSavedCaution = "no baseline saved"
)

// beside returns the cautions that may stand beside a verdict. A busy machine never causes a failure.
func beside(verdict string, cautions []string) []string {
	return slices.DeleteFunc(cautions, func(caution string) bool { return caution == busyCaution && verdict == Fail })
}

func busyRemark(inRuns string, percent float64) remark {
	return remark{
		fmt.Sprintf("The machine was busy%s: other programs used up to %g %% of its processors. Figures from that time are unreliable.", inRuns, percent),
		"Measure again when it is idle.",
	}
}

// behindRuns counts the runs in which the bank did not keep up.
func (r *Result) behindRuns() (runs int) {
	for _, run := range r.Runs {
		if run.Behind {
			runs++
		}
	}
	return runs
}

func (r *Result) queueGrows() bool {
	return slices.ContainsFunc(r.Runs, func(run *Run) bool { return run.LatencyGrows })
}

func (r *Result) tooShort() bool {
	return slices.ContainsFunc(r.Runs, func(run *Run) bool { return run.TooShort && run.Verdict == Pass })
}

// busyRuns counts the runs on a busy machine, and returns the largest share of other programs.
func (r *Result) busyRuns() (runs int, percent float64) {
	for _, run := range r.Runs {
		if run.Busy {
			runs, percent = runs+1, max(percent, *run.OtherCPUPercent)
		}
	}
	return runs, percent
}

func (r *Result) wasBusy() bool {
	return slices.ContainsFunc(r.Runs, func(run *Run) bool { return run.Busy })
}

func (r *Result) inRuns(n int) string {
	if len(r.Runs) == 1 {
		return ""
	}
	return fmt.Sprintf(" in %d of %d runs", n, len(r.Runs))
}

// cautions returns in a few words each what a reader of the figures has to know.
func (r *Result) cautions() (all []string) {
	if len(r.Runs) < r.Settings.Repeat {
		all = append(all, fmt.Sprintf("stopped after %d of %d runs", len(r.Runs), r.Settings.Repeat))
	} else if r.Stopped != "" {
		all = append(all, "stopped early")
	}
	if slices.ContainsFunc(r.Thresholds, func(t threshold) bool { return t.Verdict == Fail }) {
		all = append(all, "threshold missed")
	}
	for _, t := range r.Thresholds {
		if t.Verdict == Unknown && r.Verdict == Pass { // or the lack of figures is the reason
			all = lists.Including(all, "threshold not known"+enclosed(": ", t.reason, ""))
		}
	}
	if r.withoutFault() {
		all = append(all, "a --fail or --recover did not happen")
	}
	if slices.ContainsFunc(r.Runs, (*Run).refused) {
		all = append(all, "the bank refused most transfers")
	}
	if s := &r.Settings; s.LoweredFrom > 0 {
		all = append(all, "load lowered to "+textfmt.Thousands(int64(s.Clients*s.Inflight))+" operations in flight")
	}
	if r.behindRuns() > 0 {
		all = append(all, "the bank did not keep up")
	}
	if r.tooShort() {
		all = append(all, "run too short")
	}
	if r.wasBusy() && r.hang() == "" { // beside a hang, it would read as the cause
		all = append(all, busyCaution)
	}
	return nonEmpty(append(all, textfmt.If(r.NotSaved, notSavedCaution)))
}

// figures returns the throughput and the latency to report, or why there are none.
func (r *Result) figures() []string {
	switch r.Verdict {
	case Fail:
		return []string{"no throughput, because " + cmp.Or(textfmt.If(r.Crashed != nil, "%s", strings.Join(r.Problems, " ")), "a check failed")}
	case Unknown:
		return []string{"no throughput, because " + cmp.Or(textfmt.If(r.Hang != "", "%s", hangProblem), "the bank's state could not be checked")}
	case Void:
		return []string{"no throughput, because " + strings.TrimPrefix(strings.Join(r.Problems, " "), voidPrefix)}
	}

	throughput := r.throughputName() + " " + r.throughputText(r.typical(throughputFigure)) + " committed/s" +
		textfmt.If(len(r.Runs) > 1, "%s", fmt.Sprintf(" (median of %d runs)", len(r.Runs)))
	reported := toReport(r)
	queueing := textfmt.If(reported == &underFullLoad && r.Settings.queues(), ", including queueing")
	return []string{throughput, "mean latency" + reported.under + " " + r.latencyFigures(reported.figures) + queueing}
}

// latencyFigures returns the first of some latencies, followed by those of the others that are known.
func (r *Result) latencyFigures(latencies []quantity) string {
	var known []string
	for _, q := range latencies[1:] {
		if us := r.typical(q); us != nil {
			known = append(known, q.statistic.name+" "+q.show(*us))
		}
	}
	return cell(r.typical(latencies[0]), textfmt.Latency) + textfmt.If(known != nil, "%s", " ("+strings.Join(known, ", ")+")")
}

// inWords replaces the stored word "void" in a verdict, or in the problem that explains it.
func inWords(text string) string {
	if rest, isVoid := strings.CutPrefix(text, Void); isVoid {
		return "not measured" + rest
	}
	return text
}

// cautionedVerdict returns the verdict, with what a reader of the figures has to know.
func (r *Result) cautionedVerdict() string {
	return inWords(r.verdict()) + r.cautionsInBrackets()
}

func (r *Result) cautionsInBrackets() string {
	return textfmt.InBrackets(strings.Join(beside(r.verdict(), r.cautions()), ", "))
}

// closing returns the verdict and the figures to report.
func (r *Result) closing() string {
	return r.cautionedVerdict() + ": " + strings.Join(r.figures(), ",\n  ") + enclosed(" ", r.Advice, "")
}
