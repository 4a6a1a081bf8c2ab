package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime/debug"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/alecthomas/kong"

	"paxbank/client/grade/worker"
	"paxbank/client/harness"
	_ "paxbank/client/input/workbook/xlsx" // test sets may be workbooks
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/invoked"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/userfile"
)

// command is a command of the client. Its exported fields are its flags.
type command interface {
	run(d *cli) (exitCode int, err error)
}

// commandLine is parsed by kong. Every field but the last is a command.
type commandLine struct {
	Init       initCommand       `cmd:"" help:"Create a project with a small bank to build on."`
	Testsets   testsetsCommand   `cmd:"" help:"Write the shipped test sets to a directory."`
	Run        runCommand        `cmd:"" help:"Run test sets, print the tables, and compare the results."`
	Doctor     doctorCommand     `cmd:"" help:"Try every call of a bank, and say what to build next."`
	Shrink     shrinkCommand     `cmd:"" help:"Make a failing test set as small as it can be and still fail."`
	Explore    exploreCommand    `cmd:"" help:"Search for faults in the middle of a transfer that break a bank."`
	Expect     expectCommand     `cmd:"" help:"Print the right results of a test set, or save them (--update)."`
	View       viewCommand       `cmd:"" help:"Show the report of a run in the browser, with its diagrams."`
	Diff       diffCommand       `cmd:"" help:"Compare two runs or two banks, and say which differences are bugs."`
	Grade      gradeCommand      `cmd:"" help:"Build, run and grade submissions, unattended."`
	Regrade    regradeCommand    `cmd:"" help:"Judge stored runs again, and say which scores change."`
	Adapter    adapterCommand    `cmd:"" help:"Run a node that speaks lines of JSON instead of gRPC."`
	Console    consoleCommand    `cmd:"" help:"Teach paxbank to type into your own client. Staff use describe."`
	Describe   describeCommand   `cmd:"" help:"Teach paxbank to type into the client of a student's submission."`
	Check      checkCommand      `cmd:"" help:"Find errors in test sets and expected files, without a run."`
	Transcript transcriptCommand `cmd:"" help:"Judge the balances that a program printed, without running it."`
	Bench      benchCommand      `cmd:"" help:"Measure throughput and latency, then check the balances."`
	Completion completionCommand `cmd:"" help:"Print the script that completes commands and flags in a shell."`
	Help       helpCommand       `cmd:"" hidden:"" help:"Explain a command, with examples."`
	Version    kong.VersionFlag  `hidden:"" help:"Print the version."`
}

// exitError is an error with an exit code.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string { return e.err.Error() }
func (e *exitError) Unwrap() error { return e.err }

func usage(format string, args ...any) error {
	return &exitError{result.ExitUsage, fmt.Errorf(format, args...)}
}

// Main runs the command line of this process and exits.
func Main() {
	invoked.As(harness.Program())
	sandbox.Early()
	if len(os.Args) == 2 && os.Args[1] == worker.Command {
		os.Exit(worker.Main(os.Stdin, os.Stdout))
	}
	prepare(os.Stdout, os.Stderr)
	args := arguments(harness.ResolveLatestInArguments(os.Args[1:]))
	os.Exit(execute(args, os.Stdin, os.Stdout, os.Stderr))
}

// execute runs the command line and returns the exit code.
func execute(args []string, stdin *os.File, stdout, stderr *os.File) (code int) {
	defer func() {
		if p := recover(); p != nil {
			fmt.Fprintf(stderr, "%s: internal error: %v\n%s", invoked.Name(), p, debug.Stack())
			code = result.ExitInternal
		}
	}()
	if len(args) > 0 && args[0] == completeCommand {
		return codeOf(completeLine(stdout))
	}
	if len(args) == 0 {
		args = []string{"-h"}
	}
	ctx, err := parse(args, stdout, stderr)
	if err != nil {
		printError(stderr, err)
		return codeOf(err)
	}
	if ctx == nil {
		return result.ExitPass
	}
	d := &cli{stdin: stdin, stdout: stdout, stderr: stderr, args: args, bankNamed: os.Getenv(bankNamedVariable)}
	chosen := ctx.Selected().Target.Addr().Interface().(command)
	if c, ok := chosen.(isolated); ok && c.needsPrivateNetwork() && !sandbox.Private() {
		flags, err := c.buildFirst(d)
		if err != nil {
			printError(stderr, err)
			return codeOf(err)
		}
		if code, done := d.rerun(flags); done {
			return code
		}
	}
	defer userfile.RestrictMade()
	code, err = chosen.run(d)
	if err != nil {
		if err = withoutClosedPipe(err, stdout); err == nil {
			return result.ExitInterrupted
		}
		printError(stderr, err)
		return maxSeverity(code, codeOf(err))
	}
	return code
}

// withoutClosedPipe removes the errors of writing to stdout after its reader has ended, as head
// does: there is nothing to tell. All else is kept.
func withoutClosedPipe(err error, stdout *os.File) error {
	if all, ok := err.(interface{ Unwrap() []error }); ok {
		var rest []error
		for _, e := range all.Unwrap() {
			rest = append(rest, withoutClosedPipe(e, stdout))
		}
		return errors.Join(rest...)
	}
	if write, ok := errors.AsType[*fs.PathError](err); ok && write.Path == stdout.Name() && isClosedPipe(write.Err) {
		return nil
	}
	return err
}

// printError prints each line of an error after the name of the program, except for
// lines that start with a position in a file and indented lines, which come from a log.
func printError(w *os.File, err error) {
	for line := range strings.Lines(err.Error()) {
		line = strings.TrimRight(line, "\n")
		switch {
		case strings.HasPrefix(line, " "): // also a command to copy, which must stay on one line
			fmt.Fprintln(w, line)
		case hasPosition(line):
			fmt.Fprintln(w, fitting{w}.Wrap(line))
		default:
			fmt.Fprintln(w, fitting{w}.Wrap(invoked.Name()+": "+line))
		}
	}
	if ended, ok := errors.AsType[*launch.EndedError](err); ok {
		fmt.Fprintln(w, "  its log:", harness.Shown(ended.Log()))
	}
}

// hasPosition reports whether a line starts with file:line:.
var hasPosition = regexp.MustCompile(`^[^:]*:[0-9]+:`).MatchString

// codeOf returns the exit code for an error.
func codeOf(err error) int {
	var e *exitError
	var nodes *harness.NodesError
	switch {
	case err == nil:
		return result.ExitPass
	case errors.As(err, &e):
		return e.code
	case errors.As(err, &nodes):
		return result.ExitNodes
	}
	return result.ExitInternal
}

// severity orders the exit codes, the most severe first. An interrupt comes before the
// verdicts, which cover only a part of an interrupted run.
var severity = []int{result.ExitInternal, result.ExitInterrupted, result.ExitNodes, result.ExitUsage, result.ExitFail, result.ExitUnknown, result.ExitPass}

// maxSeverity returns the more severe of two exit codes.
func maxSeverity(a, b int) int {
	for _, g := range severity {
		if a == g || b == g {
			return g
		}
	}
	return max(a, b)
}
