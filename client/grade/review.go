package grade

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/check"
	"paxbank/client/internal/intake"
)

// Review says why a section has no score although grading was tried: the cause may not be the student's.
type Review struct {
	Cause string `json:"cause"`
	Next  string `json:"next"` // what staff can do
}

const seeGroups = " The class page groups equal failures."

const supplyDescription = "describe its console with `paxbank describe NAME --suite SUITE`"

var (
	notFetched       = Review{"a dependency is missing", "Builds have no network: grade again with --fetch."}
	notFetchable     = Review{"a dependency could not be provided", "See fetch.log. Install it on this machine or add it to the suite's `provide`, and grade again."}
	missingTool      = Review{"a compiler or tool is missing", "Install it, name it in the suite's `tools` if it is in a home directory, and grade again."}
	badArchive       = Review{"its archive cannot be unpacked", "Unpack it into a directory with the submission's name, and grade that."}
	noCommands       = Review{"it is not known how to start it", "Give it one paxbank.yaml, or " + supplyDescription + "."}
	badDescription   = Review{"its console description has errors", "Correct it: " + supplyDescription + "."}
	badManifest      = Review{"its manifest has errors", "Correct its paxbank.yaml and grade it again, or set a score in `overrides`."}
	elsewhere        = Review{"it has a link and no files", "Download the project into a directory with the submission's name, and grade that."}
	unclearRoot      = Review{"it is not clear which folder is the project", "Copy the right one to a directory with the submission's name, and grade that."}
	otherSystem      = Review{"it depends on the student's machine", "Read its report. Then correct a copy and grade that, or set a score in `overrides`."}
	otherShell       = Review{"it needs bash, and sh is not bash here", "Start its script with bash in a copy and grade that, or set a score in `overrides`."}
	oldCompiler      = Review{"the compiler does not fit its source", "Install the version that it was written for, and grade again."}
	unexplainedBuild = Review{"its build failed for an unknown reason", "Read build.log. If this machine lacks something, install it and grade again." + seeGroups}
	misfitBuild      = Review{"the build command does not fit its folders", "Correct it: " + supplyDescription + "."}
	unreadOutput     = Review{"its console could not be read", "Read its report. Then " + supplyDescription + ", or set a score in `overrides`."}
)

// heldError reports that a submission needs a review.
type heldError struct {
	Review
	detail string
}

func (e *heldError) Error() string { return e.Cause + ": " + oneLine(e.detail) }

