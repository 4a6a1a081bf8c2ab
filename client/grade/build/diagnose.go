package build

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
)

// The signs below choose the hint for a failed build, which needs a look without them too. For nodes that do
// not start they also withhold the zero. A program that prints one to avoid a zero gets no score either.
var (
	toolSigns = anyOf(
		`executable file not found in`, `(sh|: (line )?\d+|exec): [\w.+-]+: not found`, `\s[\w.+-]+: [Cc]ommand not found`, `(make(\[\d+\])?|env): [^\s/]+: No such file`,
		`bad interpreter`, `[Ee]xec format error`, `error while loading shared libraries`, `GLIBC\S+ not found`,
		`requires go >=`, `go: download(ing)? go1`, `requires cgo`, `UnsupportedClassVersionError`, `JAVA_HOME`, `rustup could not choose`, `ensurepip is not`,
	)
	// compilerSigns are what a build system says that looks for a compiler itself. The name may be on a later line.
	compilerSigns = anyOf(
		`(?i)(could not|cannot|unable to|failed to) find (\S+ )?(compiler|tool\b|build program)[^\n:]*(:\s+\S+)?`,
		`(?i)\bno (acceptable \S+ |\S+_)?compiler (could be found|found|is provided)|unknown compiler.*`,
		`(?i)(compiler|linker):?\s+\S+\s+(not found|is not a full path)`,
		`make(\[\d+\])?: /(usr|bin)/\S+: No such file`,
		`(Cannot find a Java installation|No matching toolchains found).*?languageVersion=\d+`,
	)
	// moduleSigns are about a module that an interpreter lacks. They do not say why. Without namespaces, a package of
	// this machine can be found and not read.
	moduleSigns = anyOf(
		`No module named`, `Cannot find (module|package) '[^./]`, `(?i)permission denied.* '/\S+/((site|dist)-packages|lib/node_modules)/`,
	)
	// dependencySigns are about a package that could not be installed, and a download that went past the download proxy.
	dependencySigns = anyOf(
		`externally-managed-environment`, `Could not locate the bindings file`,
		`module lookup disabled|dial tcp: lookup|reading file://`, `\b(ENOTFOUND|EAI_AGAIN|ENETUNREACH)\b`,
		`UnknownHostException|failure in name resolution|Could not resolve host|[Nn]etwork is unreachable`,
	)
	// managerSigns are what package managers say about a download. They count where there is no proxy to ask.
	managerSigns = anyOf(
		`proxyconnect|\bENOTCACHED\b|No matching distribution`, `(Gradle|Maven)WrapperMain`,
		`could not be resolved|Could not resolve|in offline mode|No plugin found for prefix`, "failed to (get|download) `|no matching package named",
	)
	// shellSigns are what sh says about the features of bash. On macOS sh is bash.
	shellSigns = anyOf(`Illegal option -o pipefail`, `Bad substitution`, `: (\[\[|source|pushd|declare|shopt|function): (not found|No such file)`, `Syntax error: ("\("|redirection) unexpected`)
	// systemSigns are about programs and paths of another system, and writing beside the code.
	systemSigns = anyOf(
		`^/(opt|usr|bin|Users|home|Library|snap)/\S+ cannot be started`, `cannot be started: ((exec: "[^"]*"|sandbox: fork/exec .*): permission denied|no such file)`, `/(opt/homebrew|Users)/\S+: (not found|No such file)`,
		`[Rr]ead-only file system|\bEROFS\b`, `not a git repository`,
	)
	// newerLanguage is what a compiler says that is older than the student's, or reads another encoding. It
	// reports that at a line of the student's files.
	newerLanguage = anyOf(`preview feature|not supported in -source|release version \d+ not supported|invalid (target|source) release|unmappable character`, `\bE0658\b|requires rustc`, `only available with .-std=`)
	// misfitSigns are what a build prints whose command was written for other folders.
	misfitSigns = anyOf(`directory not found|no Go files|go\.mod file not found|cannot find main module`, `No rule to make target '[^']*'\. |No targets specified`, `can't cd to`, `no POM in this directory`)
	missingFile = regexp.MustCompile(`(?i)no such file|not in std|cannot find|not found|does not exist|can't open`)
	fileName    = regexp.MustCompile(`[\w-]*[./][\w./-]*\w`)
)

