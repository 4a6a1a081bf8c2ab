package bench

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/bench/cost"
	"paxbank/client/bench/workload"
	"paxbank/client/input/condition"
	"paxbank/client/input/setting"
	"paxbank/client/support/textfmt"
)

// costResult is the result of the preset cost, and the content of cost.json.
type costResult struct {
	Schema       string              `json:"schema"`
	Verdict      string              `json:"verdict"`
	Problems     []string            `json:"problems,omitempty"`
	Setting      setting.Description `json:"setting"`
	Clusters     int                 `json:"clusters"`
	Nodes        int                 `json:"nodes"`
	NodeCommand  string              `json:"node_command,omitempty"`
	EarlyRelease bool                `json:"early_release,omitempty"`
	Transfers    []transferCost      `json:"transfers"` // by kind
	Idle         cost.Figures        `json:"idle_per_s"`
	Thresholds   []threshold         `json:"thresholds,omitempty"`

	audited string // the verdict without the thresholds
}

// transferCost is the cost of one kind of transfer, with the latencies from which its delays follow.
type transferCost struct {
	Kind      string       `json:"kind"`
	Bank      cost.Figures `json:"bank"`
	Specified cost.Figures `json:"specified"`
	Timings   []timing     `json:"timings,omitempty"`
}

type timing struct {
	DelayMicros   int64 `json:"delay_us"`
	Transfers     int   `json:"transfers"`
	FastestMicros int64 `json:"fastest_us"`
}

func newCostResult(p *plan) *costResult {
	s := &p.settings
	r := &costResult{Schema: "paxbank.cost/1", Clusters: s.Clusters, Nodes: s.Nodes, NodeCommand: s.NodeCommand, EarlyRelease: s.EarlyRelease}
	r.Setting = s.setting()
	r.Setting.Delay, r.Setting.Load = "", "cost of one transfer at a time" // the timings name their delays
	r.Setting.Details = nil                                                // they are those of a load
	var specified [2]cost.Figures
	size := len(p.topology.Clusters[0].Nodes)
	specified[workload.Intra], specified[workload.Cross] = cost.Specified(size)
	for receiver, k := range p.transferKinds() {
		t := transferCost{Kind: workload.KindNames[k]}
		if len(p.topology.Clusters[receiver].Nodes) == size { // the counts are for clusters of one size
			t.Specified = specified[k]
		}
		r.Transfers = append(r.Transfers, t)
	}
	return r
}

func (t *transferCost) setLatencies(l cost.Latencies) {
	t.Bank.Delays, t.Timings = l.Delays(), nil
	for _, delay := range slices.Sorted(maps.Keys(l)) {
		t.Timings = append(t.Timings, timing{delay.Microseconds(), len(l[delay]), slices.Min(l[delay]).Microseconds()})
	}
}

// conclude sets the verdict. The figures of a wrong bank, and of one that bypasses the proxy, are withdrawn.
func (r *costResult) conclude(a *audit, bypass, stopped error) {
	r.Verdict, r.Problems = Pass, a.problems
	if err := errors.Join(bypass, stopped); err != nil {
		r.Problems = append(strings.Split(err.Error(), "\n"), r.Problems...)
	}
	switch {
	case a.failed():
		r.Verdict = Fail
	case len(r.Problems) > 0:
		r.Verdict = Unknown
	}
	if a.failed() || bypass != nil {
		r.Idle = cost.Figures{}
		for i := range r.Transfers {
			r.Transfers[i].Bank, r.Transfers[i].Timings = cost.Figures{}, nil
		}
	}
}

// costLimit is a threshold such as "delays cross <=10".
type costLimit struct {
	text, figure string
	kind         workload.Kind
	allowed      condition.Set
}

var costLimitForm = regexp.MustCompile(`^\s*(delays|messages|bytes)[\s,]*(intra|cross|)[\s,]*(.*)$`)

func parseCostLimits(texts []string, measured []workload.Kind) (all []costLimit, err error) {
	for _, text := range texts {
		parts := costLimitForm.FindStringSubmatch(strings.ToLower(text))
		if parts == nil || parts[2] == "" {
			return nil, fmt.Errorf("--threshold %q: with the preset cost, write delays, messages or bytes, then intra or cross, as in 'delays cross <=10'", text)
		}
		l := costLimit{text: strings.Join(parts[1:], " "), figure: parts[1], kind: workload.Kind(slices.Index(workload.KindNames[:], parts[2]))}
		if !slices.Contains(measured, l.kind) {
			return nil, fmt.Errorf("--threshold %q: the bank has only one cluster", text)
		}
		if l.allowed, err = condition.Parse(parts[3], condition.Whole); err != nil {
			return nil, fmt.Errorf("--threshold %q: %w", text, err)
		}
		all = append(all, l)
	}
	return all, nil
}

// verdict says whether all numbers of a range meet the limit, or none.
func (l *costLimit) verdict(got *cost.Range) string {
	if got == nil {
		return Unknown
	}
	return verdictOf[l.allowed.Decide(condition.Between(got.Low, got.High))]
}

// check adds the thresholds to the result and its verdict.
func (r *costResult) check(limits []costLimit) {
	r.audited = r.Verdict
	for _, l := range limits {
		f := r.Transfers[l.kind].Bank
		got := map[string]*cost.Range{"delays": f.Delays, "messages": f.Messages, "bytes": f.Bytes}[l.figure]
		r.Thresholds = append(r.Thresholds, threshold{Threshold: l.text, Got: rangeText(got), Verdict: l.verdict(got)})
		r.Verdict = worse(r.Verdict, l.verdict(got))
	}
}

func rangeText(r *cost.Range) string {
	switch {
	case r == nil:
		return "not known"
	case r.Certain():
		return textfmt.Number(r.Low)
	}
	return textfmt.Number(r.Low) + " to " + textfmt.Number(r.High)
}

func (r *costResult) json(w io.Writer) error { return writeJSON(w, r) }
