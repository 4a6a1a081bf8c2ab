package recipe

import (
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
)

const (
	maxInstructionFiles = 30
	// maxListed commands fit on a screen together with the questions.
	maxListed = 14
	// maxCommand is the length beyond which a line is taken for prose.
	maxCommand = 200
)

var (
	// instructionFile may say how a project is run: prose, or a shell script.
	instructionFile = regexp.MustCompile(
		`(?i)(?:^|/)(?:readme[^/]*|[^/.]*(?:run|how|usage|command)[^/.]*)$|\.(?:md|txt|rst|sh)$`)
	// wrapperFile has commands with something around them, as in `start cmd /k "java -jar node.jar n1"`.
	wrapperFile = regexp.MustCompile(`(?i)\.(?:bat|sh)$|(?:^|/)(?:makefile|package\.json)$`)
	wrapped     = regexp.MustCompile(`(?m)"([^"\n]+)"|^\t@?(.+)`)

	codeSpan = regexp.MustCompile("`([^`]+)`")
	// decoration is a shell's prompt or a bullet before a command, or a comment or an & after it.
	decoration  = regexp.MustCompile(`^(?:[$>%]|\d+\.|[-*]) +|\s+#\s.*$|\s*&$`)
	redirection = regexp.MustCompile(` (?:[\d&]?>>? ?[^\s<>]+|< [^\s<>]+)(?: .*)?$| \|.*`)
	variables   = regexp.MustCompile(`^(?:\w+=[^\s(]* +)+`)
	// prose is what a wrapped line of a text has and a command lacks: the end of a sentence, or six plain words first.
	prose = regexp.MustCompile(`[\w)]\. [A-Z]|^(?:[a-z]+[,;]? ){5}[a-z]`)

	// someTestSet is how a README writes "your CSV file".
	someTestSet = regexp.MustCompile(`(?i)"?(?:<[^<>]*(?:csv|(?:input|test|transaction)[^<>]*file)[^<>]*>(?:\.csv)?` +
		`|\[[^][]*csv[^][]*\]|[\w./]*(?:path.to|your)[\w./-]*\.csv)"?`)
	// someNode stands for the number of a node, also in the loop of a script.
	someNode = regexp.MustCompile(`(?i)<(?:server|node|replica)[ _-]?(?:id|num|number|no)>|\$i\b|\$\{i\}`)
	number   = regexp.MustCompile(`\d+`)

	// launcher builds or starts a project on some machine.
	launcher = regexp.MustCompile(
		`^(?:python[\d.]*|go|javac?|mvn|gradle|cargo|node|np[mx]|c?make|g\+\+|mkdir|chmod|pip3?|protoc|(?:ba)?sh)$`)
)

// Commands returns the command lines of the instructions, for a person to choose from. Those that differ only in
// numbers are one. installed reports whether this machine has a program.
func (p *Project) Commands(installed func(program string) bool) (all []string) {
	var shapes []string
	for _, name := range p.instructionFiles() {
		for _, t := range p.commandsIn(name, p.text[name], installed) {
			if shape := shapeOf(t.line()); !slices.Contains(shapes, shape) {
				all, shapes = append(all, t.line()), append(shapes, shape)
			}
		}
	}
	return first(maxListed, all)
}

func shapeOf(line string) string { return number.ReplaceAllString(line, "#") }

func isReadme(name string) bool { return strings.Contains(strings.ToLower(path.Base(name)), "readme") }

// instructionFiles returns the READMEs first.
func (p *Project) instructionFiles() []string {
	return bestFirst(first(maxInstructionFiles, p.matching(instructionFile)), func(name string) int { return points(1, isReadme(name)) })
}

// instructions returns the commands without their redirections. They need not be in the order in which they run.
func (p *Project) instructions() (all []string) {
	add := func(file, text string) {
		for _, t := range p.commandsIn(file, text, launcher.MatchString) {
			all = append(all, redirection.ReplaceAllString(t.command, ""))
		}
	}
	for _, name := range p.instructionFiles() {
		add(name, p.text[name])
	}
	for _, name := range first(maxInstructionFiles, p.matching(wrapperFile)) {
		for _, m := range wrapped.FindAllStringSubmatch(p.text[name], -1) {
			add(name, m[1]+m[2])
		}
	}
	return distinct(all)
}

// commandsIn returns the commands in a text of a file in their order, with placeholders for the test set and the node.
func (p *Project) commandsIn(file, text string, installed func(string) bool) (all []typed) {
	sh := p.shellIn(path.Dir(file))
	for _, line := range codeOf(strings.ReplaceAll(text, "\\\n", " ")) {
		line = strings.Join(strings.Fields(decoration.ReplaceAllString(line, "")), " ")
		line = someTestSet.ReplaceAllLiteralString(line, transcript.TestSetPlace)
		line = someNode.ReplaceAllLiteralString(line, transcript.NumberPlace)
		for command := range strings.SplitSeq(line, " && ") {
			if t := sh.take(command); isCommand(t.command, installed) {
				all = append(all, t)
			}
		}
	}
	return all
}

// codeOf returns the spans of code of a text, and its lines without any: plain READMEs do not mark their commands.
func codeOf(text string) (all []string) {
	for line := range strings.Lines(text) {
		spans := captures(codeSpan, line)
		if spans == nil {
			spans = []string{strings.TrimSpace(line)}
		}
		all = append(all, spans...)
	}
	return all
}

// isCommand reports whether a line starts a program of the project, or one that is installed.
func isCommand(line string, installed func(string) bool) bool {
	program, arguments, _ := strings.Cut(variables.ReplaceAllString(line, ""), " ")
	hasFullStop := strings.HasSuffix(line, ".") && !strings.HasSuffix(line, " .") && !strings.HasSuffix(line, "..")
	isSentence := strings.HasSuffix(line, ":") || hasFullStop || prose.MatchString(line)
	startsNothing := slices.Contains(strings.Fields("cd echo printf sleep kill pkill killall git ["), program)
	if len(line) > maxCommand || isSentence || startsNothing {
		return false
	}
	if strings.HasPrefix(program, "./") || program == "python" && arguments != "" {
		return true
	}
	return !strings.Contains(program, "/") && (arguments != "" || program == "make") && installed(program)
}