func anyOf(patterns ...string) *regexp.Regexp { return regexp.MustCompile(strings.Join(patterns, "|")) }

// lacking returns the reason that the output of a failed build or start calls for, or nil. module is that for a
// missing module, and dependency that for a failed download.
func lacking(output string, module, dependency score.Reason) *score.HeldError {
	for line := range strings.Lines(output) {
		switch {
		case shellSigns.MatchString(line):
			return &score.HeldError{Reason: score.OtherShell, Detail: line}
		case toolSigns.MatchString(line):
			return &score.HeldError{Reason: score.MissingTool, Detail: line}
		case newerLanguage.MatchString(line):
			return &score.HeldError{Reason: score.OldCompiler, Detail: line}
		case moduleSigns.MatchString(line):
			return &score.HeldError{Reason: module, Detail: line}
		case dependencySigns.MatchString(line):
			return &score.HeldError{Reason: dependency, Detail: line}
		case systemSigns.MatchString(line):
			return &score.HeldError{Reason: score.OtherSystem, Detail: line}
		}
	}
	return nil
}

// otherCase finds a missing file that exists in another case, which macOS and Windows ignore.
func otherCase(output string, files []intake.Entry) *score.HeldError {
	exact, folded := map[string]bool{}, map[string]string{}
	for _, e := range files {
		exact[path.Base(e.Path)], folded[strings.ToLower(path.Base(e.Path))] = true, e.Path
	}
	for line := range strings.Lines(output) {
		if !missingFile.MatchString(line) {
			continue
		}
		for _, file := range fileName.FindAllString(line, -1) {
			for name := range strings.SplitSeq(file, "/") {
				if other, found := folded[strings.ToLower(name)]; found && !exact[name] {
					return &score.HeldError{Reason: score.OtherSystem, Detail: fmt.Sprintf("it asks for %s and has %s, which differ in case", file, other)}
				}
			}
		}
	}
	return nil
}

// diagnose returns the reason that the output of a failed build or start calls for, or nil.
func (c *Copy) diagnose(output string) *score.HeldError {
	if names := intake.Alternatives(c.Root); len(names) > 0 && c.bySuite() {
		return &score.HeldError{Reason: score.UnclearRoot, Detail: "the suite's commands fail beside " + strings.Join(names, ", ")}
	}
	if sign := compilerSigns.FindString(output); sign != "" {
		return &score.HeldError{Reason: score.MissingTool, Detail: strings.Join(strings.Fields(sign), " ")}
	}
	return cmp.Or(lacking(output, c.moduleReason(), dependencyReason(c.Fetch)), otherCase(output, c.Files.Entries))
}

// moduleReason blames a missing module on a download only if one has failed.
func (c *Copy) moduleReason() score.Reason {
	if deps.Lacked(c.misses) == nil && !c.lacksDeclared() {
		return score.AbsentModule
	}
	return dependencyReason(c.Fetch)
}

// hintForBuild is diagnose for a build. That of a console description may not fit the submission.
func (c *Copy) hintForBuild(output string) *score.HeldError {
	if held := c.unparsed(c.Commands.Build); held != nil {
		return held
	}
	for line := range strings.Lines(output) {
		if c.Commands.Console != "" && misfitSigns.MatchString(line) {
			return &score.HeldError{Reason: score.MisfitBuild, Detail: line}
		}
	}
	return cmp.Or(c.diagnose(output), c.deniedCall(output))
}

// deniedCall returns the reason for a program that has failed at a system call that its sandbox denies, or nil.
func (c *Copy) deniedCall(output string) *score.HeldError {
	name := sandbox.DeniedCallIn(output)
	if name == "" || c.Policy().Mode == sandbox.None {
		return nil
	}
	return &score.HeldError{Reason: score.DeniedCall, Detail: name}
}

