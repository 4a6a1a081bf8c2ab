package recipe

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

var (
	buildCommand = regexp.MustCompile(`^(?:make(?: -j ?\d*)?(?: all| build)?$|cmake |javac |g\+\+ |mkdir |chmod |` +
		`go (?:build|mod|get)|cargo build|npm (?:install|ci|run build)|(?:\S+ -m )?(?:pip3? install|venv|\S*protoc) |` +
		`\S*(?:mvn|gradle)w? .*\b(?:package|install|compile|build|assemble|installDist|\w*[jJ]ar)\b)`)
	// chore is a command that starts no bank.
	chore = regexp.MustCompile(`(?i)\b(?:clean|stop|kill|test|install|version|proto\w*|setup)(?:$|[ _.])`)

	// killsByName would end other people's processes, where no sandbox hides them.
	killsByName  = regexp.MustCompile(`\b(?:pkill|killall|taskkill|fuser|lsof|pgrep|ps (?:aux|-e))`)
	opensWindows = regexp.MustCompile(`osascript|gnome-terminal|xterm|tmux|wt\.exe`)
	scriptFile   = regexp.MustCompile(`(?i)\.sh$|(?:^|/)(?:makefile|package\.json)$`)
	// runnerOf has the commands that run a file without naming it.
	runnerOf = map[string]string{"makefile": "make ", "package.json": "npm "}
)

// asWritten returns the toolchains whose programs are the commands of the README, in their order. They serve for what
// no entry point explains: a script that starts everything, a jar, another language. The first has the README's
// build. A person would go on if that fails, so the second has the build of another toolchain.
func (p *Project) asWritten(otherBuild string) []toolchain {
	var builds, starts []string
	for _, t := range p.readmeCommands() {
		switch command, complete := p.withPlaceholders(t.command); {
		case p.isUnfit(t.line() + " "):
		case buildCommand.MatchString(t.command):
			builds = append(builds, t.asStep())
		case complete && !chore.MatchString(command) && !otherMode.MatchString(command):
			starts = append(starts, t.before+command)
		}
	}

	var programs []*program
	for _, line := range forEachNode(starts) {
		programs = append(programs, verbatim(line, ".", line))
	}
	return []toolchain{
		{root: ".", build: cmp.Or(inTurn(builds), otherBuild), programs: programs},
		{root: ".", build: otherBuild, programs: programs},
	}
}

// readmeCommands returns the commands of the first file of instructions that has any.
func (p *Project) readmeCommands() []typed {
	for _, name := range p.instructionFiles() {
		if all := p.commandsIn(name, p.text[name], launcher.MatchString); all != nil {
			return all
		}
	}
	return nil
}

// isUnfit reports whether a command may lead to a script that paxbank must not run by itself.
func (p *Project) isUnfit(command string) bool {
	reached, scripts := command, p.matching(scriptFile)
	for {
		at := slices.IndexFunc(scripts, func(file string) bool {
			name := path.Base(file)
			if runner, has := runnerOf[strings.ToLower(name)]; has {
				name = runner
			}
			return strings.Contains(reached, name)
		})
		if at < 0 {
			return killsByName.MatchString(reached) || opensWindows.MatchString(reached)
		}
		reached += "\n" + p.code(scripts[at])
		scripts = slices.Delete(scripts, at, at+1)
	}
}

// verbatim returns a program of which only the command is known.
func verbatim(name, dir, command string) *program {
	return &program{name: name, onlyIn: dir, command: func(string) string { return command }, documented: true}
}
