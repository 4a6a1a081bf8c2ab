// Package grade grades a class: it builds many submissions, runs them with a suite of test
// sets and calculates their scores. docs/reference/grading.md describes it for users.
//
//	tests, err := suite.Read("suite.yaml")
//	speed, err := machine.MeasureSpeed(ctx, os.TempDir())
//	class, err := grade.Run(ctx, grade.Options{
//		Suite: tests, Submissions: dirs, Dir: dir, Jobs: 1, Speed: speed,
//		Worker: []string{program, worker.Command}, // a program that calls worker.Main
//	})
//	class.Print(os.Stdout)
//	os.Exit(class.ExitCode())
//
// # Isolation
//
// Each submission is copied, built and run in sandboxes, so a faulty one affects only its own
// score. Every run of a test set has its own worker process, which receives its job through a
// pipe. If a section is randomised, the worker executes a variant of the test set with
// permuted items and shuffled sets. It restores the original items before it checks the
// results, so reports match the test set, while the nodes never see the original items.
//
// # Grading again
//
// A result is found by its fingerprint, a hash of everything that its runs depend on. Points, thresholds and visibility
// are not part of it: scores are calculated again from the stored runs. Neither is the expected file: if it has
// changed, the histories of the runs are checked again.
//
// A section that has to run gets an attempt (attempts.go). The stages report the disruptions, and score.Decide
// says what the attempt is worth then. score.Offer says whether it takes the place of the earlier result. grade.json
// is stored after every set, and the reports at the end (gradefile.go). sim_test.go tests all this with generated histories.
//
// The gradebook has all submissions of the class directory. Those that the caller does not
// name (Class.Others) are updated without running anything.
//
// # Stages
//
// submission.go takes each submission through three stages, and each returns a value:
//
//	source.go    reads what was handed in, and returns the source
//	workspace.go builds a copy of the source, and returns what was built
//	runner.go    runs a section on that, and fills in its attempt
//
// Only gradeFile changes grade.json. The work itself is in the packages below this one:
//
//	suite       reads the suite
//	intake      unpacks a submission, lists its files and finds its commands
//	fingerprint has all that the runs of a section depend on
//	build       builds a copy
//	worker      runs a section, as a variant if it is randomised
//	score       makes points of the runs, and says which results stay; pure
//	store       keeps the grade
//	feedback    writes the reports of a submission
//	gradebook   writes the files of the class, and says who gets which report
//
// Beside them, machine has the speed, space and sharing of the machine, and reference recognises the reference server.
package grade
