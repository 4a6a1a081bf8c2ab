package operator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
)

// Rehearse checks a description against a recording, without the program. Given what the client has printed, it must
// type what the person typed, and go on where they went on. The result says where it would not.
func Rehearse(c *transcript.Console, r *transcript.Recording) (differences []string) {
	differ := func(format string, args ...any) {
		if text := fmt.Sprintf(format, args...); !slices.Contains(differences, text) {
			differences = append(differences, text)
		}
	}
	lines, printed := clientTurns(c, r)
	next := toClient(c, nextLines(c, false))
	commands := []transcript.Command{next, toClient(c, c.Load)}
	for _, command := range slices.Concat(c.Ask, slices.Collect(maps.Values(c.Type))) {
		commands = append(commands, toClient(c, command))
	}

	ranSet := next == nil || c.RunsFirst
	for i := 0; i < len(lines); {
		// The person's next lines are an answer, a command of the description, or neither (length 0).
		length := longestMatch(lines[i:], commands)
		if shown, atEnd := cueIn(c, c.Prompt, printed[i]); shown.answer != nil && atEnd {
			length = 1
			if !fills(lines[i], shown.answer.Type) {
				differ("at %q it would type %q, and you typed %q", lastLine(printed[i]), shown.answer.Type, lines[i])
			}
		} else if length > 0 && length == longestMatch(lines[i:], []transcript.Command{next}) {
			ranSet = true
		}

		end := i + length
		wentOn := length > 0 && end < len(lines) && longestMatch(lines[end:], []transcript.Command{c.OnTimeout}) == 0
		if wentOn && !goesOnAt(c, printed[end]) {
			differ("after %q it would wait for its prompt, and you went on at %q", lines[end-1], lastLine(printed[end]))
		}
		i += max(length, 1)
	}

	if !ranSet {
		differ("to run a set it would type %q, and you never typed that", strings.Join(next, ", "))
	}
	return differences
}

// goesOnAt reports whether a wait ends at a text. A blank one says nothing, since the person has typed ahead.
func goesOnAt(c *transcript.Console, text string) bool {
	shown, _ := cueIn(c, c.Prompt, text)
	return c.Prompt == nil || !shown.none() || endsWithPrompt(c.Prompt, text) || strings.TrimSpace(text) == ""
}

// clientTurns returns the lines that were typed to the client, and what that had printed before each.
func clientTurns(c *transcript.Console, r *transcript.Recording) (lines, printed []string) {
	text := ""
	for _, typed := range r.Typed {
		text += typed.Before
		if process, line := c.Target(typed.Line); process == "" || process == "client" {
			lines, printed = append(lines, line), append(printed, text[max(0, len(text)-recentText):])
			text = ""
		}
	}
	return lines, printed
}

// toClient returns the lines of a command that go to the client.
func toClient(c *transcript.Console, command transcript.Command) (lines transcript.Command) {
	at := "client"
	for _, line := range command {
		process, line := c.Target(line)
		if at = cmp.Or(process, at); at == "client" {
			lines = append(lines, line)
		}
	}
	return lines
}

// longestMatch returns how many of the first lines are one of the commands, or 0.
func longestMatch(lines []string, commands []transcript.Command) (length int) {
	for _, command := range commands {
		if len(command) <= len(lines) && slices.EqualFunc(lines[:len(command)], command, fills) {
			length = max(length, len(command))
		}
	}
	return length
}

// withoutCommands returns the lines that are none of the commands.
func withoutCommands(lines []string, commands []transcript.Command) (others []string) {
	for len(lines) > 0 {
		length := longestMatch(lines, commands)
		if length == 0 {
			others, length = append(others, lines[0]), 1
		}
		lines = lines[length:]
	}
	return others
}

// quotedPlaceholder matches {item} or {number+1} after regexp.QuoteMeta.
var quotedPlaceholder = regexp.MustCompile(`\\\{[a-z_]+(?:\\?[+-]\d+)?\\\}`)

// fills reports whether a line is that of a description with some values for its placeholders, as "show 7" is for
// "show {item}". A named key such as {down} is no placeholder.
func fills(line, described string) bool {
	pattern := quotedPlaceholder.ReplaceAllStringFunc(regexp.QuoteMeta(described), func(place string) string {
		if key, _ := cutKey(strings.ReplaceAll(place, `\`, ""), false); key != "" {
			return place
		}
		return `\S+`
	})
	matches, _ := regexp.MatchString("^"+pattern+"$", line) // a line that is no UTF-8 matches nothing
	return matches
}
