// Package expectfile works on an expected file before any bank is compared with it.
//
// [Warnings] finds the rows that a correct bank misses or may miss. If there is no warning, the reference server passes
// every row that is not about speed. [Predict] gives the rows that `paxbank expect` prints, and an [Updater] brings an
// existing file up to date after its test set was edited.
package expectfile
