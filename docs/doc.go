// Package docs has the tests that run the examples of the manual.
package docs
