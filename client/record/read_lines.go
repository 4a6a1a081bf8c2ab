package record

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// This file decodes the lines of a history. That is most of the time of reading one.

// lineHead is what all lines begin with.
type lineHead struct {
	Type   string `json:"type"`
	Set    int    `json:"set"`
	Schema string `json:"schema"`
}

// historyLine is a complete line of a history.
type historyLine struct {
	data    []byte
	head    lineHead
	headErr error
	// body is the decoded line, such as a *callLine, if it was decoded ahead; or else nil.
	body any
}

// frequentLines make an empty value for each type of line of which a set can have millions.
var frequentLines = map[string]func() any{
	typeCommand: func() any { return new(commandLine) },
	typeCall:    func() any { return new(callLine) },
	typeLog:     func() any { return new(logLine) },
	typeStatus:  func() any { return new(statusLine) },
}

// decodeLine parses a frequent line once. Of any other line, or a damaged one, it parses the head.
func decodeLine(data []byte) *historyLine {
	l := &historyLine{data: data}
	head, asWritten := writtenHead(l.data)
	if empty := frequentLines[head.Type]; asWritten && empty != nil {
		if body := empty(); json.Unmarshal(l.data, body) == nil {
			l.head, l.body = head, body
			return l
		}
	}
	l.headErr = json.Unmarshal(l.data, &l.head)
	return l
}

// writtenHead returns the head of a line that begins as a Writer's do: {"type":"call","set":1,
func writtenHead(data []byte) (head lineHead, ok bool) {
	rest, beginsWithType := bytes.CutPrefix(data, []byte(`{"type":"`))
	kind, rest, _ := bytes.Cut(rest, []byte(`","set":`))
	digits, _, _ := bytes.Cut(rest, []byte(","))
	set, err := strconv.Atoi(string(digits))
	return lineHead{Type: string(kind), Set: set}, beginsWithType && err == nil
}

// read hands on the body of a line.
func read[L any](line *historyLine, use func(*L) error) error {
	if body, decoded := line.body.(*L); decoded {
		return use(body)
	}

	body := new(L)
	if err := json.Unmarshal(line.data, body); err != nil {
		return err
	}
	return use(body)
}
