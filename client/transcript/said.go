package transcript

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/support/brief"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

var (
	word         = regexp.MustCompile(`[\pL\pN_]+`)
	zeroFraction = regexp.MustCompile(`(\d)\.0+\b`)
	// requestID finds the number by which later lines refer to a request.
	requestID = regexp.MustCompile(`(?i)(?:#|τ=|\b(?:id|ts|timestamp|txn?|request|transaction)[ :=]+)(\d+)`)
	// outcomeWord finds lines that say what became of a transfer.
	outcomeWord = regexp.MustCompile(`(?i)abort|commit|reject|refus|fail|success|succeed|insuffic|enough|invalid|error|time[d ]*out|skip|result`)
)

// maxSaid is the number of characters that are kept of a line.
const maxSaid = 160

// said returns the lines about the transfers that a set has once.
func said(parts []Part, set *testset.Set, t *topology.Topology) []record.Said {
	once, _ := saidOfAll(parts, set, t)
	return once
}

// saidOfAll returns the lines that name transfers of a set: sender, receiver and amount one after another. Of several,
// the last one that tells the outcome counts. Equal transfers cannot be told apart, so the first stands for all.
func saidOfAll(parts []Part, set *testset.Set, t *topology.Topology) (once, ofEqual []record.Said) {
	type transfer [3]string
	at, repeated := map[transfer]int{}, map[int]bool{}
	for i, c := range set.Commands {
		if c.Kind != testset.Transfer {
			continue
		}
		key := transfer{t.ItemName(c.From), t.ItemName(c.To), strconv.FormatInt(c.Amount, 10)}
		if first, twice := at[key]; twice {
			repeated[first] = true
		} else {
			at[key] = i
		}
	}
	found, names := map[int]record.Said{}, t.ItemsByName()
	for _, p := range parts {
		if p.Asked || p.File != "" {
			continue // tables may list transfers too
		}
		line := p.Line - 1
		requests := map[string]int{} // transfers by the ids that the program gave them
		for text := range strings.Lines(Plain(p.Text)) {
			line++
			text = strings.ToValidUTF8(strings.Join(strings.Fields(visible(text)), " "), "?")
			words := word.FindAllString(zeroFraction.ReplaceAllString(withoutTimes(text), "$1"), -1)
			words = slices.DeleteFunc(words, func(w string) bool { _, item := names[w]; return !item && !isNumber(w) })
			var named []int
			for k := range max(0, len(words)-2) {
				if i, known := at[transfer(words[k:k+3])]; known {
					named = append(named, i)
				}
			}
			if id := requestID.FindStringSubmatch(text); id != nil {
				i, known := requests[id[1]]
				switch {
				case len(named) == 1 && known && i != named[0]: // each client counts for itself
					requests[id[1]] = -1
				case len(named) == 1:
					requests[id[1]] = named[0]
				case known && i >= 0 && outcomeWord.MatchString(text):
					named = append(named, i)
				}
			}
			for _, i := range named {
				if found[i].Text != "" && outcomeWord.MatchString(found[i].Text) && !outcomeWord.MatchString(text) {
					continue
				}
				found[i] = record.Said{Command: i, Line: line, Text: brief.Text(text, maxSaid)}
			}
		}
	}
	for i := range set.Commands {
		if s, known := found[i]; known && repeated[i] {
			ofEqual = append(ofEqual, s)
		} else if known {
			once = append(once, s)
		}
	}
	return once, ofEqual
}

// Answer returns the first line that a program printed after the command for the next set, or "" if it
// showed its prompt again at once.
func (c *Console) Answer(parts []Part) string {
	for _, p := range parts {
		if p.Asked || p.File != "" {
			continue
		}
		for line := range strings.Lines(withoutEcho(Plain(p.Text), c.Next)) {
			line = strings.TrimSpace(visible(line))
			if line != "" && (c.Prompt == nil || !c.Prompt.MatchString(line+" ")) {
				return strings.ToValidUTF8(line, "?")
			}
		}
	}
	return ""
}
