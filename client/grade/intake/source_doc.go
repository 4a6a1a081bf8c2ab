// Package source lists the files of an unpacked submission, and finds the commands that build and start it.
package intake
