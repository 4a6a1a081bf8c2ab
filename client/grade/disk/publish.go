package disk

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/support/userfile"
)

// writtenFile has checksums of what paxbank has written to the files beside it. They show what a person has changed.
const writtenFile = ".written"

// Output is a file for people, who may edit it.
type Output struct {
	Name string
	// Write gives its content. If it is nil, the file is removed.
	Write func(io.Writer) error
	// Table: staff are likely to type into it, so it is kept also if there is no checksum to tell.
	Table bool
}

// Written has the checksums of a directory, by the name of the file.
type Written map[string][]string

// ReadWritten returns the checksums of a directory. Missing or damaged ones only lead to further copies.
func ReadWritten(dir string) Written {
	var sums Written
	data, _ := os.ReadFile(filepath.Join(dir, writtenFile))
	if json.Unmarshal(data, &sums) != nil || sums == nil {
		return Written{}
	}
	return sums
}

// Has reports whether paxbank has given a file this content.
func (w Written) Has(name string, content []byte) bool {
	return slices.Contains(w[name], checksum(content))
}

func checksum(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

// Publish writes files into a directory. A version that a person has changed is kept, and the notes say where.
func Publish(dir string, outputs ...Output) (notes []string, err error) {
	before, after := ReadWritten(dir), ReadWritten(dir)
	contents := make([]bytes.Buffer, len(outputs))
	for i, o := range outputs {
		if o.Write == nil {
			continue
		}
		if err := o.Write(&contents[i]); err != nil {
			return nil, fmt.Errorf("cannot write %s: %w", filepath.Join(dir, o.Name), err)
		}
		after[o.Name] = []string{checksum(contents[i].Bytes())}
		if old, err := os.ReadFile(filepath.Join(dir, o.Name)); err == nil && before.expendable(o, old) {
			after[o.Name] = append(after[o.Name], checksum(old))
		}
	}

	// The checksums come first and cover both versions, so that nothing looks edited after a kill.
	err = Replace(filepath.Join(dir, writtenFile), Private, func(w io.Writer) error { return json.NewEncoder(w).Encode(after) })
	if err != nil {
		return nil, err
	}
	for i, o := range outputs {
		file := userfile.File{Path: filepath.Join(dir, o.Name), Mode: Private}
		file.Expendable = func(old []byte) bool { return before.expendable(o, old) }
		var kept string
		var failure error
		if o.Write == nil {
			kept, failure = discard(file)
		} else {
			kept, failure = Update(file, contents[i].Bytes())
		}
		if kept != "" {
			notes = append(notes, fmt.Sprintf("%s may have been changed by hand; that version is kept as %s", o.Name, filepath.Base(kept)))
		}
		err = errors.Join(err, failure)
	}
	return notes, err
}

func (w Written) expendable(o Output, old []byte) bool {
	return w.Has(o.Name, old) || w[o.Name] == nil && !o.Table
}

// Update is userfile's Replace as a Change, and names the file in an error.
func Update(file userfile.File, content []byte) (kept string, err error) {
	err = Change(file.Path, func() (err error) {
		kept, err = file.Replace(content)
		return err
	})
	if err != nil {
		return kept, fmt.Errorf("cannot write %s: %w", file.Path, Reason(err))
	}
	return kept, nil
}

func discard(file userfile.File) (kept string, err error) {
	if kept, err = file.Keep(); err != nil {
		return "", err
	}
	return kept, RemoveAll(file.Path)
}
