package testset

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

// The checks, with their targets.
const (
	CheckBalance    = "balance"    // Target: item, or item@node
	CheckOutcome    = "outcome"    // Target: the command's text, with #2 for the second such command, line:N, or * for every transfer
	CheckValue      = "value"      // Target: the read's text, line:N, or * for every read
	CheckViews      = "views"      // Target: cluster, or empty for all together
	CheckThroughput = "throughput" // committed transactions per second
	// Latencies; Target: empty, or a kind (intra, cross, read, healthy).
	CheckMean = "mean"
	CheckP50  = "p50"
	CheckP95  = "p95"
	CheckP99  = "p99"
	CheckMax  = "max"
)

var (
	checkNames = rowkind.Names()
	itemTarget = regexp.MustCompile(`^([0-9]+|\p{L}[\p{L}\p{N}_]*)(?:\s*@\s*(\S+))?$`)
	nthTarget  = regexp.MustCompile(`^(.*\))\s*#\s*([1-9][0-9]{0,8})$`)
	lineTarget = regexp.MustCompile(`^line\s*:?\s*([0-9]+)$`)
)

// Condition is one alternative of an expectation: a comparison with a number,
// or an outcome.
type Condition = condition.Condition

// Expectation is one row of an expected file.
type Expectation struct {
	File         string // the name of the expected file, without its directory
	Line, Column int    // of the check
	// TargetRow and TargetColumn are the position of the target, for messages.
	TargetRow, TargetColumn int
	AllSets                 bool // the set number is *
	Set                     int
	Check                   string // one of the Check constants
	Target                  string // canonical
	// The parts of the target. A named item gets its number in File.CheckExpected.
	Item       int64
	Node       string
	TargetLine int  // of the command in the test set
	TargetAll  bool // every transfer (outcome) or every read (value) of the set
	// TargetNth is 2 for a target such as (1)#2, the second (1) of the set. File.CheckExpected finds its TargetLine.
	TargetNth  int
	Expected   string
	Conditions []Condition // one of them must hold; latencies in microseconds
	Negated    bool        // none of the conditions may hold, as in !=a|b
	Points     float64
	// Impossible is set before a run if no correct bank meets the row after right results in all earlier sets.
	Impossible bool

	commandColumn int // of the command that TargetNth names, since a line may have several

	role     string // that Node stands for, or ""
	itemName string // name of the item; "" if it is given by number
}

// Applies reports whether the expectation applies to the set with this number.
func (e *Expectation) Applies(set int) bool { return e.AllSets || e.Set == set }

// form returns what the target of the row is.
func (e *Expectation) form() rowkind.Target { return rowkind.Of(e.Check).Target }

// namesReads reports whether the target stands only for reads.
func (e *Expectation) namesReads() bool { return e.form() == rowkind.Read }

func (e *Expectation) results() condition.Set {
	return condition.Set{Alternatives: e.Conditions, Negated: e.Negated}
}

// Holds reports whether a number meets the row.
func (e *Expectation) Holds(number float64) bool { return e.results().Has(number) }

// Decide says whether a figure meets a row about speed.
func (e *Expectation) Decide(f condition.Figure) condition.Answer { return e.results().Decide(f) }

// Show formats a figure for a row about speed, with more digits than usual if it is close to a limit.
func (e *Expectation) Show(f condition.Figure, usual func(float64) string) string {
	return e.results().Show(f, condition.KindOf(e.Check), usual)
}

// HoldsOutcome is Holds for an outcome. Failed stands for any outcome without effect: in a row for all of them,
// and in a run for one that is not known, so that it meets a row if any of them does.
func (e *Expectation) HoldsOutcome(o outcome.Outcome) bool {
	if o == outcome.Failed {
		reasons := []outcome.Outcome{outcome.InsufficientFunds, outcome.Aborted, outcome.Unavailable}
		return slices.ContainsFunc(reasons, e.results().HasOutcome)
	}
	return e.results().HasOutcome(o)
}

func parseExpectation(r expectedRow, set cell, resultOptional bool, diag *diagnostics) (Expectation, bool) {
	before := diag.wrong
	e := Expectation{File: diag.file, Line: r.Check.Line, Column: r.Check.Column,
		TargetRow: r.Target.Line, TargetColumn: r.Target.Column, Expected: r.Expected.Text, Points: 1}
	switch digits, ok := setNumberOf(set.Text); {
	case set.Text == "*":
		e.AllSets = true
	case !ok:
		diag.Error(r.Set.Place(), "%q is not a set number (write a set's number, or * for every set)", set.Text)
	default:
		n, err := strconv.Atoi(digits)
		if err != nil {
			diag.Error(set.Place(), "set number %s is too large", set.Text)
		}
		e.Set = n
	}
	e.Check = strings.ToLower(r.Check.Text)
	if !slices.Contains(checkNames, e.Check) {
		diag.Error(r.Check.Place(), "unknown check %q (checks are %s)", r.Check.Text, strings.Join(checkNames, ", "))
		return e, false
	}
	if why := e.parseTarget(r.Target.Text); why != "" {
		diag.Error(r.Target.Place(), "%s", why)
	}
	if err := e.parseConditions(); diag.stored && errors.As(err, new(condition.Ambiguous)) {
		diag.Warn(r.Expected.Place(), "%v", err)
	} else if err != nil && resultOptional {
		e.Conditions, e.Negated = nil, false
	} else if err != nil {
		diag.Error(r.Expected.Place(), "%v", err)
	}
	if r.Points.Text != "" {
		v, err := strconv.ParseFloat(table.DecimalPoint(r.Points.Text), 64)
		if err != nil || v < 0 || math.IsInf(v, 0) || math.IsNaN(v) {
			diag.Error(r.Points.Place(), "%q is not a number of points (write, for example, 1, or 0.5)", r.Points.Text)
		}
		e.Points = v
	}
	return e, diag.wrong == before
}

