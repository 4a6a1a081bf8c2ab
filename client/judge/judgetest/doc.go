// Package judgetest makes the records on which the judge, its diagnosis and its statements are tested: small scenes,
// scenarios in text, and the runs of a model bank with a known bug.
package judgetest
