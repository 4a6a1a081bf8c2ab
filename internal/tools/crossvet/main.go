// Command crossvet is go vet ./... for other systems. go vet would compile every dependency for each of them, and this
// only checks their types.
//
//	crossvet DIR GOOS/GOARCH...
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/analysis/suite/vet"
	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: crossvet DIR GOOS/GOARCH...")
		os.Exit(64)
	}
	for _, system := range os.Args[2:] {
		if err := check(os.Args[1], system); err != nil {
			fmt.Fprintf(os.Stderr, "FAIL: %s: %v\n", system, err)
			os.Exit(1)
		}
	}
}

// check prints what is wrong with the packages below dir and their tests.
func check(dir, system string) error {
	goos, goarch, _ := strings.Cut(system, "/")
	all, err := packages.Load(&packages.Config{
		Mode:  packages.LoadAllSyntax | packages.NeedModule,
		Dir:   dir,
		Env:   append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"),
		Tests: true,
	}, "./...")
	switch {
	case err != nil:
		return err
	case len(all) == 0:
		return errors.New("there are no packages")
	case packages.PrintErrors(all) > 0:
		return errors.New("the code does not compile")
	}

	// The library may be ahead of the installed go vet. Every system gets the same checks.
	installed, err := exec.Command("go", "tool", "vet", "help").Output()
	if err != nil {
		return fmt.Errorf("go tool vet help: %w", err)
	}
	analyzers := slices.DeleteFunc(slices.Clone(vet.Suite), func(a *analysis.Analyzer) bool {
		return !slices.Contains(strings.Fields(string(installed)), a.Name)
	})
	graph, err := checker.Analyze(analyzers, all, nil)
	if err != nil {
		return err
	}
	for _, action := range graph.Roots {
		if action.Err != nil || len(action.Diagnostics) > 0 {
			return errors.Join(errors.New("vet has findings"), graph.PrintText(os.Stderr, -1))
		}
	}
	fmt.Printf("ok  %s, %d packages, %d analyzers\n", system, len(all), len(analyzers))
	return nil
}
