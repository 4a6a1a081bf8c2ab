// Package score decides scores. It has the content of grade.json, and the rules that make points of runs. It is pure:
// the same runs and rules always give the same score.
package score
