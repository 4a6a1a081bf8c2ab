// Package intake turns what a course site hands out into submissions that can be built: it finds the
// submissions among folders, archives and bulk downloads, unpacks them within limits, finds the
// project inside, and repairs what Windows and zip programs have broken. The originals are only read.
//
// It then lists the files of the unpacked submission, and finds the commands that build and start it (manifest.go).
package intake
