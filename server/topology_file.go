package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"

	"paxbank/internal/topology"
)

// readTopology reads a topology file. It may be compressed with gzip, because the balances of a restored bank can exceed
// the 1 MB of a Kubernetes ConfigMap or of systemd's credentials.
func readTopology(path string) (*topology.Topology, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fail(exitUsage, "--topology: %v", err)
	}
	if data, err = uncompressed(data); err != nil {
		return nil, fail(exitUsage, "--topology %s: the gzip file is damaged: %v", path, err)
	}

	t, err := topology.ParseYAML(path, data)
	if err != nil {
		return nil, fail(exitUsage, "%v", err)
	}
	return t, nil
}

func uncompressed(data []byte) ([]byte, error) {
	const gzipMagic = "\x1f\x8b"
	if !bytes.HasPrefix(data, []byte(gzipMagic)) {
		return data, nil
	}

	reader, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(reader)
}

// checkTopology is --check.
func checkTopology(path string) error {
	t, err := readTopology(path)
	if err != nil {
		return err
	}
	fmt.Printf("%s is valid: %d items, whose balances add up to %d\n", path, t.ItemCount(), t.Total())
	return nil
}
