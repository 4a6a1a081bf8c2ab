// Package build makes a copy of a submission, provides its dependencies and builds it. It also decides whether a
// failed build is the student's fault.
package build
