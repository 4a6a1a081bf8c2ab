package expectfile_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/oracle"
	"paxbank/client/support/lists"
	"paxbank/internal/testenv"
)

// A draft is a test set: the commands of each set. A set's number is its position, from 1.
type draft [][]string

func (d draft) String() string {
	var b strings.Builder
	for i, set := range d {
		for _, command := range set {
			fmt.Fprintf(&b, "%d,%q\n", i+1, command)
		}
	}
	return b.String()
}

// author writes and edits test sets at random.
type author struct {
	*rand.Rand
	// sharesItems: all sets use the same few items, as the files of some courses do.
	sharesItems bool
	// sharesCommands: the sets differ in little more than their faults.
	sharesCommands bool
	nextItem       int
}

func (a *author) command(firstItem int) string {
	from := a.IntN(4)
	switch a.IntN(8) {
	case 0:
		return fmt.Sprintf("(%d)", firstItem+from)
	case 1:
		return fmt.Sprintf("F(n%d)", 1+a.IntN(3))
	}
	return fmt.Sprintf("(%d, %d, %d)", firstItem+from, firstItem+(from+1+a.IntN(3))%4, 1+a.IntN(12))
}

func (a *author) set() []string {
	if a.sharesCommands {
		faults := [][]string{nil, {"F(n1)"}, {"F(n2)"}, {"F(n4)", "F(n5)"}, {"(1)"}}[a.IntN(5)]
		return append(faults, fmt.Sprintf("(1, 3001, %d)", 3+a.IntN(2)))
	}
	if !a.sharesItems {
		a.nextItem += 4
	}
	set := []string{fmt.Sprintf("(%d, %d, %d)", a.nextItem+1, a.nextItem+2, 1+a.IntN(9))}
	for range a.IntN(4) {
		set = append(set, a.command(a.nextItem+1))
	}
	return set
}

// edit inserts, deletes and moves sets and commands. origins has the old number of each set whose commands are the
// same, and 0 for the others.
func (a *author) edit(old draft) (edited draft, origins []int) {
	edited = slices.Clone(old)
	for i := range old {
		origins = append(origins, i+1)
	}

	for range 1 + a.IntN(3) {
		i, j := a.IntN(len(edited)), a.IntN(len(edited))
		switch set := slices.Clone(edited[i]); a.IntN(5) {
		case 0:
			edited, origins = slices.Insert(edited, i, a.set()), slices.Insert(origins, i, 0)
		case 1:
			if len(edited) > 1 {
				edited, origins = slices.Delete(edited, i, i+1), slices.Delete(origins, i, i+1)
			}
		case 2:
			edited[i], edited[j], origins[i], origins[j] = edited[j], edited[i], origins[j], origins[i]
		case 3:
			edited[i], origins[i] = slices.Insert(set, a.IntN(len(set)+1), a.set()[0]), 0
		case 4:
			if at := a.IntN(len(set)); at > 0 {
				edited[i], origins[i] = slices.Delete(set, at, at+1), 0
			}
		}
	}
	return edited, origins
}

// form is how an expected file is saved.
type form struct {
	encoding           encoding.Encoding
	mark, word         string // word is in every note
	delimiter, lineEnd string
	columns            []int // the order of set, check, target, expected, points and notes
	quotesAll          bool
}

func (a *author) form() form {
	f := []form{
		{encoding: encoding.Nop, word: "Überweisung – “first”"},
		{encoding: encoding.Nop, mark: "\xef\xbb\xbf", word: "转账 🙂"},
		{encoding: charmap.Windows1251, word: "первый перевод"},
		{encoding: charmap.Windows1250, word: "wpłata"},
		{encoding: simplifiedchinese.GBK, word: "第一笔转账"},
		{encoding: unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), mark: "\xff\xfe", word: "перевод 🙂"},
		{encoding: unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), mark: "\xfe\xff", word: "wpłata"},
	}[a.IntN(7)]
	f.delimiter, f.lineEnd = []string{",", ";", "\t"}[a.IntN(3)], []string{"\n", "\r\n", "\r"}[a.IntN(3)]
	f.columns, f.quotesAll = a.Perm(6), a.IntN(3) == 0
	return f
}

