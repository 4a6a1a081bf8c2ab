// Package cli is the command line of paxbank: its commands, their flags and help, errors and
// exit codes. Results go to stdout, messages to stderr. docs/reference/cli.md describes it for users.
package cli
