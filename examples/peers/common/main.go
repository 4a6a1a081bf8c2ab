package common

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"
)

const (
	readyLine    = "ready"
	readyTimeout = time.Minute
)

// Result is what a bank prints, as JSON. paxbank bench --json has a field of the same name.
type Result struct {
	CommittedPerSecond float64 `json:"committed_per_s"`
}

// Main is the program of a bank. It starts itself three times as a node, measures, and prints a Result.
func Main(start StartEngine) {
	var l load
	flag.IntVar(&l.clients, "clients", 64, "clients, each with one call under way")
	flag.IntVar(&l.batch, "batch", 1, "transfers in each call")
	isPacked := flag.Bool("packed", false, "put all transfers of a call into one entry of the log")
	flag.DurationVar(&l.duration, "duration", 2*time.Second, "how long to measure")
	flag.DurationVar(&l.warmUp, "warmup", time.Second, "how long the load runs before that")
	dir := flag.String("results", ".", "directory on the disk that is to be measured")
	process := flag.Int("node", -1, "run as this node; the program passes that to itself")
	flag.Parse()
	l.method = submitMethod
	if *isPacked {
		l.method = packedMethod
	}

	var err error
	if *process >= 0 {
		tuneNode()
		err = runNode(start, *process, *dir, flag.Args())
	} else {
		tuneCollector(loadGCPercent, loadMemory)
		err = measureBank(l, *dir)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", filepath.Base(os.Args[0]), err)
		os.Exit(1)
	}
}

func measureBank(l load, parent string) (err error) {
	dir, err := os.MkdirTemp(parent, "data-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	addresses, err := freeAddresses((1 + Clusters) * Clusters)
	if err != nil {
		return err
	}
	var nodes []*node
	defer func() { err = errors.Join(err, stopAll(nodes)) }()
	for process := range Clusters {
		n, err := startNode(process, dir, addresses)
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
	}
	for _, n := range nodes {
		if err := n.awaitReady(); err != nil {
			return err
		}
	}

	rate, err := l.run(addresses[:Clusters])
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(Result{rate})
}

func freeAddresses(count int) (addresses []string, err error) {
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close() // only at the end, so that all differ
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}

// node is a process of the bank. It ends when its input is closed, and so also if this program is killed.
type node struct {
	cmd   *exec.Cmd
	input io.Closer
	ready chan bool
}

func startNode(process int, dir string, addresses []string) (*node, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	number := strconv.Itoa(process)
	args := append([]string{"--node", number, "--results", filepath.Join(dir, number)}, addresses...)

	n := &node{cmd: exec.Command(self, args...), ready: make(chan bool, 1)}
	n.cmd.Stderr = os.Stderr
	if n.input, err = n.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := n.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}

	if err := n.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		line, _ := bufio.NewReader(output).ReadString('\n') // empty if the node has ended
		n.ready <- line == readyLine+"\n"
	}()
	return n, nil
}

func (n *node) awaitReady() error {
	select {
	case ready := <-n.ready:
		if !ready {
			return errors.New("a node has ended at its start")
		}
		return nil
	case <-time.After(readyTimeout):
		return fmt.Errorf("the clusters have not elected their leaders within %s", readyTimeout)
	}
}

func stopAll(nodes []*node) (err error) {
	for _, n := range nodes {
		n.input.Close()
	}
	for _, n := range nodes {
		err = errors.Join(err, n.cmd.Wait())
	}
	return err
}