func (f form) line(cells ...string) string {
	var ordered []string
	for _, column := range f.columns {
		cell := cells[column]
		if f.quotesAll || strings.Contains(cell, ",") {
			cell = `"` + cell + `"`
		}
		ordered = append(ordered, cell)
	}
	return strings.Join(ordered, f.delimiter)
}

func (f form) encode(text string) []byte {
	data, _ := f.encoding.NewEncoder().Bytes([]byte(text)) // each form has its own word
	return data
}

func planOf(t *testing.T, dir string, sets draft, expected []byte) *plan.Plan {
	t.Helper()
	path := filepath.Join(dir, "t.csv")
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": sets.String(), "t.expected.csv": string(expected)})
	p, err := (&plan.Options{SkipExpected: expected == nil, Bank: course.Bank{InitialBalance: new(int64(10))}}).Read(path)
	if err != nil {
		t.Fatalf("%v\n%s\n%s", err, sets, expected)
	}
	return p
}

func tryUpdate(p *plan.Plan, old []byte, points float64) (*expectfile.Update, error) {
	stamp, _ := p.Stamps()
	u := &expectfile.Updater{Plan: p, Stamp: &stamp, Points: points}
	add := func(i int, e *oracle.Expectation) error { u.Add(&p.Sets[i], e); return nil }
	if err := expectfile.Predict(p, "", "", add); err != nil {
		return nil, err
	}
	return u.Apply("t.expected.csv", old)
}

func updated(t *testing.T, p *plan.Plan, old []byte, points float64) *expectfile.Update {
	t.Helper()
	update, err := tryUpdate(p, old, points)
	if err != nil {
		t.Fatalf("%v\n%q", err, old)
	}
	return update
}

// count returns how many sets have the given commands.
func (d draft) count(set []string) int {
	return lists.Count(d, func(other []string) bool { return slices.Equal(set, other) })
}

func pointsOf(expected []testset.Expectation) (sum float64) {
	for _, row := range expected {
		sum += row.Points
	}
	return sum
}

var noteID = regexp.MustCompile(`note[0-9]+x`)

