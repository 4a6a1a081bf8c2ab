package recipe

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	buildCommand = regexp.MustCompile(`^(?:cd \S+ && )?(?:make(?: -j ?\d*)?(?: all| build)?$|cmake |javac |g\+\+ |` +
		`go build|cargo build|npm (?:install|ci|run build)|mkdir |` +
		`\S*(?:mvn|gradle)w? .*\b(?:package|install|compile|build|assemble|installDist|\w*[jJ]ar)\b)`)
	// chore is a command that starts no bank.
	chore = regexp.MustCompile(`(?i)\b(?:clean|stop|kill|test|install|mod|get|venv|version|proto\w*|setup)(?:$|[ _.])`)

	// killsByName would end other people's processes, where no sandbox hides them.
	killsByName  = regexp.MustCompile(`\b(?:pkill|killall|taskkill|fuser|lsof|pgrep|ps (?:aux|-e))`)
	opensWindows = regexp.MustCompile(`osascript|gnome-terminal|xterm|tmux|wt\.exe`)
	scriptFile   = regexp.MustCompile(`(?i)\.sh$|(?:^|/)(?:makefile|package\.json)$`)
	// runnerOf has the commands that run a file without naming it.
	runnerOf = map[string]string{"makefile": "make ", "package.json": "npm "}
)

// asWritten returns the toolchain whose programs are the commands of the README, unchanged. It serves for what
// no entry point explains: a script that starts everything, a jar, another language. Unless the README has a
// build, it is that of another toolchain.
func (p *Project) asWritten(otherBuild string) toolchain {
	var builds, starts []string
	dir := "."
	for _, readme := range first(1, p.instructionFiles()) {
		dir = path.Dir(readme)
		for _, command := range commandsIn(p.text[readme], launcher.MatchString) {
			switch {
			case p.isUnfit(command + " "):
			case buildCommand.MatchString(command):
				builds = append(builds, inSubshell(command))
			case !chore.MatchString(command) && !otherMode.MatchString(command):
				starts = append(starts, command)
			}
		}
	}

	t := toolchain{root: ".", build: cmp.Or(inDir(dir, inTurn(builds)), otherBuild)}
	for _, command := range forEachNode(starts) {
		if command, complete := p.withPlaceholders(command); complete {
			t.programs = append(t.programs, verbatim(command, dir, command))
		}
	}
	return t
}

// inSubshell keeps a step of a build from changing the folder of the next.
func inSubshell(command string) string {
	if strings.HasPrefix(command, "cd ") {
		return "( " + command + " )"
	}
	return command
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
