// Command gradescope packs a suite for Gradescope: one zip with the grader, the
// suite and all that its sections are made of, the scripts that Gradescope calls,
// and the Go modules that submissions build with where there is no network.
//
//	go run ./examples/gradescope -suite examples/gradescope/suite.yaml -o bin/gradescope.zip
//
// In the zip, which Gradescope unpacks to /autograder/source:
//
//	setup.sh         runs once, when the image is built
//	run_autograder   runs for every submission
//	paxbank          this repository's client, linked statically
//	bundle.env       where the suite lies, and the settings
//	pending.json     results.json before anything has run
//	suite/           the suite and its files, as they lay beside each other
//	modules/         a module proxy
//	warm/            what setup.sh compiles ahead
//	go.tar.gz        Go itself, with -go
//
// It is run from the root of the repository.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"paxbank/client/grade/suite"
	_ "paxbank/client/input/workbook/xlsx" // test sets may be workbooks
)

func main() {
	suite := flag.String("suite", "examples/gradescope/suite.yaml", "suite to pack")
	out := flag.String("o", "bin/gradescope.zip", "zip to write")
	arch := flag.String("arch", "amd64", "processor of the containers: amd64 or arm64")
	tarball := flag.String("go", "", "put in this archive of Go (go1.….linux-amd64.tar.gz), for images that have none")
	s := defaults
	flag.StringVar(&s.sandbox, "sandbox", s.sandbox, "auto needs Linux 6.7; with permissions, older kernels grade too, and submissions reach the network there")
	flag.IntVar(&s.minutes, "minutes", s.minutes, "the timeout in the assignment's settings; grading stops a minute earlier")
	flag.BoolVar(&s.fetch, "fetch", s.fetch, "download the dependencies that submissions declare")
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "gradescope: %q is not expected; see -help\n", flag.Arg(0))
		os.Exit(64)
	}
	if err := pack(*suite, *out, *arch, *tarball, s); err != nil {
		fmt.Fprintf(os.Stderr, "gradescope: %v\n", err)
		os.Exit(1)
	}
	fmt.Fprintf(os.Stderr, "%s: upload it as the autograder; examples/gradescope/README.md\n", *out)
}

// pack writes the zip.
func pack(path, out, arch, tarball string, s settings) error {
	suite, err := suite.Read(path)
	if err = errors.Join(err, s.check()); err != nil {
		return err
	}
	if err := suite.CheckRunnable(); err != nil {
		return err
	}
	if tarball != "" {
		if err := checkGoArchive(tarball); err != nil {
			return err
		}
	}
	if suite.Limits.Submission > s.gradingTime() {
		fmt.Fprintf(os.Stderr, "limits.submission is %s, but grading stops after %s; sections that are not finished by then are not graded\n", suite.Limits.Submission, s.gradingTime())
	}
	if s.sandbox == defaults.sandbox {
		fmt.Fprintln(os.Stderr, "this bundle needs Linux 6.7, and Gradescope's kernels may be older: see SANDBOX=permissions")
	}
	work, err := os.MkdirTemp("", "paxbank-gradescope-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	client := filepath.Join(work, "paxbank")
	if err := buildClient(client, arch); err != nil {
		return err
	}
	b := &bundle{}
	if err := b.addGrader(client); err != nil {
		return err
	}
	if err := b.addSuite(suite, work, s); err != nil {
		return err
	}
	modules, err := offeredModules()
	if err != nil {
		return err
	}
	if err := errors.Join(b.addModules(modules), b.addWarm()); err != nil {
		return err
	}
	if tarball != "" {
		b.file("go.tar.gz", tarball, 0o644)
	}
	return b.write(out)
}

// buildClient builds the client for the containers, linked statically.
func buildClient(to, arch string) error {
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", to, "paxbank/client")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building the client for linux/%s with %s: %w\n%s", arch, runtime.Version(), err, out)
	}
	return nil
}
