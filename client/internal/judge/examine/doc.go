// Package examine runs all checks that apply to a set, and adds up their findings to a verdict and points.
package examine
