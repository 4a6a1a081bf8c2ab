package main

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"go/version"
	"io"
	"os"
	"strings"
)

// starterGo is the Go that the starter needs. Builds on Gradescope cannot download a newer one.
const starterGo = "1.27"

// starterModules are what the Go starter requires.
var starterModules = []string{
	"google.golang.org/grpc@v1.86.0",
	"google.golang.org/protobuf@v1.36.12",
	"golang.org/x/net@v0.65.0",
	"golang.org/x/sys@v0.51.0",
	"golang.org/x/text@v0.45.0",
	"google.golang.org/genproto/googleapis/rpc@v0.0.0-20261221170044-6871568f69e5",
}

// checkGoArchive returns an error unless the Go in an archive of go.dev/dl can build the starter.
func checkGoArchive(path string) error {
	packed, err := goVersionIn(path)
	if err != nil {
		return fmt.Errorf("%s is no archive of Go from https://go.dev/dl: %w", path, err)
	}
	if version.Compare(packed, "go"+starterGo+".0") < 0 {
		return fmt.Errorf("%s has %s, but the starter needs Go %s or newer: take one from https://go.dev/dl", path, packed, starterGo)
	}
	return nil
}

// goVersionIn returns the first line of go/VERSION in an archive.
func goVersionIn(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		return "", err
	}

	archive := tar.NewReader(unpacked)
	for {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return "", errors.New("it lacks go/VERSION")
		case err != nil:
			return "", err
		case strings.TrimPrefix(header.Name, "./") == "go/VERSION":
			var name string
			_, err := fmt.Fscanln(archive, &name)
			return name, err
		}
	}
}
