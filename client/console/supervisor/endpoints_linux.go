package supervisor

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"paxbank/client/support/procgroup"
	"paxbank/internal/ports"
)

// isPort reports whether a socket waits for connections or datagrams.
func isPort(s ports.Socket) bool { return s.Listens || s.Protocol == "udp" && s.Peer == 0 }

// socketsOf returns the sockets among all that a process has open. all has them by their links.
func socketsOf(pid int, all map[string]ports.Socket) (own []ports.Socket) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	for _, path := range files {
		target, _ := os.Readlink(path) // it may have been closed
		if s, is := all[target]; is {
			own = append(own, s)
		}
	}
	return own
}

func byLink(all []ports.Socket) map[string]ports.Socket {
	links := map[string]ports.Socket{}
	for _, s := range all {
		links[s.Link()] = s
	}
	return links
}

// endpoints looks at a program and its descendants. The supervisor's own sockets are not among the programs'.
func endpoints(root int) (e Endpoints) {
	ip, _ := ports.ThisNetwork.IP() // without the tables nothing is seen
	named, _ := ports.ThisNetwork.Unix()
	all, listening := byLink(append(ip, named...)), map[string]bool{}
	for _, pid := range append(procgroup.Descendants(cmp.Or(root, os.Getpid())), root) {
		own := socketsOf(pid, all)
		waiting := slices.DeleteFunc(slices.Clone(own), func(s ports.Socket) bool { return !isPort(s) })
		for _, s := range waiting {
			listening[strconv.Itoa(s.Port)+s.Path] = true
		}
		e.Listeners += min(len(waiting), 1)
		if len(own) > 0 && len(waiting) == 0 {
			e.Connected++
		}
	}
	e.Ports = len(listening)
	return e
}
