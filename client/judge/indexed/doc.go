// Package indexed answers questions about the record of a set: which call belongs to which command, which cluster had
// an item when, which nodes were live when. Checks and diagnoses share these answers. The package judges nothing.
package indexed
