// Package finding has what checks produce: typed findings, on a sheet with what they leave out. Their text is made last,
// so a reworded message changes no verdict and no cause.
package finding
