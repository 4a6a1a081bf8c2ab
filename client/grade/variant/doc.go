// Package variant randomises a test set, and gives a record the items of the file back.
package variant