// parseTarget sets the parts of the target, or returns an error message.
func (e *Expectation) parseTarget(s string) string {
	e.Target = s
	switch e.form() {
	case rowkind.Item:
		s = withoutDecimals(s)
		m := itemTarget.FindStringSubmatch(s)
		if m == nil {
			return fmt.Sprintf("%q is not an item (write, for example, 1002, or 1002@n3)", s)
		}
		if topology.ValidItemName(m[1]) {
			e.itemName, e.Target = m[1], m[1]
		} else {
			item, err := strconv.ParseInt(m[1], 10, 64)
			if err != nil {
				return fmt.Sprintf("item %s is too large", m[1])
			}
			e.Item, e.Target = item, strconv.FormatInt(item, 10)
		}
		if m[2] != "" {
			node, ok := canonicalNode(m[2])
			if !ok {
				return fmt.Sprintf("%q is not a node (write, for example, 1002@n3)", m[2])
			}
			e.Node = node
			e.Target += "@" + node
		}
	case rowkind.Command, rowkind.Read:
		if s == "*" {
			e.TargetAll = true
			return ""
		}
		if digits := lineOf(s); digits != "" {
			n, err := strconv.Atoi(digits)
			if err != nil || n < 1 {
				return fmt.Sprintf("%q is not a line of the test set", s)
			}
			e.TargetLine, e.Target = n, "line:"+strconv.Itoa(n)
			return ""
		}
		nth := ""
		if strings.Contains(s, "#") {
			if m := nthTarget.FindStringSubmatch(s); m != nil {
				s, nth = m[1], "#"+m[2]
				e.TargetNth, _ = strconv.Atoi(m[2]) // the pattern has bounded it
			}
		}
		if nth != "" && e.AllSets {
			return fmt.Sprintf("%s counts the commands of one set (write a set number instead of *)", nth)
		}

		reader := &commandReader{&diagnostics{}, newCursor(s, place{Line: 1, Column: 1})}
		cmd, plain := reader.plain(s)
		if !plain {
			read := reader.command(piece{s, 0})
			if len(read) != 1 || read[0].Marker() {
				return fmt.Sprintf("%q is not a command (write it as in the test set, such as \"(1, 2, 3)\"; (1)#2 is the second (1) of the set, and * means all)", s)
			}
			cmd = read[0]
		}
		if e.namesReads() && cmd.Kind != Read {
			return fmt.Sprintf("%q is not a read (only reads have a value)", s)
		}
		e.Target = cmd.Text + nth
	case rowkind.Cluster:
		if s == "" {
			return ""
		}
		cluster, ok := canonicalCluster(s)
		if !ok {
			return fmt.Sprintf("%q is not a cluster (write, for example, c3)", s)
		}
		e.Target = cluster
	case rowkind.Selection:
		switch targets := condition.TargetsOf(e.Check); {
		case s == "" || slices.Contains(targets, s):
		case targets == nil:
			return fmt.Sprintf("%s has no target, got %q (leave it out)", e.Check, s)
		default:
			return fmt.Sprintf("%q is not a kind of command for %s (leave it out, or write %s)", s, e.Check, strings.Join(targets, ", "))
		}
	}
	return ""
}

// lineOf returns the digits of a target such as line:12, or "". The usual targets need no pattern.
func lineOf(target string) string {
	if digits, ok := strings.CutPrefix(target, "line:"); ok && allDigits(digits) {
		return digits
	}
	if !strings.HasPrefix(target, "line") {
		return ""
	}
	if m := lineTarget.FindStringSubmatch(target); m != nil {
		return m[1]
	}
	return ""
}

// parseConditions reads e.Expected.
func (e *Expectation) parseConditions() error {
	results, err := condition.Parse(e.Expected, rowkind.Of(e.Check).Result)
	e.Conditions, e.Negated = results.Alternatives, results.Negated
	return err
}

// Measured reports whether a check is about speed, so that its result does not follow from the
// test set.
func Measured(check string) bool {
	return rowkind.Of(check).Origin == rowkind.Measured
}
