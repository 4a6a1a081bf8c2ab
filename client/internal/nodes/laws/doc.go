// Package laws has only tests. They drive the runner and the judge through a model bank, in virtual time. Cut links need
// sockets, so the laws in the tests of the judge cover those.
package laws
