package grade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"paxbank/client/grade/machine"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/support/sandbox"
)

// The test binary also sets up sandboxes and is the worker of the graders.
func TestMain(m *testing.M) {
	sandbox.Early()
	if len(os.Args) == 2 && os.Args[1] == worker.Command {
		os.Exit(worker.Main(os.Stdin, os.Stdout))
	}
	if len(os.Args) > 2 && os.Args[1] == telltaleCommand {
		panic(telltaleNode(os.Args[2]))
	}
	if len(os.Args) == 4 && os.Args[1] == graderCommand {
		code, err := realGrader(os.Args[2], os.Args[3])
		if err != nil {
			panic(err)
		}
		os.Exit(code)
	}
	if len(os.Args) == 3 && os.Args[1] == classCommand {
		os.Exit(gradeAloud(os.Args[2]))
	}
	// Most workers are short, and would spend a third of their time on collections.
	os.Setenv("GOGC", "400")
	debug.SetGCPercent(400)
	code := m.Run()
	os.RemoveAll(serverDir)
	os.Exit(code)
}

// classCommand makes the test binary grade the class in a directory.
const classCommand = "__class"

// gradeAloud grades a class, and prints a line for each step.
func gradeAloud(dir string) (exitCode int) {
	o := Options{Dir: filepath.Join(dir, "class"), Jobs: 1, Sandbox: sandbox.Required, Worker: []string{os.Args[0], worker.Command}, Speed: machine.Reference}
	o.Submissions, _ = filepath.Glob(filepath.Join(dir, "handed in", "*"))
	o.Progress, o.contention = func(text string) { fmt.Println(text) }, func() float64 { return 1 }
	var err error
	if o.Suite, err = suite.Read(filepath.Join(dir, "suite.yaml")); err == nil {
		_, err = Run(context.Background(), o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}
