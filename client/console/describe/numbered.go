package describe

import (
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

// numbered returns the commands of the project's instructions. In an answer, its number stands for each.
func (p *Project) numbered() []string {
	return p.Source.Commands(func(program string) bool {
		_, err := exec.LookPath(program)
		return err == nil
	})
}

// showProject shows what helps a person to find the commands.
func (s *Recorder) showProject() {
	if files := s.filesWith(""); len(files) > 0 {
		s.list(s.Out, files)
	}
	if commands := s.numbered(); commands != nil {
		s.say(s.Out, "Its files mention these commands. Type a command's number to use it.")
		for i, line := range commands {
			fmt.Fprintf(s.Out, "%3d  %s\n", i+1, escape.Text(line))
		}
	}
}

var (
	// commandNumber is a number in the place of a command: at the beginning, or after && or a semicolon.
	commandNumber = regexp.MustCompile(`(?:^|&&|;)\s*(\d+)`)
	givenTestSet  = regexp.MustCompile(`[\w./-]+\.csv|\{testset\}`)
)

// withNumbered replaces the numbers of commands in an answer. `1 {testset}` replaces the file that command 1 names.
func withNumbered(line string, commands []string) string {
	for _, at := range slices.Backward(commandNumber.FindAllStringSubmatchIndex(line, -1)) {
		before, after := line[:at[2]], line[at[3]:]
		number, _ := strconv.Atoi(line[at[2]:at[3]])
		if number < 1 || number > len(commands) || after != "" && !strings.ContainsAny(after[:1], " &;") {
			continue
		}
		command := commands[number-1]
		if strings.TrimSpace(after) == transcript.TestSetPlace && givenTestSet.MatchString(command) {
			command, after = givenTestSet.ReplaceAllLiteralString(command, transcript.TestSetPlace), ""
		}
		line = before + command + after
	}
	return line
}
