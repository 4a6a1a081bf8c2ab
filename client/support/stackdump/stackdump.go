// Package stackdump makes a running program print the stacks of its threads, by the signal that its runtime has for that.
// Package crashlog reads them.
//
//   - Go and Java print them at SIGQUIT. Java's virtual threads need the program jcmd.
//   - Python does so at SIGABRT, if it was started with PYTHONFAULTHANDLER=1. A program that handles SIGQUIT gets that,
//     since it can also print its asyncio tasks.
//   - Node.js prints the code that it is running at SIGINT, if it was started with --trace-sigint and does not handle
//     that signal itself. That shows a busy loop, but no promise that is never resolved.
//
// All but Java end with that. It works on Linux and macOS.
package stackdump

import (
	"debug/buildinfo"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"paxbank/internal/lazy/regexp"
)

// process is a process of this machine.
type process struct {
	pid, parent int
	// caught has the bit n-1 for each signal n that it handles.
	caught      uint64
	isSuspended bool
}

// program is the file that a process runs.
type program struct {
	path string
	// signals make its runtime print the stacks, the best first. There are none if the runtime is unknown.
	signals []syscall.Signal
}

// Request is the signal for each process that can print its stacks.
type Request struct {
	signals map[int]syscall.Signal
	// javas has the program of each process that is a Java virtual machine.
	javas map[int]string
}

// For returns the request for a process and its descendants.
func For(pid int) Request { return requestFor(pid, allProcesses(), programOf) }

// IsEmpty reports whether no process can print its stacks.
func (r Request) IsEmpty() bool { return len(r.signals) == 0 }

// Send sends the signals.
func (r Request) Send() {
	for pid, signal := range r.signals {
		p, err := os.FindProcess(pid)
		if err != nil {
			continue
		}
		if signal != syscall.SIGABRT || forbidCoreFile(pid) {
			_ = p.Signal(signal) // it may have ended
		}
		_ = p.Release() // nothing is lost if it fails
	}
}

// requestFor leaves out launchers, such as go run or a script in Python that starts Java. With their end, the program
// would be killed before it has printed anything.
func requestFor(root int, all []process, programOf func(pid int) program) Request {
	request := Request{map[int]syscall.Signal{}, map[int]string{}}

	// visit returns the programs with a known runtime that a process and its descendants run.
	var visit func(p process) (known []string)
	visit = func(p process) (known []string) {
		for _, child := range all {
			if child.parent == p.pid && child.pid != root {
				known = append(known, visit(child)...)
			}
		}

		own := programOf(p.pid)
		if len(own.signals) == 0 {
			return known
		}
		isLauncher := slices.ContainsFunc(known, func(path string) bool { return path != own.path })
		if i := slices.IndexFunc(own.signals, p.catches); i >= 0 && !isLauncher && !p.isSuspended {
			request.signals[p.pid] = own.signals[i]
			if filepath.Base(own.path) == "java" {
				request.javas[p.pid] = own.path
			}
		}
		return append(known, own.path)
	}

	if i := slices.IndexFunc(all, func(p process) bool { return p.pid == root }); i >= 0 {
		visit(all[i])
	}
	return request
}

// catches is false if a signal would only end the process, as for java -Xrs or python -E.
func (p process) catches(signal syscall.Signal) bool { return p.caught&(1<<(signal-1)) != 0 }

var pythonName = regexp.MustCompile(`^[Pp]ython[\d.]*t?$`)

// programAt tells the runtime of a program from its path and its content, which is read from file.
func programAt(path, file string) program {
	switch name := filepath.Base(path); {
	case name == "java" || isGo(file):
		return program{path, []syscall.Signal{syscall.SIGQUIT}}
	case pythonName.MatchString(name):
		return program{path, pythonSignals}
	case name == "nodejs" || name == "node" && isNodeJS(path):
		return program{path, []syscall.Signal{syscall.SIGINT}}
	default:
		return program{path: path}
	}
}

func isGo(file string) bool {
	_, err := buildinfo.ReadFile(file)
	return err == nil
}

// isNodeJS tells Node.js from a bank's own program with the name node. It is installed with npm or its headers, or by
// the system.
func isNodeJS(path string) bool {
	bin := filepath.Dir(path)
	return bin == "/usr/bin" || slices.ContainsFunc([]string{"npm", "../include/node"}, func(name string) bool {
		_, err := os.Lstat(filepath.Join(bin, name))
		return err == nil
	})
}
