package bench

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/setting"
	"paxbank/client/support/textfmt"
)

// method is how some results were measured.
type method struct {
	results []*Result
	varied  []string // the flags of a sweep
	subject string   // begins the last sentence
	sent    string   // how hard the bank was driven, as in "at 50 operations/s"
}

func (r *Result) method() method {
	s := &r.Settings
	sent := cmp.Or(textfmt.If(s.Searched, "%s", atSearchedLoad+" ("+s.pressure()+")"), textfmt.If(s.TargetPerS > 0, "%s", "at "+s.pressure()), "with "+s.pressure())
	return method{results: []*Result{r}, subject: "The result is", sent: sent}
}

func (s *sweep) method() method {
	t := &s.Points[0].Result.Settings
	m := method{results: s.results(), varied: s.flags(), subject: "Each row is", sent: "at the load that the table gives"}
	hasOneLoad := !slices.ContainsFunc(m.results, func(r *Result) bool { return r.Settings.pressure() != t.pressure() })
	switch {
	case s.searched():
		m.sent = atSearchedLoad
	case hasOneLoad:
		m.sent = m.results[0].method().sent
	case s.varies("inflight") && !s.varies("clients"):
		m.sent = "by " + textfmt.Count(t.Clients, "client")
	case s.varies("clients") && !s.varies("inflight") && t.TargetPerS == 0:
		m.sent = "with " + textfmt.Count(t.Inflight, "operation") + " in flight for each client"
	}
	return m
}

const atSearchedLoad = "with as many in flight as had given the highest throughput in short trials"

func (m method) varies(flag string) bool { return slices.Contains(m.varied, flag) }

// text has four sentences: the bank, the machine, the load and the runs.
func (m method) text() string {
	s := &m.results[0].Settings
	unchecked := slices.ContainsFunc(m.results, func(r *Result) bool { return r.Verdict != Pass && r.MoneyOK == nil })

	delay := textfmt.If(!m.varies("delay"), "%s", enclosed(", with a delay of ", s.Delay, " for each message between nodes"))
	machine := cmp.Or(textfmt.If(s.SharedMachine, "The nodes and the load generator, paxbank, shared one machine"), "The load generator, paxbank, ran on one machine")
	warmup := textfmt.If(s.WarmupSeconds > 0, "%s", fmt.Sprintf(" after a warm-up of %g s", s.WarmupSeconds))
	return m.bank() + ". " +
		machine + enclosed(" (", s.Host, ")") + delay + ". " +
		m.load() + ". " +
		m.subject + " " + s.length() + warmup + ", on a fresh bank" + textfmt.If(!unchecked, " whose balances were checked afterwards") + "."
}

func (m method) bank() string {
	s := &m.results[0].Settings
	changes := slices.ContainsFunc(m.varied, func(flag string) bool { return sweepable[flag].sets == theBank })
	return "The bank had " + s.bankForReaders() + " each" + textfmt.If(changes, " at the first value") + enclosed(", and ", s.whatRan(), "")
}

// bankForReaders describes the size of the bank. Unlike the stored setting, it groups the digits of large numbers.
func (s *Settings) bankForReaders() string {
	return fmt.Sprintf("%s in %s and %s items with a balance of %s",
		textfmt.Count(s.Nodes, "node"), textfmt.Count(s.Clusters, "cluster"), textfmt.Thousands(s.Items), textfmt.Thousands(s.InitialBalance))
}

// whatRan says what the nodes were.
func (s *Settings) whatRan() string {
	if s.Attached {
		return "its nodes were already running"
	}

	return enclosed(`each node ran "`, s.bareProgram(), `"`)
}

// bareProgram returns the program of the nodes without the flag or the file that has chosen it.
func (s *Settings) bareProgram() string {
	if source := strings.LastIndex(s.Program, " ("); source > 0 && s.NodeCommand != "" {
		return s.Program[:source]
	}
	return s.setting().Program
}

