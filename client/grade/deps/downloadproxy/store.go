package downloadproxy

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
)

// answer is what a registry has said about a URL.
type answer struct {
	// Hash names the content. It is "" if the registry does not have the URL.
	Hash string `json:"sha256,omitempty"`
	Type string `json:"type,omitempty"`
	// From is the URL that gave an index, after redirects. Its links are relative to that.
	From string `json:"from,omitempty"`
	// Check and Size are missing in the answers of releases up to 0.5.0.
	Check check `json:"check,omitempty"`
	Size  int64 `json:"size,omitempty"`
}

// store is the directory of a store. Processes may share it, since every file appears by renaming.
type store string

// The parts of a store.
const (
	filesDir    = "files"
	recordsDir  = "records"
	sharedDir   = "shared"
	importedDir = "imported"
)

func (s store) file(a answer) string {
	return filepath.Join(string(s), filesDir, filepath.Base(a.Hash))
}

func (s store) path(dir, name string) string {
	return filepath.Join(string(s), dir, fmt.Sprintf("%x.json", sha256.Sum256([]byte(name))))
}

// has reports whether the content of an answer is still there, and whole.
func (s store) has(a answer) bool {
	info, err := os.Stat(s.file(a))
	return a.Hash == "" || err == nil && (a.Size == 0 || a.Size == info.Size())
}

// lookUp returns a shared or imported answer. A damaged one counts as none.
func (s store) lookUp(dir, name string) (a answer, ok bool) {
	if s == "" {
		return a, false
	}
	text, err := os.ReadFile(s.path(dir, name))
	return a, err == nil && json.Unmarshal(text, &a) == nil && a.Hash != "" && s.has(a)
}

// share sets the shared answer for a name.
func (s store) share(name string, a answer) error { return s.writeJSON(s.path(sharedDir, name), a) }

// record returns the answers of an owner, by request.
func (s store) record(owner string) (map[string]answer, error) {
	answers := map[string]answer{}
	if s == "" {
		return answers, nil
	}
	file := s.path(recordsDir, owner)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return answers, nil
	}
	if err != nil {
		return nil, err
	}
	var stored map[string]answer
	if err := json.Unmarshal(text, &stored); err != nil {
		return nil, fmt.Errorf("%s is damaged; delete it, and grade with --fetch: %w", file, err)
	}
	maps.Copy(answers, stored)
	return answers, nil
}

// addToRecord adds answers to those of an owner, and replaces older ones.
func (s store) addToRecord(owner string, answers map[string]answer) error {
	all, err := s.record(owner)
	if err != nil {
		return err
	}
	maps.Copy(all, answers)
	return s.writeJSON(s.path(recordsDir, owner), all)
}

func (s store) writeJSON(file string, value any) error {
	return s.write(func(f *os.File) (string, error) { return file, json.NewEncoder(f).Encode(value) })
}

// add stores the content that fill writes, whole or not at all, and returns its hash.
func (s store) add(fill func(*os.File) error) (hash string, err error) {
	err = s.write(func(f *os.File) (string, error) {
		if err := fill(f); err != nil {
			return "", err
		}
		sum := sha256.New()
		_, err := io.Copy(sum, contentOf(f))
		hash = fmt.Sprintf("%x", sum.Sum(nil))
		return s.file(answer{Hash: hash}), err
	})
	return hash, err
}

// contentOf reads an open file from its start.
func contentOf(f *os.File) *io.SectionReader { return io.NewSectionReader(f, 0, sizeOf(f)) }

func sizeOf(f *os.File) int64 {
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// write makes a file appear at once. fill returns its name, which may depend on the content.
func (s store) write(fill func(*os.File) (string, error)) error {
	if err := os.MkdirAll(string(s), 0o770); err != nil {
		return err
	}
	f, err := os.CreateTemp(string(s), "incoming-")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	file, err := fill(f)
	if err := errors.Join(err, f.Chmod(0o644), f.Close()); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o775); err != nil {
		return err
	}
	return os.Rename(f.Name(), file)
}

// Import adds a file to the store in dir that serves every submission, also without fetching.
func Import(dir, url, contentType string, content []byte) error {
	name, err := Normal(url)
	if err != nil {
		return nil // no build can ask for it
	}
	s := store(dir)
	if _, ok := s.lookUp(importedDir, name); ok {
		return nil
	}
	hash, err := s.add(func(f *os.File) error {
		_, err := f.Write(content)
		return err
	})
	if err != nil {
		return err
	}
	return s.writeJSON(s.path(importedDir, name), answer{Hash: hash, Type: contentType, From: name})
}
