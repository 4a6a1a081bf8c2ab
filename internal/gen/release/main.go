// Command release builds the archives of a release of the client: one for each system, with
// checksums. The same commit gives the same bytes.
//
//	go run ./internal/gen/release -o bin/release
//
// An archive has the program, the documents that its users need, the contract, the test sets,
// the adapter kit, the licences of what the program contains (NOTICE) and a list of it (sbom.cdx.json, in the
// format CycloneDX). It has nothing of the reference server.
package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"paxbank/internal/version"
)

// systems for which there are archives.
const systems = "linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64"

func main() {
	r := release{}
	flag.StringVar(&r.label, "version", version.Number, "what stands for the version in the names of the archives")
	flag.StringVar(&r.out, "o", "bin/release", "directory of the archives; those of an earlier release are removed")
	wanted := flag.String("systems", systems, "systems to build for, as GOOS/GOARCH")
	flag.Parse()
	if err := r.run(strings.Fields(*wanted)); err != nil {
		fmt.Fprintf(os.Stderr, "release: %v\n", err)
		os.Exit(1)
	}
}

type release struct {
	label, out string
	time       time.Time // of the commit
	files      []file
}

// file of an archive.
type file struct {
	name string
	data []byte
	mode fs.FileMode
}

func (r *release) run(systems []string) error {
	if err := r.identify(); err != nil {
		return err
	}
	if err := r.readFiles(); err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(r.out, 0o755), r.removeEarlier()); err != nil {
		return err
	}
	var sums strings.Builder
	for _, system := range systems {
		goos, arch, ok := strings.Cut(system, "/")
		if !ok {
			return fmt.Errorf("%q is not GOOS/GOARCH", system)
		}
		name, archive, err := r.archive(goos, arch)
		if err != nil {
			return fmt.Errorf("%s: %w", system, err)
		}
		if err := os.WriteFile(filepath.Join(r.out, name), archive, 0o644); err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(archive), name)
		fmt.Printf("%s  %.1f MB\n", filepath.Join(r.out, name), float64(len(archive))/1e6)
	}
	return os.WriteFile(filepath.Join(r.out, "SHA256SUMS"), []byte(sums.String()), 0o644)
}

// identify finds the time of the commit, which all files of an archive get.
func (r *release) identify() error {
	committed, err := command(nil, "git", "log", "-1", "--format=%ct")
	if err != nil {
		return err
	}
	seconds, err := strconv.ParseInt(strings.TrimSpace(committed), 10, 64)
	r.time = time.Unix(seconds, 0).UTC()
	return err
}

// archive builds the client for a system, and returns its archive with its name.
func (r *release) archive(goos, arch string) (name string, archive []byte, err error) {
	dir, err := os.MkdirTemp("", "paxbank-release-")
	if err != nil {
		return "", nil, err
	}
	defer os.RemoveAll(dir)
	program := "paxbank"
	if goos == "windows" {
		program += ".exe"
	}
	system := []string{"GOOS=" + goos, "GOARCH=" + arch, "CGO_ENABLED=0"}
	binary := filepath.Join(dir, program)
	if _, err := command(system, "go", "build", "-trimpath", "-ldflags=-s -w -buildid=", "-o", binary, "./client"); err != nil {
		return "", nil, err
	}
	data, err := os.ReadFile(binary)
	if err != nil {
		return "", nil, err
	}
	notice, err := command(nil, "go", "run", "./internal/gen/notice", "-system", goos+"/"+arch, "./client")
	if err != nil {
		return "", nil, err
	}
	bom, err := billOfMaterials(binary, version.Number, r.time)
	if err != nil {
		return "", nil, err
	}
	files := append([]file{{program, data, 0o755}, {"NOTICE", []byte(notice), 0o644}, {"sbom.cdx.json", bom, 0o644}}, r.files...)
	top := fmt.Sprintf("paxbank-client_%s_%s_%s", strings.TrimPrefix(r.label, "v"), goos, arch)
	for i := range files {
		files[i].name = path.Join(top, files[i].name)
	}
	var b bytes.Buffer
	if goos == "windows" {
		name, err = top+".zip", r.zip(&b, files)
	} else {
		name, err = top+".tar.gz", r.tar(&b, files)
	}
	return name, b.Bytes(), err
}

func (r *release) tar(w io.Writer, files []file) error {
	compressed, err := gzip.NewWriterLevel(w, gzip.BestCompression)
	if err != nil {
		return err
	}
	out := tar.NewWriter(compressed)
	for _, f := range files {
		header := &tar.Header{Name: f.name, Size: int64(len(f.data)), Mode: int64(f.mode), ModTime: r.time}
		if err := out.WriteHeader(header); err != nil {
			return err
		}
		if _, err := out.Write(f.data); err != nil {
			return err
		}
	}
	return errors.Join(out.Close(), compressed.Close())
}

func (r *release) zip(w io.Writer, files []file) error {
	out := zip.NewWriter(w)
	for _, f := range files {
		entry, err := out.CreateHeader(&zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: r.time})
		if err != nil {
			return err
		}
		if _, err := entry.Write(f.data); err != nil {
			return err
		}
	}
	return out.Close()
}

// command runs a program with variables in addition to ours, and returns what it prints.
func command(variables []string, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), variables...)
	var failed bytes.Buffer
	cmd.Stderr = &failed
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, failed.String())
	}
	return string(out), nil
}

// removeEarlier removes the archives that are in the directory, and nothing else.
func (r *release) removeEarlier() error {
	entries, err := os.ReadDir(r.out)
	for _, e := range entries {
		if archiveName.MatchString(e.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(r.out, e.Name())))
		}
	}
	return err
}

var archiveName = regexp.MustCompile(`^paxbank-client_.*\.(tar\.gz|zip)$`)
