package toolchain

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
)

// Versions compares the compilers of a sandbox with those that submissions were written for. It asks each at most
// once. Its zero value knows no compiler.
type Versions struct {
	shell     Shell
	named     map[string]string
	inSandbox map[*Language]func() string
	ask       func(*Language) string
}

// NewVersions returns the versions that ask reports. named are those of the suite.
func NewVersions(shell *Shell, named map[string]string, ask func(*Language) string) Versions {
	v := Versions{shell: *shell, named: named, inSandbox: map[*Language]func() string{}, ask: ask}
	for _, l := range slices.Concat(Languages, BuildTools) {
		v.inSandbox[l] = sync.OnceValue(func() string { return ask(l) })
	}
	return v
}

// With returns the versions of a sandbox that has the compiler of one language from another shell.
func (v Versions) With(l *Language, shell *Shell) Versions {
	v.shell, v.inSandbox = *shell, maps.Clone(v.inSandbox)
	v.inSandbox[l] = func() string { return shell.version(l) }
	return v
}

// Of returns the version that submissions get, or "" if they get no such compiler.
func (v Versions) Of(l *Language) string {
	if ask := v.inSandbox[l]; ask != nil {
		return ask()
	}
	return ""
}

// IsNamed reports whether submissions get the version that the suite names.
func (v Versions) IsNamed(l *Language) bool {
	return v.named[l.Name] != "" && isVersion(v.Of(l), v.named[l.Name])
}

// ChangedSince reports whether submissions get another release of a language than they once got. earlier has those
// versions by the name of the language.
func (v Versions) ChangedSince(earlier map[string]string) bool {
	return slices.ContainsFunc(Languages, func(l *Language) bool {
		then := earlier[l.Name]
		return then != "" && v.Of(l) != "" && l.release(v.Of(l)) != l.release(then)
	})
}

// AgainstSuite says how the sandbox differs from the version that the suite names, or returns "".
func (v Versions) AgainstSuite(l *Language) string { return v.againstSuite(l, v.Of) }

// InterpreterAgainstSuite is AgainstSuite for an interpreter that a submission has chosen itself.
func (v Versions) InterpreterAgainstSuite(l *Language, program string) string {
	own := *l
	own.Title, own.command = program, escape.CommandLine([]string{program, "--version"})
	return v.againstSuite(&own, v.ask)
}

func (v Versions) againstSuite(l *Language, versionOf func(*Language) string) string {
	named := v.named[l.Name]
	if named == "" {
		return ""
	}
	version := versionOf(l)
	if isVersion(version, named) {
		return ""
	}
	return fmt.Sprintf("%s %s in place of %s", l.Title, cmp.Or(version, "none"), named)
}

// AgainstShell says how the sandbox differs from the shell, or returns "". A shell that contradicts the suite is no
// standard.
func (v Versions) AgainstShell(l *Language) string {
	shell, named := v.shell.version(l), v.named[l.Name]
	isStandard := shell != "" && (named == "" || isVersion(shell, named))
	if !isStandard || isVersion(v.Of(l), l.release(shell)) {
		return ""
	}
	return fmt.Sprintf("%s %s in place of the shell's %s", l.Title, cmp.Or(v.Of(l), "none"), shell)
}

// AskInSandbox asks the compiler that builds get for its version, where no file of a submission has a say. It returns
// "" if there is no answer. scratch gets the temporary files.
func AskInSandbox(l *Language, policy *sandbox.Policy, scratch string) string {
	dir, err := sandbox.MakeScratch(scratch, "version-")
	if err != nil {
		return ""
	}
	defer os.RemoveAll(dir)
	log := filepath.Join(dir, "log")
	step := sandbox.Step{Policy: policy, Args: []string{"sh", "-c", l.command}, Log: log, OwnNetwork: true, Timeout: answerTime}
	policy.Work = filepath.Join(dir, "work")
	if os.Mkdir(policy.Work, 0o755) != nil {
		return ""
	}

	// The answer holds for the whole class, so the end of one submission's time must not cut it short.
	end, err := sandbox.Execute(context.Background(), step)
	if err != nil || end.Cause != sandbox.Succeeded {
		return ""
	}
	output, _ := os.ReadFile(log) // then there is no version in it
	return versionIn(string(output))
}
