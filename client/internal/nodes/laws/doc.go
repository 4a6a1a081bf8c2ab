// Package laws has only tests. They drive the runner and the judge through a model bank, in virtual time, with every pair
// of the features that draw_test.go lists.
package laws
