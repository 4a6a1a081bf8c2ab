package mergedlog

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"paxbank/client/support/lists"
)

// Bounds of an excerpt.
const (
	maxShown  = 80  // lines that are not folded
	maxListed = 300 // with the folded ones
	// maxAlike is how many lines of a node are shown that differ only in their numbers, as heartbeats do.
	maxAlike = 3
	// maxFaults is how many faults are shown wherever they are. One long before a request may still be its cause.
	maxFaults = 10
	// relatedReach is how many times further away than a general line a related one is still shown.
	relatedReach = 8
	// leadIn is how long before the first blamed request the excerpt begins.
	leadIn = time.Second
)

// Quoted is a line of an excerpt.
type Quoted struct {
	Line
	Blamed bool // it names a blamed request
	Folded bool // it is shown only on request
}

// Excerpt returns the log of a set around the requests on the blamed lines of the test set. bystanders are the nodes that
// have no part in them.
func Excerpt(lines []Line, blamed []int, bystanders []string) (list []Quoted) {
	subject := subjectOf(lines, blamed)
	all := make([]*candidate, len(lines))
	for i, l := range lines {
		all[i] = &candidate{Line: l, relevance: unrelated}
		if l.At >= subject.begins && !slices.Contains(bystanders, l.Node) {
			all[i].relevance = subject.relevanceOf(l)
		}
	}
	choose(all)
	showFaults(all, subject)
	for _, c := range all {
		if c.listed {
			list = append(list, Quoted{Line: c.Line, Blamed: c.relevance == ofBlamed, Folded: !c.shown})
		}
	}
	return list
}

type candidate struct {
	Line
	relevance     relevance
	distance      time.Duration // from the nearest line that matters most
	shown, listed bool
}

// choose shows the lines of the blamed requests, and then the others that are nearest to them.
func choose(all []*candidate) {
	moments := timesOf(all, ofBlamed)
	if moments == nil {
		moments = timesOf(all, related)
	}
	for _, c := range all {
		c.distance = distance(c.At, moments)
		if c.relevance == related {
			c.distance /= relatedReach
		}
	}
	nearest := slices.SortedStableFunc(slices.Values(all), func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(min(a.relevance, related), min(b.relevance, related)), cmp.Compare(a.distance, b.distance))
	})
	shown, alike := 0, map[string]int{}
	for i, c := range nearest {
		if c.relevance != unrelated && shown < maxShown {
			shape := c.shape()
			alike[shape]++
			c.shown = alike[shape] <= maxAlike
		}
		if c.shown {
			shown++
		}
		c.listed = c.shown || i < maxListed-maxShown
	}
}

// showFaults adds the faults that are nearest to the blamed requests, whatever the nodes have printed around them.
func showFaults(all []*candidate, subject *subject) {
	faults := lists.Filtered(all, func(c *candidate) bool { return isFault(c.Line) && subject.relevanceOfMark(c.Line) != unrelated })
	slices.SortStableFunc(faults, func(a, b *candidate) int { return cmp.Compare(a.distance, b.distance) })
	for _, c := range lists.First(faults, maxFaults) {
		c.shown, c.listed = true, true
	}
}

// shape is the same for lines that repeat each other. Marks never do.
func (c *candidate) shape() string {
	if c.Node == "" {
		return c.String()
	}
	return c.Node + " " + strconv.Itoa(int(c.relevance)) + number.ReplaceAllString(c.Text, "")
}

// timesOf returns the times of the first and the last lines with a relevance.
func timesOf(all []*candidate, r relevance) (times []time.Duration) {
	for _, c := range all {
		if c.relevance == r {
			times = append(times, c.At)
		}
	}
	if len(times) > 2*maxMoments {
		times = slices.Delete(times, maxMoments, len(times)-maxMoments)
	}
	return times
}
