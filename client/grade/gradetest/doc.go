// Package gradetest has the inputs that the tests of several stages share. Only tests import it.
package gradetest
