package transcript

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// maxPrompts is the number of lines in a saved output that are tried as prompts.
const maxPrompts = 12

// nextStart begins the note in the log of a run where paxbank has started the program again. A recording is one
// start: nothing was typed at the prompt before the note, and a set that follows may be a repetition.
const nextStart = "\n[paxbank: "

// LearnText learns from a saved output, such as one of script(1). What was typed is found by lines
// that begin alike.
func LearnText(text string, run *Run) *Proposal { return Learn(SavedSession(text, run), run) }

// SavedSession returns the reading of a saved output that explains most of its balances.
func SavedSession(text string, run *Run) *Recording {
	text, _, _ = strings.Cut(decoded(text), nextStart)
	count := map[string]int{}
	names := (&Console{}).names(run.On[0])
	lines := slices.Collect(strings.Lines(Plain(text)))
	for i := range lines {
		lines[i] = visible(lines[i])
		if m := asked.FindStringSubmatch(lines[i]); m != nil {
			word := strings.Trim(m[1], " :=>?$#")
			_, node := names.node(word)
			if _, item := names.item(word); !node && !item {
				count[question(strings.TrimRight(m[1], " ")+" ")]++
			}
		}
	}
	prompts := slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b)) })
	var best *Proposal
	session := &Recording{After: text}
	for _, prompt := range prompts[:min(len(prompts), maxPrompts)] {
		if count[prompt] < 2 {
			break
		}
		r, follows := &Recording{}, false
		var before strings.Builder
		upToPrompt := regexp.MustCompile("^.*?" + prompt)
		for _, line := range lines {
			shown := upToPrompt.FindString(line + " ")
			typed, isPrompt := strings.TrimPrefix(line+" ", shown), shown != ""
			m := asked.FindStringSubmatch(line)
			asksItem := false
			if m != nil && follows && !isPrompt && !newPatternFinder(names).namesNode(m[1]) { // Account id: 21
				item, ok := names.item(m[2])
				asksItem = ok && run.names(item)
			}
			switch follows = isPrompt; {
			case isPrompt:
				r.Typed = append(r.Typed, Typed{before.String() + shown, strings.TrimSpace(typed)})
				before.Reset()
			case asksItem:
				r.Typed = append(r.Typed, Typed{before.String() + m[1], m[2]})
				before.Reset()
			default:
				before.WriteString(line + "\n")
			}
		}
		r.After = before.String()
		if p := Learn(r, run); best == nil || p.compare(best) < 0 {
			best, session = p, r
		}
	}
	return session
}

// asked matches a line with a question and its answer.
var asked = regexp.MustCompile(`^(.*?[:>?$#)\]](?: |$))\s*([\pL\pN_.-]*(?: [\pL\pN_.-]+|\(\w*\))?)$`)
