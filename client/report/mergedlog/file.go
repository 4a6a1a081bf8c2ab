package mergedlog

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// File is the name of the merged log in a run directory.
const File = "merged.log"

// Bounds in bytes. Sets that pass get less, so that they cost little and leave room for a late failure.
const (
	maxSet, maxPassedSet = 8 << 20, 512 << 10
	maxRun, maxPassedRun = 48 << 20, 8 << 20
)

// maxLine is the number of characters after which a line is cut.
const maxLine = 1000

// markColumn stands in place of a node's name.
const markColumn = "***"

// Line is a line that a node has printed or, without Node, a mark for what paxbank has done.
type Line struct {
	At   time.Duration // since its part of the log began
	Node string
	Text string
}

// String returns the line as the file has it. It is printable, and cannot be taken for a heading or another line.
func (l Line) String() string {
	return fmt.Sprintf("%9.4f %-3s | %s", l.At.Seconds(), printable(cmp.Or(l.Node, markColumn)), printable(l.Text))
}

func printable(text string) string {
	text = escape.StripColours(text)
	return strings.ReplaceAll(escape.Text(textfmt.Cut(text, maxLine)), "\n", " ")
}

// Writer appends to the merged log of a run. Several sets may use it at a time.
type Writer struct {
	Dir string

	mu   sync.Mutex
	size int
	err  error
}

// Budget returns how many bytes of output the next set may add.
func (w *Writer) Budget(passed bool) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if passed {
		return min(maxPassedSet, maxPassedRun-w.size)
	}
	return min(maxSet, maxRun-w.size)
}

// Append sorts lines by time, and writes them below a heading. began is the time of the run from which they count.
func (w *Writer) Append(began time.Duration, title string, lines []Line) {
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	var part bytes.Buffer
	fmt.Fprintf(&part, "%s%s\n", heading(began), printable(title))
	for _, l := range lines {
		fmt.Fprintln(&part, l)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.size += part.Len()
	w.err = cmp.Or(w.err, appendTo(w.Dir, part.Bytes()))
}

// heading returns the beginning of a heading. Its time tells the attempts of a set apart, and is as exact as a record's.
func heading(began time.Duration) string {
	return fmt.Sprintf("=== at %.6f s: ", began.Truncate(time.Microsecond).Seconds())
}

// Err returns the first error of Append.
func (w *Writer) Err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.err
}

func appendTo(dir string, data []byte) error {
	root, err := os.OpenRoot(cmp.Or(dir, ".")) // no link that a node has made leads out of it
	if err != nil {
		return err
	}
	defer root.Close()
	file, err := root.OpenFile(File, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Close())
}

// linePrefix matches the time and the node of a line.
var linePrefix = regexp.MustCompile(`^ *(-?\d+\.\d+) (\S+) +\| `)

// Read returns the lines of the set that began at a time of the run in dir. Runs of older releases have none.
func Read(dir string, began time.Duration) (lines []Line) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil
	}
	defer root.Close()
	file := openRegular(root, File)
	if file == nil {
		return nil
	}
	defer file.Close()
	scanner := bufio.NewScanner(io.LimitReader(file, 2*maxRun))
	wanted := []byte(heading(began))
	for scanner.Scan() && !bytes.HasPrefix(scanner.Bytes(), wanted) {
	}
	for scanner.Scan() {
		text := scanner.Text()
		m := linePrefix.FindStringSubmatch(text)
		if m == nil {
			break // the next heading
		}
		at, _ := time.ParseDuration(m[1] + "s") // 0 if it is absurd
		lines = append(lines, Line{At: at, Node: strings.TrimPrefix(m[2], markColumn), Text: text[len(m[0]):]})
	}
	return lines
}