func (m method) load() string {
	s := &m.results[0].Settings
	mix := cmp.Or(textfmt.If(m.varies("read"), "reads and transfers"), s.Mix)
	skew := textfmt.If(!m.varies("skew"), "%s", strings.TrimPrefix(setting.Skew(s.Skew, s.Hot), ", "))
	details := strings.Join(nonEmpty([]string{enclosed("the preset ", s.Preset, ""), skew}), ", ")
	sent := m.sent + textfmt.If(s.Submission != streamSubmission, ", each in a gRPC call of its own") + textfmt.If(s.FaultsBy != "", ", while nodes failed")

	hasTransfers := s.ReadPercent < 100 || m.varies("read")
	hasOneShare := hasTransfers && s.Groups == 0 && !m.varies("cross")
	share := cmp.Or(textfmt.If(s.CrossPercent > 0, "%s", fmt.Sprintf("%g %% of the transfers", s.CrossPercent)), "no transfer")
	return "The load consisted of " + mix + enclosed(" (", details, ")") + ", which paxbank sent " + sent +
		textfmt.If(hasOneShare, "%s", "; "+share+" went across clusters")
}

// terms explains the words of some tables to a reader who does not know paxbank.
func terms(tables []section, results ...*Result) string {
	isClosed := slices.ContainsFunc(results, func(r *Result) bool { return r.Settings.TargetPerS == 0 })
	isSkewed := slices.ContainsFunc(results, func(r *Result) bool { return r.Settings.Skew > 0 })
	hasThresholds := slices.ContainsFunc(results, func(r *Result) bool { return len(r.Thresholds) > 0 })
	hasPassed := slices.ContainsFunc(results, func(r *Result) bool { return r.Verdict == Pass })
	return "Throughput is the number of operations that committed in a second. " +
		"Latency is the time until such an operation was answered" + enclosed(": ", percentileTerms(tables), "") + "." +
		textfmt.If(isClosed, " An operation is in flight from when it is sent until it is answered.") +
		textfmt.If(isSkewed, " With a skew (zipf) of 0, all items are used equally; with 0.99, a few items get most operations.") +
		textfmt.If(toReport(results...) == &underLightLoad, "%s", " Each run under this full load was followed by a light load: one operation at a time"+lightLength(results)+".") +
		textfmt.If(hasPassed, "%s", ` The verdict "pass" says that the balances were right`+textfmt.If(hasThresholds, " and the thresholds were met")+
			", not how reliable the figures are.")

}

// lightLength continues a sentence with how long the light loads of some results have lasted.
func lightLength(results []*Result) string {
	var seconds []float64
	for _, r := range results {
		for _, run := range r.Runs {
			if light := run.light(); light.Seconds > 0 {
				seconds = append(seconds, light.Seconds)
			}
		}
	}
	if seconds == nil {
		return ""
	}

	shortest, longest := slices.Min(seconds), slices.Max(seconds)
	return fmt.Sprintf(", for %g", shortest) + textfmt.If(longest > shortest, " to %g", longest) + " s"
}

// percentileTerms defines the percentiles that some tables have.
func percentileTerms(tables []section) string {
	var words, defined []string
	for _, t := range tables {
		for _, text := range slices.Concat(t.Header, slices.Concat(t.Rows...)) {
			words = append(words, strings.Fields(strings.TrimPrefix(text, ">"))...)
		}
	}
	for _, p := range allPercentiles {
		if slices.Contains(words, p.name) {
			defined = append(defined, fmt.Sprintf("%g %%%s at most %s", p.percentile, textfmt.If(defined == nil, " of them took"), p.name))
		}
	}
	return strings.Join(defined, ", ")
}

// length says how much was measured, as in "the median of 6 runs of 10 s".
func (s *Settings) length() string {
	runs := cmp.Or(textfmt.If(s.Repeat > 1, "%s", fmt.Sprintf("the median of %d runs", s.Repeat)), "one run")
	each := cmp.Or(textfmt.If(s.Transactions > 0, "%s", textfmt.Thousands(s.Transactions)+" operations"), fmt.Sprintf("%g s", s.DurationSeconds))
	return runs + " of " + each
}
