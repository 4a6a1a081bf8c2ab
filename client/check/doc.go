// Package check decides whether a recorded run passed. It is a pure function of
// the record and the expected results: the same input always gives the same verdict.
// docs/reference/judging.md has the rules, and package client/internal/judge implements them.
// Where other packages of the client name a type of that package, use the one of the same name here.
//
//	v := check.Set(&set, expectations)       // one set, right after it ran
//	rv := check.Combine([]check.SetVerdict{v}) // the run
//	os.Exit(check.ExitCode(run, rv))
//
// # Repeated runs
//
// A Tally counts the results of repetitions and classifies them:
//
//	t := check.Tally{Pass: 9, Fail: 1}
//	rate, ok := t.Rate()          // 0.9
//	i := check.Wilson(9, 10)      // 0.596 to 0.982
//	b, err := check.ParseBudget("5%")
//	t.Class(), t.Verdict(b)       // Flaky, Fail
//
// Repetitions that ended unknown are excluded from the rate. If they could change the
// verdict, the verdict is unknown.
package check
