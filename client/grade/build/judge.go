package build

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/toolchain"
)

// facts are all that decides about a failed build. docs/reference/dependencies.md has the rule.
type facts struct {
	exceeded, silent bool
	outOfTime        bool
	overLimit        bool // it was killed at a limit of the sandbox, which no suite can name
	misses           []downloadproxy.Miss
	problems         []string         // of the steps before the build
	hint             *score.HeldError // what the output says about this machine, or nil
	saysNotFound     bool             // a package manager has said that it lacks something
	first            *compileError    // or nil
	settled          bool             // the version of first's language
	zeroBySuite      bool
	otherVersion     string // how this machine differs from the suite's versions or the shell's, or ""
	fetch            bool
}

// isOwnSyntaxError reports whether the student's own compiler has refused the same line.
func (f facts) isOwnSyntaxError() bool {
	return f.first != nil && f.first.isOwn && f.first.isSyntax() && f.settled
}

// review returns why a failed build needs a look, or nil if it gets 0.
func (f facts) review() *score.HeldError {
	hinted := func(r score.Reason) bool { return f.hint != nil && f.hint.Reason == r }
	if f.overLimit {
		return &score.HeldError{Reason: score.SandboxLimit}
	}
	if hinted(score.UnclearRoot) || hinted(score.BadCommand) {
		return f.hint
	}
	if f.isOwnSyntaxError() && !hinted(score.OldCompiler) {
		return nil
	}
	if missing := f.missing(); missing != nil {
		return missing
	}
	switch {
	case hinted(score.MisfitBuild), hinted(score.DeniedCall): // staff have chosen the command and the sandbox
		return f.hint
	case f.otherVersion != "" && !f.exceeded && (f.zeroBySuite || f.silent):
		return &score.HeldError{Reason: score.OtherVersion, Detail: f.otherVersion}
	case f.zeroBySuite:
		return nil
	case f.hint != nil:
		return f.hint
	case f.exceeded || f.silent:
		return nil
	case f.first != nil && !f.first.format.shell:
		return &score.HeldError{Reason: score.CompileError, Detail: f.first.String()}
	}
	return &score.HeldError{Reason: score.UnexplainedBuild}
}

// missing returns the reason for a download, tool or module that the build may have lacked, or nil.
func (f facts) missing() *score.HeldError {
	dependency := dependencyReason(f.fetch)
	if miss := deps.Lacked(f.misses); miss != nil {
		return &score.HeldError{Reason: dependency, Detail: miss.Error()}
	}
	if f.hint != nil && slices.Contains([]score.Reason{score.MissingTool, score.AbsentModule, dependency}, f.hint.Reason) {
		return f.hint
	}
	if f.problems != nil {
		return &score.HeldError{Reason: dependency, Detail: f.problems[0]}
	}
	if f.first != nil && f.first.lacksModule && f.hint == nil {
		return &score.HeldError{Reason: score.MissingModule, Detail: f.first.String()}
	}
	// Package managers also ask for files that need not exist. A build that has reached its compiler did without them.
	if len(f.misses) == 0 || f.first != nil && !f.exceeded {
		return nil
	}
	last := f.misses[len(f.misses)-1]
	if f.saysNotFound || f.silent {
		return &score.HeldError{Reason: dependency, Detail: last.Error()}
	}
	if f.outOfTime {
		return &score.HeldError{Reason: score.SlowBuild}
	}
	return cmp.Or(f.hint, &score.HeldError{Reason: score.UnexplainedBuild})
}

func dependencyReason(fetch bool) score.Reason {
	if fetch {
		return score.DownloadFailed
	}
	return score.NotFetched
}

// HeldError is the score.HeldError of a failed build. Its Reason is score.NotFetched if the build needs --fetch.
type HeldError struct {
	score.HeldError
	Failure *score.Failure
	// Refuser says which build tool has refused it, or is "".
	Refuser string
}

func (e *HeldError) Unwrap() error { return &e.HeldError }

// judgeBuild returns a *HeldError if a failed build shows an obstacle, and otherwise a *score.RejectedError.
func (c *Copy) judgeBuild(run buildRun) error {
	f := facts{
		exceeded: run.Exceeded(), silent: strings.TrimSpace(run.output) == "", misses: run.Misses, problems: c.deps.Problems,
		hint: c.hintForBuild(run.output), saysNotFound: managerSigns.MatchString(run.output) || strings.Contains(run.output, "404"),
		first: firstError(run.output, c.ownFiles()), zeroBySuite: c.Suite.FailedBuilds == suite.FailedBuildsZero, fetch: c.Fetch,
		otherVersion: c.otherVersion(), overLimit: run.Cause == sandbox.OverLimit,
	}
	how := string(run.Result)
	if f.outOfTime = run.Cause == sandbox.OutOfTime; f.outOfTime {
		how += " (out of time: `limits.build`)"
	}
	var compiler string
	compiler, f.settled = c.compilerOf(f.first)
	c.Printed = crashlog.FirstError(run.output)
	held := f.review()
	if held == nil {
		return &score.RejectedError{Why: "it did not build: " + how + quoted("", c.Printed), Certain: f.isOwnSyntaxError(), Ended: !f.exceeded}
	}
	otherCause := []score.Reason{dependencyReason(c.Fetch), score.AbsentModule, score.SlowBuild, score.BadCommand}
	lacksOtherTool := compilerSigns.MatchString(held.Detail)
	refuser := ""
	if !slices.Contains(otherCause, held.Reason) && !lacksOtherTool {
		refuser = c.refuserOf(run.output, f.first)
		how += textfmt.If(compiler != "", " with %s", compiler) + textfmt.If(refuser != "", "; %s", refuser)
	}
	if c.Python.Refusal != "" && c.mainLanguage() == toolchain.Named("python") && held.Reason != score.OtherVersion {
		how += "; " + c.Python.Refusal
	}
	return &HeldError{
		score.HeldError{Reason: held.Reason, Detail: how + quoted(held.Detail, c.Printed)},
		failureOf(cmp.Or(strings.TrimSpace(run.output), held.Detail, how), c.ownNames()),
		refuser,
	}
}

// refuserOf says which build tool has ended a build in which no compiler has reported an error, or returns "".
func (c *Copy) refuserOf(output string, first *compileError) string {
	tool := toolchain.Refuser(output)
	if tool == nil || first != nil || c.Compilers.Of(tool) == "" {
		return ""
	}
	return fmt.Sprintf("%[1]s %[2]s refuses it, and an older %[1]s may not", tool.Title, c.Compilers.Of(tool))
}

// compilerOf names the compiler that has reported an error, or without one that of most files. settled reports
// whether the student had the same version of the language.
func (c *Copy) compilerOf(e *compileError) (compiler string, settled bool) {
	if e != nil && (e.format.shell || e.format == makeFormat) {
		return "", true
	}
	l := c.mainLanguage()
	if e != nil {
		l, settled = toolchain.OfFile(e.file), e.isOwn && c.enforcesVersion(e.file)
	}
	if l == nil {
		return "", settled
	}
	version := c.version(l)
	if version == "" {
		return "", settled
	}
	return l.Title + " " + version, settled || c.Compilers.IsNamed(l)
}
