// Package laws has only tests. They drive the runner and the judge through a model bank, in virtual time.
//
//   - The scenarios in testdata show, call by call, what the runner does for a command such as F(n3). Begin there.
//   - The laws say what must hold for every run, such as "a right bank never fails". They are tried with every pair of
//     the features that draw_test.go lists.
//   - The transcripts of replay_test.go show whether a change to the runner has changed its behaviour.
package laws
