package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"paxbank/internal/auth"
	"paxbank/internal/topology"
)

const certificatesUsage = `usage: paxbank-server certificates DIR [--topology FILE]

Creates a test authority in DIR, which must be empty or not exist, and below it one
directory for --tls for every node of the topology (without one, of the default
bank), and for driver (what the client needs), client, control and inspect.
`

// certificates runs the command of that name.
func certificates(args []string, stderr io.Writer) error {
	var file string
	fs := flag.NewFlagSet("paxbank-server certificates", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.StringVar(&file, "topology", "", "")
	var dirs []string
	for err := fs.Parse(args); ; err = fs.Parse(fs.Args()[1:]) {
		switch {
		case errors.Is(err, flag.ErrHelp):
			fmt.Fprint(stderr, certificatesUsage)
			return err
		case err != nil:
			return fail(exitUsage, "%v; see paxbank-server certificates --help", err)
		}
		if fs.NArg() == 0 {
			break
		}
		dirs = append(dirs, fs.Arg(0)) // flags may follow
	}
	if len(dirs) != 1 || dirs[0] == "" {
		return fail(exitUsage, "the directory is missing: paxbank-server certificates DIR --topology FILE")
	}
	topo := topology.Default()
	if file != "" {
		var err error
		if topo, err = readTopology(file); err != nil {
			return err
		}
	}
	names, err := auth.Issue(dirs[0], topo)
	if err != nil {
		return fail(exitUsage, "certificates: %v", err)
	}
	fmt.Fprintf(stderr, "a test authority and the certificates of %s are in %s\n", strings.Join(names, ", "), dirs[0])
	return nil
}
