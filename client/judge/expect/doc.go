// Package expect checks the rows of an expected file against a set. A row asks for one result, such as "item 3 ends
// with 11", and is worth some points.
//
// [OnNodes] and [OnConsole] compare the rows with the evidence. A set may have several right results, so a bank that
// misses a row can still earn its points. For that, a correct bank must be able to meet the row, which [Feasibility]
// decides.
package expect
