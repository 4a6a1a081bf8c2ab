package record

import (
	"bufio"
	"bytes"
	"encoding/json"
	"slices"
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
	data    []byte // valid until the next line is read
	head    lineHead
	headErr error
}

// frequentTypes are the types of lines of which a set can have millions.
var frequentTypes = []string{typeCall, typeCommand, typeLog, typeStatus}

// nextLine is in.ReadBytes('\n'), but returns a part of the reader's buffer if the line fits into that.
func nextLine(in *bufio.Reader) ([]byte, error) {
	line, err := in.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return line, err
	}

	beginning := bytes.Clone(line)
	rest, err := in.ReadBytes('\n')
	return append(beginning, rest...), err
}

// decodeHead finds the head of a line. That of a frequent line needs no parser, if it begins as a Writer's lines do:
// {"type":"call","set":1,
func decodeHead(data []byte) historyLine {
	rest, beginsWithType := bytes.CutPrefix(data, []byte(`{"type":"`))
	kind, rest, _ := bytes.Cut(rest, []byte(`","set":`))
	digits, _, _ := bytes.Cut(rest, []byte(","))
	set, err := strconv.Atoi(string(digits))

	frequent := slices.Index(frequentTypes, string(kind))
	if beginsWithType && err == nil && frequent >= 0 {
		return historyLine{data: data, head: lineHead{Type: frequentTypes[frequent], Set: set}}
	}

	line := historyLine{data: data}
	line.headErr = json.Unmarshal(data, &line.head)
	return line
}

// read decodes the body of a line, and hands it on.
func read[L any](line *historyLine, use func(*L) error) error {
	body := new(L)
	if err := json.Unmarshal(line.data, body); err != nil {
		return err
	}
	return use(body)
}

// readFrequent is read for a frequent line. It leaves a damaged line to read, so that all errors have one form.
func readFrequent[L any](line *historyLine, use func(L) error) error {
	var body L
	if fastUnmarshal(line.data, &body) == nil {
		return use(body)
	}
	return read(line, func(body *L) error { return use(*body) })
}