// The signs below choose the hint for a failed build, which needs a look without them too. For nodes that do
// not start they also withhold the zero. A program that prints one to avoid a zero gets no score either.
var (
	toolSigns = anyOf(
		`executable file not found in`, `(sh|: (line )?\d+|exec): [\w.+-]+: not found`, `\s[\w.+-]+: [Cc]ommand not found`, `(make(\[\d+\])?|env): [^\s/]+: No such file`,
		`bad interpreter`, `[Ee]xec format error`, `error while loading shared libraries`, `GLIBC\S+ not found`,
		`requires go >=`, `go: download(ing)? go1`, `requires cgo`, `UnsupportedClassVersionError`, `JAVA_HOME`, `rustup could not choose`, `ensurepip is not`,
	)
	dependencySigns = anyOf(
		`module lookup disabled|dial tcp: lookup|proxyconnect|reading file://`, `\b(ENOTCACHED|ENOTFOUND|EAI_AGAIN|ENETUNREACH)\b`, `Cannot find (module|package) '[^./]`, `Could not locate the bindings file`,
		`No module named|No matching distribution|externally-managed-environment`, `could not be resolved|Could not resolve|in offline mode|No plugin found for prefix|(Gradle|Maven)WrapperMain`,
		"failed to (get|download) `|no matching package named", `UnknownHostException|failure in name resolution|[Nn]etwork is unreachable`,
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

// lacking returns the review that the output of a failed build or start calls for, or nil.
func lacking(output string, dependency Review) *heldError {
	for line := range strings.Lines(output) {
		switch {
		case shellSigns.MatchString(line):
			return &heldError{otherShell, line}
		case toolSigns.MatchString(line):
			return &heldError{missingTool, line}
		case newerLanguage.MatchString(line):
			return &heldError{oldCompiler, line}
		case dependencySigns.MatchString(line):
			return &heldError{dependency, line}
		case systemSigns.MatchString(line):
			return &heldError{otherSystem, line}
		}
	}
	return nil
}

// otherCase finds a missing file that exists in another case, which macOS and Windows ignore.
func otherCase(output string, files []entry) *heldError {
	exact, folded := map[string]bool{}, map[string]string{}
	for _, e := range files {
		exact[path.Base(e.path)], folded[strings.ToLower(path.Base(e.path))] = true, e.path
	}
	for line := range strings.Lines(output) {
		if !missingFile.MatchString(line) {
			continue
		}
		for _, file := range fileName.FindAllString(line, -1) {
			for name := range strings.SplitSeq(file, "/") {
				if other, found := folded[strings.ToLower(name)]; found && !exact[name] {
					return &heldError{otherSystem, fmt.Sprintf("it asks for %s and has %s, which differ in case", file, other)}
				}
			}
		}
	}
	return nil
}

// diagnose returns the review that the output of a failed build or start calls for, or nil.
func (s *submission) diagnose(output string) *heldError {
	dependency := notFetched
	if s.Fetch {
		dependency = notFetchable
	}
	if names := intake.Alternatives(s.root); len(names) > 0 && s.suiteCommands {
		return &heldError{unclearRoot, "the suite's commands fail beside " + strings.Join(names, ", ")}
	}
	return cmp.Or(lacking(output, dependency), otherCase(output, s.files.entries))
}

// hintForBuild is diagnose for a build. That of a console description may not fit the submission.
func (s *submission) hintForBuild(output string, how commands) *heldError {
	for line := range strings.Lines(output) {
		if how.Console != "" && misfitSigns.MatchString(line) {
			return &heldError{misfitBuild, line}
		}
	}
	return s.diagnose(output)
}

// startOfLog is how much of a process's log is searched for the reason why it did not start.
const startOfLog = 16 << 10

// diagnoseRun looks for something missing if the programs of a run never worked. dir is its run directory.
func (s *submission) diagnoseRun(run *SectionRun, console bool, dir string) *heldError {
	if run.Reference || !console && !run.NodesFailed || slices.ContainsFunc(run.Sets, func(set SetRun) bool { return set.Verdict == check.Pass }) {
		return nil
	}
	logs, _ := os.ReadDir(filepath.Join(dir, "nodes")) // there are none if nothing started
	for _, log := range logs {
		text, _ := os.ReadFile(filepath.Join(dir, "nodes", log.Name())) // at most maxLog
		if held := s.diagnose(string(text[:min(len(text), startOfLog)])); held != nil {
			return held
		}
	}
	held := s.diagnose(run.Note)
	if held == nil && run.NodesFailed && s.deps.Problems != nil {
		return &heldError{notFetchable, s.deps.Problems[0]}
	}
	return held
}

// failedUnfairly recognises a zero that a release before a4a8ead gave for something missing. All other stored zeros stay.
func (r *SectionResult) failedUnfairly() bool {
	return r.Status == Failed && (toolSigns.MatchString(r.Note) || dependencySigns.MatchString(r.Note))
}

// hold leaves all open sections without a score. The next grading tries them again.
func (s *submission) hold(e *heldError) {
	s.grade.Note = e.Error()
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.final() {
			r.hold(e)
		}
	}
}

func (r *SectionResult) hold(e *heldError) {
	r.Status, r.Note, r.Review, r.Runs = Open, e.Error(), &e.Review, nil
}

// holdUnread withdraws the score of a section that ran by a console, if a set could not be judged. From outside,
// a description that does not fit looks like a program that hangs. The runs stay until the description changes.
func (r *SectionResult) holdUnread() {
	if r.Console == "" {
		return
	}
	r.Review, r.Note = nil, ""
	var unread []string
	for _, set := range r.Sets {
		ran := slices.ContainsFunc(r.Runs[set.Run].Sets, func(run SetRun) bool { return run.Set == set.Set })
		if set.Verdict == check.Unknown || set.Verdict == check.Fail && !ran {
			unread = append(unread, fmt.Sprint(set.Set))
		}
	}
	if len(unread) > 0 {
		r.Note = fmt.Sprintf("%s in set %s; %s of %s points are certain", unreadOutput.Cause, strings.Join(unread, ", "), scoreText(r.Score), number(r.Max))
		r.Score, r.Review = nil, &unreadOutput
	}
}

// review returns the first section that waits for staff, or nil.
func (g *Grade) review() *SectionResult {
	for i := range g.Sections {
		if g.Sections[i].Review != nil && g.Override == nil {
			return &g.Sections[i]
		}
	}
	return nil
}

// nextSteps says once for each cause what staff can do.
func (c *Class) nextSteps() []string {
	counts := map[Review]int{}
	for _, g := range c.shown() {
		if r := g.review(); r != nil {
			counts[*r.Review]++
		}
	}
	var steps []string
	for review, n := range counts {
		steps = append(steps, fmt.Sprintf("%d without a score, because %s.\n%s", n, review.Cause, strings.Join(wrapped(review.Next, columns), "\n")))
	}
	slices.Sort(steps)
	return steps
}
