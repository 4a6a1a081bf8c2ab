// Package mergedlog makes one log of what all nodes print, ordered by time.
//
// Nodes write to their own files, so no pipe can block them or lose their last words. A Follower only notes when
// each file has grown. After a set it reads a bounded part of the new text, a Writer appends that to the merged
// log, and Read gives it to the report.
package mergedlog