func TestUpdatingLosesNothing(t *testing.T) {
	dir := t.TempDir()
	for seed := range testenv.Seeds(t, uint64(1000)) {
		a := &author{Rand: rand.New(rand.NewPCG(seed, 0)), sharesItems: seed%3 != 1, sharesCommands: seed%3 == 2}
		sets := draft{a.set(), a.set(), a.set(), a.set()}[:1+a.IntN(4)]
		f, listsAll := a.form(), a.IntN(2) == 0

		// The user takes the rows that paxbank has written, perhaps not all, and adds points and notes.
		first := updated(t, planOf(t, dir, sets, nil), nil, 0).Text
		all, _ := testset.ParseExpected("", first)
		lines := []string{"# " + f.word, f.line("Set Number", "Check", "Target", "Expected", "Points", "Notes")}
		var old []testset.Expectation
		for _, row := range all {
			if startsSet := len(old) == 0 || old[len(old)-1].Set != row.Set; listsAll || startsSet || a.IntN(2) == 0 {
				row.Points, row.Line = float64(a.IntN(9))/2, len(lines)+1
				note := fmt.Sprintf("%s note%dx", f.word, row.Line)
				lines = append(lines, f.line(fmt.Sprint(row.Set), row.Check, row.Target, row.Expected, fmt.Sprint(row.Points), note))
				old = append(old, row)
			}
		}
		text := strings.Join(lines, f.lineEnd)
		if listsAll {
			text += f.lineEnd + string(first[bytes.Index(first, []byte(setting.StampPrefix)):len(first)-1])
		}
		before := append([]byte(f.mark), f.encode(text+f.lineEnd[:a.IntN(2)*len(f.lineEnd)])...)

		// An update of a file that is right only adds the comment.
		remembers := listsAll || a.IntN(2) == 0
		if remembers && !listsAll {
			recorded := updated(t, planOf(t, dir, sets, nil), before, 0)
			if len(recorded.Changes) > 0 || !bytes.Contains(recorded.Text, f.encode(setting.StampPrefix)) {
				t.Fatalf("seed %d: got %q", seed, recorded.Text)
			}
			before = recorded.Text
		}

		edited, origins := a.edit(sets)
		keepsAllSets := lists.Count(origins, func(n int) bool { return n > 0 }) == len(sets)
		update, err := tryUpdate(planOf(t, dir, edited, nil), before, 0)
		if err != nil {
			if isInDoubt := a.sharesItems && !keepsAllSets; isInDoubt && strings.Contains(err.Error(), "both fit") {
				continue
			}
			t.Fatalf("seed %d: %v\n%s\nbecame\n%s\n%s", seed, err, sets, edited, text)
		}
		fail := func(format string, args ...any) {
			t.Helper()
			t.Fatalf("seed %d: %s\n%s\nbecame\n%s\n%s\n%+v\n%+v", seed, fmt.Sprintf(format, args...), sets, edited, text, update.Moves, update.Changes)
		}

		// Without a warning, the reference server meets every row.
		after := planOf(t, dir, edited, update.Text)
		if wrong := expectfile.Warnings(after, ""); wrong != nil {
			fail("rows are wrong: %q", wrong)
		}
		if listsAll && len(update.Unlisted) > 0 {
			fail("the file no longer lists %q", update.Unlisted)
		}

		// If sets were only added and moved, the rows still hold somewhere. One wrong row may pass for a typing mistake.
		if keepsAllSets && update.Corrected > 1 {
			fail("%d right rows were rewritten", update.Corrected)
		}

		// Rows that the changes do not name keep their bytes, and the others their notes.
		changes := map[int]expectfile.Change{}
		wantPoints := pointsOf(old)
		for _, c := range update.Changes {
			if changes[c.Line] = c; c.Before == "" {
				wantPoints++
			}
		}
		decoded, _ := f.encoding.NewDecoder().Bytes(update.Text[len(f.mark):])
		setOfNote := map[string]int{}
		newLines := strings.Split(string(decoded), f.lineEnd)
		for _, row := range after.Expected {
			setOfNote[noteID.FindString(newLines[row.Line-1])] = row.Set
		}
		for _, row := range old {
			note := fmt.Sprintf("note%dx", row.Line)
			switch c, isNamed := changes[row.Line]; {
			case !isNamed && !bytes.Contains(update.Text, f.encode(f.lineEnd+lines[row.Line-1])):
				fail("line %d has changed in silence", row.Line)
			case isNamed && c.After == "":
				wantPoints -= row.Points
			case !bytes.Contains(update.Text, f.encode(f.word+" "+note)):
				fail("line %d has lost its note", row.Line)
			}

			// Sets with items of their own leave no doubt about where their rows belong. Nor do remembered ones without a twin.
			isKnown := remembers && sets.count(sets[row.Set-1]) == 1 && edited.count(sets[row.Set-1]) == 1
			if now := slices.Index(origins, row.Set) + 1; now > 0 && (isKnown || !a.sharesItems) && setOfNote[note] != now {
				fail("line %d is in set %d, want %d", row.Line, setOfNote[note], now)
			}
		}
		if !bytes.HasPrefix(update.Text, append([]byte(f.mark), f.encode(lines[0]+f.lineEnd+lines[1])...)) {
			fail("the header has changed")
		}
		if got := pointsOf(after.Expected); got != wantPoints || update.PointsAfter != got || update.PointsBefore != pointsOf(old) {
			fail("%v points became %v, want %v; it says %v and %v", pointsOf(old), got, wantPoints, update.PointsBefore, update.PointsAfter)
		}

		if again := updated(t, after, update.Text, 0); !bytes.Equal(again.Text, update.Text) {
			fail("a second update changes %+v", again.Changes)
		}
		if len(after.Expected) == 0 {
			continue
		}
		spread := updated(t, after, update.Text, 20)
		if again := updated(t, after, spread.Text, 20); again.PointsBefore != 20 || !bytes.Equal(again.Text, spread.Text) {
			fail("--points 20 gives %v, and then changes %+v", again.PointsBefore, again.Changes)
		}
	}
}
