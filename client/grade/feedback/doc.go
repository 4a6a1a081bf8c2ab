// Package feedback writes the reports of one submission, for its students and for staff.
package feedback
