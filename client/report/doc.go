// Package report renders the record of a run and its verdicts: as tables on the terminal
// and as the files of a results directory. It does not decide anything; package judge does.
//
// There are two models, from which all formats are rendered. Summary contains everything
// about a run, for other programs. Grade contains the result of a run or of a graded
// submission, for the people who receive it.
//
// # Usage
//
//	opts := report.OptionsFor(os.Stdout)               // colour on a terminal, unless NO_COLOR is set
//	w := report.Fit(os.Stdout, 80)                     // lines of at most 80 characters
//	s := report.NewScreen(w, plan, opts)               // a run on one screen: Begin, Set after each set, End
//	report.PrintSet(w, &set, &verdict, opts)           // all tables of a set, and its verdict
//	report.PrintRun(w, run, &runVerdict, opts)         // the final table and the verdict of the run
//	report.NewRecorder(dir).Write(run, verdicts)       // all files of a results directory
//	report.Rewrite(dir, run, verdicts, nil)            // the same files after a run was checked again
//	report.JSON(w, run, verdicts)                      // the content of summary.json, for --json
//
//	g := report.FromRun(run, verdicts)                 // a Grade with a section for each set
//	report.GitHubFrom(os.Getenv).Finish(w, g)          // in GitHub Actions: annotations, summary, output
//
// --print and --step print single tables:
//
//	report.PrintTransactions(w, &set, opts)
//	report.PrintDB(w, &set)
//	report.PrintBalance(w, &set, item)                 // n4 : 8, n5 : 8, n6 : 10
//	report.PrintViews(w, &set)
//	report.PrintPerformance(w, &set)
//	report.PrintChecks(w, &set, &verdict, opts)
//	report.PrintLog(w, &set, "n1")                     // "": of every node
//	report.PrintStatus(w, &set, seq)                   // 0: all sequence numbers
//	report.PrintLocks(w, &set)
//	report.PrintTimeline(w, &call, timelines)
//
// All functions return the first error of writing.
//
// # Untrusted text
//
// Names, messages and logs come from the programs under test. They are displayed but never
// interpreted: escape.go replaces unprintable characters and limits the length of every
// string, and each format escapes its own syntax. hostile_test.go and valid_test.go check
// this for all formats.
package report
