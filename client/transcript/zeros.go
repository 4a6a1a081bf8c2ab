package transcript

import (
	"regexp"
	"slices"
	"strings"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// protobufField is a balance in protobuf's text format, which leaves the field out when it is 0.
var (
	protobufField = regexp.MustCompile(`(?i)\b(?:balance|amount|value):-?\d[\d.]*`)
	shapePiece    = regexp.MustCompile(protobufField.String() + `|\d+|\S`)
)

// shapeOf returns a line without blanks and such fields, and with # for each number. fields are the
// positions in the shape where they stood, and ends has the position in the line for each in the shape.
func shapeOf(line string) (shape string, fields []int, ends map[int]int) {
	ends = map[int]int{}
	for _, at := range shapePiece.FindAllStringIndex(line, -1) {
		switch piece := line[at[0]:at[1]]; {
		case isNumber(piece):
			shape += "#"
		case len(piece) > len("value"):
			fields = append(fields, len(shape))
		default:
			shape += piece
		}
		ends[len(shape)] = at[1]
	}
	return shape, fields, ends
}

// noteFields notes where the answers about single items have protobuf fields, by the shape of the line.
func (r *reading) noteFields(parts []Part) {
	r.fields = map[string][]int{}
	for _, line := range numbered(slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.Item == "" })) {
		if len(line) > maxQuoted || !protobufField.MatchString(line) {
			continue
		}
		if shape, fields, _ := shapeOf(line); strings.Contains(shape, "#") && len(fields) > len(r.fields[shape]) {
			r.fields[shape] = fields
		}
	}
}

// withZeros adds the fields that a line lacks although it is otherwise like one that has them.
func (r *reading) withZeros(line string) string {
	if len(r.fields) == 0 || r.asked == 0 || len(line) > maxQuoted {
		return line
	}
	shape, present, ends := shapeOf(line)
	for _, at := range slices.Backward(r.fields[shape]) {
		if !slices.Contains(present, at) {
			line = line[:ends[at]] + " balance:0 " + line[ends[at]:]
		}
	}
	return line
}

// withoutErrorValues drops the balances of failed nodes that show -1 for every item, or 0 for every
// one of several. Clients print these when a node does not answer.
func withoutErrorValues(balances []record.Printed, set *testset.Set) []record.Printed {
	values, atEnd := map[string][]int64{}, faults.Ordered(set)
	for _, b := range balances {
		values[b.Node] = append(values[b.Node], b.Balance)
	}
	silent := map[string]bool{}
	for node, v := range values {
		down := node != "" && !atEnd.Live(node)
		silent[node] = down && slices.Min(v) == slices.Max(v) && (v[0] == -1 || v[0] == 0 && len(v) > 1)
	}
	return slices.DeleteFunc(balances, func(b record.Printed) bool { return silent[b.Node] })
}
