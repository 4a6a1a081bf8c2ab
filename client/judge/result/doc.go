// Package result has the verdicts of checks, sets and runs, as reports show them and summary.json stores them.
package result
