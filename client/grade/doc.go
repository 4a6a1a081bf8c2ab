// Package grade grades a class: it builds many submissions, runs them with a suite of test
// sets and calculates their scores. docs/grading.md describes it for users.
//
//	suite, err := grade.ReadSuite("suite.yaml")
//	speed, err := grade.MeasureSpeed(ctx, os.TempDir())
//	class, err := grade.Run(ctx, grade.Options{
//		Suite: suite, Submissions: dirs, Dir: dir, Jobs: 1, Speed: speed,
//		Worker: []string{program, grade.WorkerCommand}, // a program that calls grade.Worker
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
// # Resuming
//
// grade.json is updated after every set. A later grading skips a section if its key is
// unchanged, a hash of everything that the runs depend on. Points, thresholds and visibility
// are not part of the key: scores are calculated again from the stored runs. Neither is the
// expected file: if it has changed, the histories of the runs are checked again. Sections that
// were not reached (Open) or in which the grader failed (Broken) have no score and are run
// again.
//
// The gradebook has all submissions of the class directory. Those that the caller does not
// name (Class.Others) are updated without running anything.
//
// # Files
//
//	suite.go, threshold.go, manifest.go, read.go   reading suites and manifests
//	grader.go, submission.go, section.go           grading a class, a submission, a section
//	run.go, worker.go, memory.go                   worker processes: both sides, and their memory
//	randomise.go, randomise_console.go             randomised variants of a test set
//	timing.go                                      measuring a console
//	turns.go, questions.go                         sharing the machine; what workers ask about that
//	collect.go, register.go, sources.go            which submission of the class a file is
//	prepare.go                                     unpacking, repairs and dependencies
//	consoles.go, override.go                       descriptions and scores that staff supply
//	majority.go                                    whether a console's bank needs its majority
//	review.go, overview.go                         what needs a look; the class page and workbook
//	files.go                                       reading and copying submitted files
//	cachekey.go, state.go, regrade.go, others.go   grade.json, and when a result is still valid
//	allowance.go                                   the time that a submission may use
//	score.go, board.go, secret.go                  scores, the leaderboard, pseudonyms
//	shard.go, merge.go                             a class on several machines
//	gradebook.go, print.go, render.go, gradescope.go   output formats
//	roster.go, roster_*.go, attempts.go            the roster of a course site
//	refresh.go                                     when the files of the class are written
//	reproduce.go                                   commands that repeat a failure
//	speed.go, estimate.go, machine.go              speed and resources of this machine
package grade
