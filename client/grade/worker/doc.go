// Package worker runs one test set against one submission, in a process of its own. Run is the side of the grader, and
// Main that of the process.
package worker
