package operator

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/supervisor"
)

// standIns, beside the test set, has the commands that are used if the machine has none of that name.
const standIns = "stand-ins"

// writeStandIns lets `python` run Python 3, as on the machines where most READMEs were written.
func writeStandIns(data string) error {
	dir := filepath.Join(data, standIns)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	// A child that is forked meanwhile would keep the script open for writing, and it could not be run.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return os.WriteFile(filepath.Join(dir, "python"), []byte("#!/bin/sh\nexec python3 \"$@\"\n"), 0o755)
}

//go:embed missing_modules.py
var findMissingModules string

var missingModule = regexp.MustCompile(`No module named '(\w+)`)

// packageOf has the usual modules whose package has another name.
var packageOf = map[string]string{
	"grpc": "grpcio", "grpc_tools": "grpcio-tools", "google": "protobuf", "yaml": "PyYAML", "zmq": "pyzmq",
	"dotenv": "python-dotenv", "Crypto": "pycryptodome", "mysql": "mysql-connector-python",
}

// modulesError is that of a program which lacks Python packages.
type modulesError struct {
	error
	packages []string
}

func (e *modulesError) Unwrap() error { return e.error }

func (e *modulesError) Error() string {
	list := strings.Join(e.packages, " ")
	return fmt.Sprintf("%v\nThe project imports what is not installed: %s. A file of that name may have been forgotten. "+
		"If these are packages, let its build run "+
		"`pip install %s`, or add them to `python_packages` in the suite. In a class, both need --fetch.",
		e.error, list, list)
}

// NamesMissingPackages reports whether an error lists the Python packages that a project lacks.
func NamesMissingPackages(err error) bool {
	_, names := errors.AsType[*modulesError](err)
	return names
}

// withMissingModules adds all missing modules to the error of a program that has ended over one. Python names
// only the first, and the user would need a start for each.
func withMissingModules(ctx context.Context, p *processes, err error) error {
	lacksOne := slices.ContainsFunc(p.terminals, func(t *terminal) bool { return missingModule.MatchString(t.lastLines()) })
	if !lacksOne || !Exited(err) && !errors.Is(err, ErrEndedAtOnce) {
		return err
	}

	runPython(ctx, p, findMissingModules)
	var packages []string
	for _, t := range p.terminals {
		for _, m := range missingModule.FindAllStringSubmatch(t.tail(recentText), -1) {
			packages = append(packages, cmp.Or(packageOf[m[1]], m[1]))
		}
	}
	slices.Sort(packages)
	return &modulesError{err, slices.Compact(packages)}
}

// runPython runs a script beside the program, in a terminal of its own. One that fails has printed nothing.
func runPython(ctx context.Context, p *processes, script string) {
	t, err := p.addTerminal("python", "")
	if err != nil || p.launch(t, supervisor.Program{Args: []string{"python3", "-c", script}}) != nil {
		return
	}
	select {
	case <-t.closed:
	case <-time.After(typeTimeout):
	case <-ctx.Done():
	}
}
