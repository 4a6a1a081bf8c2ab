package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Protobuf's text format leaves out a field that is 0. So here the first answer says that n1 has 0, which can be told
// only from the second, whose line is otherwise the same:
//
//	n1 =  ; n2 = amount:4 ;
//	n1 = amount:20 ; n2 = amount:20 ;

var (
	protobufField = regexp.MustCompile(`(?i)\b(?:balance|amount|value):-?\d[\d.]*`)
	shapePiece    = regexp.MustCompile(protobufField.String() + `|\d+|\S`)
)

// omittedZeros has, by the shape of a line, the positions in the shape at which such lines have fields.
type omittedZeros map[string][]int

// shape is a line without blanks and protobuf fields, and with # for each number.
type shape struct {
	text   string
	fields []int       // the positions in text at which the line has fields
	inLine map[int]int // for each position in text, the one in the line
}

func shapeOf(line string) shape {
	s := shape{inLine: map[int]int{}}
	for _, at := range shapePiece.FindAllStringIndex(line, -1) {
		piece := line[at[0]:at[1]]
		isField := len(piece) > len("value") // any other piece is a number or one character
		switch {
		case isNumber(piece):
			s.text += "#"
		case isField:
			s.fields = append(s.fields, len(s.text))
		default:
			s.text += piece
		}
		s.inLine[len(s.text)] = at[1]
	}
	return s
}

// omittedZerosIn finds the fullest line of each shape in the answers about single items.
func omittedZerosIn(parts []Part) omittedZeros {
	zeros := omittedZeros{}
	answers := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.Item == "" })
	for _, line := range numbered(answers) {
		if len(line) > maxQuoted || !protobufField.MatchString(line) {
			continue
		}
		s := shapeOf(line)
		mayNameNode := strings.Contains(s.text, "#")
		if mayNameNode && len(s.fields) > len(zeros[s.text]) {
			zeros[s.text] = s.fields
		}
	}
	return zeros
}

// restoredIn adds the fields that a line lacks although it is otherwise like one that has them.
func (z omittedZeros) restoredIn(line string) string {
	if len(z) == 0 || len(line) > maxQuoted {
		return line
	}
	s := shapeOf(line)
	for _, field := range slices.Backward(z[s.text]) {
		if !slices.Contains(s.fields, field) {
			at := s.inLine[field]
			line = line[:at] + " balance:0 " + line[at:]
		}
	}
	return line
}
