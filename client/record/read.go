package record

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// ErrUnfinished: a history ends before its run did, because the program that wrote it
// died. Read returns the complete sets with it.
var ErrUnfinished = errors.New("the history stops before the end of its run")

// ErrNoHistory: the first line does not begin a history, or begins one of an early
// program that stored too little to check a run.
var ErrNoHistory = errors.New("not a history that can be checked")

// Read reads what a Writer wrote. Errors name the line that is wrong, except
// ErrUnfinished and ErrNoHistory. An incomplete last line belongs to a set that was
// being written, and is ignored with it.
func Read(r io.Reader) (*Run, error) {
	run, err := ReadAbridged(r)
	if run != nil {
		run.Complete(0)
	}
	return run, err
}

// ReadAbridged is Read, but leaves the sets Abridged as they are stored. Its time grows only with the file.
func ReadAbridged(r io.Reader) (*Run, error) {
	h := historyReader{in: bufio.NewReaderSize(r, 1<<16)}
	for {
		line, err := nextLine(h.in)
		if err == io.EOF {
			return h.end()
		}
		if err != nil {
			return nil, fmt.Errorf("reading the history: %w", err)
		}
		h.number++
		if err := h.line(new(decodeHead(line))); err != nil {
			if h.run == nil {
				return nil, err
			}
			if _, last := h.in.Peek(1); last == io.EOF && errors.As(err, new(*json.SyntaxError)) {
				return h.end()
			}
			return nil, fmt.Errorf("line %d: %w", h.number, err)
		}
	}
}

// historyReader is the state of reading a history.
type historyReader struct {
	in     *bufio.Reader
	number int      // of the line
	run    *Run     // it is cut off until its last line has been read
	open   *openSet // nil between sets
}

// openSet is a set of which not all lines were read yet.
type openSet struct {
	set      Set
	rows     []LogRow
	statuses []StatusRow
	calls    numbered[Call]
	events   numbered[Event]
}

// end returns the result, now that there are no more lines.
func (h *historyReader) end() (*Run, error) {
	switch {
	case h.run == nil:
		return nil, fmt.Errorf("it is empty: %w", ErrNoHistory)
	case h.open != nil:
		return h.run, fmt.Errorf("%w, in set %d (line %d)", ErrUnfinished, h.open.set.Set.Number, h.number)
	case h.run.CutOff:
		return h.run, fmt.Errorf("%w, after %d sets (line %d)", ErrUnfinished, len(h.run.Sets), h.number)
	}
	return h.run, nil
}

func (h *historyReader) line(line *historyLine) error {
	head, err := line.head, line.headErr
	if h.run == nil {
		if err != nil || head.Type != typeRun {
			return fmt.Errorf("it does not begin as one: %w", ErrNoHistory)
		}
		return h.begin(head.Schema, line.data)
	}
	switch {
	case err != nil:
		return err
	case !h.run.CutOff:
		return errors.New("a line behind the end of the run")
	case head.Type == typeSet && h.open == nil:
		return read(line, h.beginSet)
	case head.Type == typeRunEnd && h.open == nil:
		return read(line, h.endRun)
	case h.open == nil || head.Type == typeSet || head.Type == typeRunEnd || head.Type == typeRun:
		return fmt.Errorf("a line of type %q is out of place here", head.Type)
	case head.Set != h.open.set.Set.Number:
		return fmt.Errorf("a line of set %d among those of set %d", head.Set, h.open.set.Set.Number)
	case head.Type == typeSetEnd:
		return h.endSet()
	}
	return h.open.line(line)
}

func (h *historyReader) begin(schema string, data []byte) error {
	if schema != HistorySchema {
		return fmt.Errorf("%w: %s", ErrNoHistory, schemaProblem(schema))
	}
	var l runLine
	if err := json.Unmarshal(data, &l); err != nil {
		return fmt.Errorf("line 1: %w", err)
	}
	run, err := l.run()
	if err != nil {
		return fmt.Errorf("line 1: %w", err)
	}
	deriveSetting(run)
	h.run = run
	return nil
}

// schemaProblem says what to do about another schema.
func schemaProblem(schema string) string {
	family, version, _ := strings.Cut(HistorySchema, "/")
	theirs, n, _ := strings.Cut(schema, "/")
	ours, _ := strconv.Atoi(version)
	number, err := strconv.Atoi(n)
	switch {
	case schema == "":
		return "it was written by an older program, which kept too little to check a run; run the test set again"
	case theirs == family && err == nil && number > ours:
		return fmt.Sprintf("its schema is %s, newer than this program, which reads %s; use the program that wrote it, or a newer one", schema, HistorySchema)
	}
	return fmt.Sprintf("its schema is %q, this program reads %s", schema, HistorySchema)
}

func (h *historyReader) beginSet(l *setLine) error {
	set, err := l.set()
	if err != nil {
		return err
	}
	h.open = &openSet{set: set}
	return nil
}

func (h *historyReader) endSet() error {
	set, err := h.open.result()
	if err != nil {
		return fmt.Errorf("set %d: %w", set.Set.Number, err)
	}
	h.run.Sets = append(h.run.Sets, set)
	h.run.MarkAsRun(set.Set.Number)
	h.open = nil
	return nil
}

func (h *historyReader) endRun(l *runEndLine) error {
	h.run.Interrupted, h.run.NodesFailed, h.run.NotRun, h.run.CutOff = l.Interrupted, l.NodesFailed, l.NotRun, false
	h.run.Ahead, h.run.Error = l.Ahead, l.Error
	return nil
}
