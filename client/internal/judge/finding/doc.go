// Package finding has what checks produce: typed findings, what they leave out, and the verdicts and texts that are made
// of them. Text is made last, so a reworded message changes no verdict and no cause.
package finding