// startOfLog is how much of a process's log is searched for the reason why it did not start.
const startOfLog = 16 << 10

// DiagnoseRun returns what programs that have never worked in a run have lacked, by their output. dir is its run
// directory. If they have lacked nothing, syntaxError may be one that the submission alone is to blame for.
func (c *Copy) DiagnoseRun(run *score.SectionRun, console bool, dir string) (disruptions []score.Disruption, syntaxError string) {
	has := func(v result.Verdict) bool {
		return slices.ContainsFunc(run.Sets, func(set score.SetRun) bool { return set.Verdict == v })
	}
	worked := has(result.Pass) || !console && !run.NodesFailed
	if worked || run.Reference || !has(result.Fail) && !run.TimedOut() {
		return nil, ""
	}
	outputs := append(logsOf(dir), run.Note)
	var held *score.HeldError
	for _, output := range outputs {
		reason, refused := c.diagnoseStart(c.plain(output[:min(len(output), startOfLog)]))
		held, syntaxError = cmp.Or(held, reason), cmp.Or(syntaxError, refused)
	}
	if neverStarted := run.NodesFailed || !has(result.Fail); neverStarted {
		held = cmp.Or(c.unparsed(c.Commands.Node), held, c.deniedCall(strings.Join(outputs, "\n")))
	}
	if held == nil {
		return nil, syntaxError
	}
	return []score.Disruption{score.NewDisruption(score.Obstacle, held.Reason, held.Detail)}, ""
}

// logsOf returns the beginning and the end of what each program of a run has printed.
func logsOf(dir string) (outputs []string) {
	for _, text := range wholeLogsOf(dir) {
		if len(text) > 2*startOfLog {
			text = slices.Concat(text[:startOfLog], text[len(text)-startOfLog:])
		}
		outputs = append(outputs, string(text))
	}
	return outputs
}

func wholeLogsOf(dir string) (outputs [][]byte) {
	logs, _ := os.ReadDir(filepath.Join(dir, "nodes")) // there are none if nothing started
	for _, log := range logs {
		text, _ := os.ReadFile(filepath.Join(dir, "nodes", log.Name())) // at most maxLog
		outputs = append(outputs, text)
	}
	return outputs
}

// diagnoseStart returns the reason that the output of a program calls for that has not started. If there is none, it
// may return a syntax error that gives 0.
func (c *Copy) diagnoseStart(output string) (held *score.HeldError, syntaxError string) {
	if held := c.diagnose(output); held != nil {
		return held, ""
	}
	for line := range strings.Lines(output) {
		if managerSigns.MatchString(line) {
			return &score.HeldError{Reason: dependencyReason(c.Fetch), Detail: line}, ""
		}
	}
	e := firstError(output, c.ownFiles())
	if e == nil || !e.isSyntax() {
		return nil, ""
	}

	compiler, settled := c.compilerOf(e)
	refusal := cmp.Or(compiler, "its interpreter") + " refuses " + e.String()
	switch zeroBySuite := c.Suite.FailedBuilds == suite.FailedBuildsZero; {
	case !zeroBySuite && !(settled && e.isOwn):
		return &score.HeldError{Reason: score.CompileError, Detail: refusal}, ""
	case e.isOwn && !e.format.shell: // a shell also refuses a program in another language, which a description gave it
		return nil, refusal
	}
	return nil, ""
}

// FailedUnfairly recognises a zero that a release before 0.3.0 gave for something missing. All other stored zeros stay.
func FailedUnfairly(r *score.SectionResult) bool {
	signs := []*regexp.Regexp{toolSigns, moduleSigns, dependencySigns, managerSigns}
	return r.Status == score.Failed && r.Fingerprint == nil && slices.ContainsFunc(signs, func(sign *regexp.Regexp) bool { return sign.MatchString(r.Note) })
}
