package describe

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
	"paxbank/internal/atomicfile"
)

// The files of a recording have the path of its description, with these endings.
const (
	// DraftEnding has the description so far, for people.
	DraftEnding = ".draft"
	// SessionEnding has a Draft.
	SessionEnding = ".session"
)

const schema = "paxbank.sitting/1"

// Draft is what a recording has come to.
type Draft struct {
	Schema string `json:"schema"`
	// Flags are the fields that the command line gave, and Base those together with what the person said. Both are YAML.
	Flags string `json:"flags"`
	Base  string `json:"base"`
	// Taught are the patterns of the fields that take a list.
	Taught    map[string][]string   `json:"taught,omitzero"`
	Recording *transcript.Recording `json:"recording,omitzero"`
	// Saved is the description that was saved unconfirmed. The next recording begins with its trial run.
	Saved string `json:"saved,omitzero"`
	// Written is what the recording has last put into the file with DraftEnding. Anything else there is a person's.
	Written string `json:"written,omitzero"`
	// Aside: the recording was set aside, and has only Written.
	Aside bool `json:"aside,omitzero"`
	// TestSet is a hash of the test set that the recording was made with.
	TestSet string `json:"testset,omitzero"`
	// Removed are the learned fields that the person does not want.
	Removed []string `json:"removed,omitzero"`

	stored []string // the typed lines that its file has
}

// ReadDraft returns the draft of the description at a path, or nil if there is none.
func ReadDraft(description string) (*Draft, error) {
	path := description + SessionEnding
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	d := &Draft{}
	if err == nil {
		err = json.Unmarshal(data, d)
	}
	if err == nil && d.Schema != schema {
		err = fmt.Errorf("its format is %q, and not %s", d.Schema, schema)
	}
	if err == nil {
		_, err = parse(d.Base)
	}
	if err != nil {
		return nil, fmt.Errorf("the recording %s cannot be read: %w; remove it to begin anew", path, err)
	}
	d.stored = d.typed()
	return d, nil
}

// Write saves the draft beside the description at a path. A recording that it does not continue gets a copy: the
// program may have ended while the earlier lines were typed again.
func (d *Draft) Write(description string) error {
	typed := d.typed()
	if continues := len(typed) >= len(d.stored) && slices.Equal(typed[:len(d.stored)], d.stored); !continues {
		if _, err := personsFile(description + SessionEnding).Keep(); err != nil {
			return err
		}
	}
	d.stored = typed
	d.Schema = schema
	data, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return WriteFile(description+SessionEnding, string(data))
}

// RemoveDraft removes the files of a recording that have these endings.
func RemoveDraft(description string, endings ...string) (err error) {
	for _, ending := range endings {
		if removing := os.Remove(description + ending); !errors.Is(removing, fs.ErrNotExist) {
			err = errors.Join(err, removing)
		}
	}
	return err
}

// WriteFile replaces a file as a whole, so that Ctrl-C leaves no half of one.
func WriteFile(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o770); err != nil {
		return err
	}
	return atomicfile.WriteBytes(path, 0o660, []byte(text))
}

// set replaces fields of Base, unless the result is no valid description.
func (d *Draft) set(fields ...transcript.Field) error {
	return d.setBase(transcript.WithFields(d.Base, fields...))
}

// baseName stands for Base in errors, in place of the name of a file.
const baseName = "the description"

// placeInBase begins each error of parse. The person has never seen Base, so its lines mean nothing to them.
var placeInBase = regexp.MustCompile(`(?m)^` + baseName + `(:\d+)*: `)

func (d *Draft) setBase(base string) error {
	if _, err := parse(base); err != nil {
		return errors.New(placeInBase.ReplaceAllString(err.Error(), ""))
	}
	d.Base = base
	return nil
}

// given returns Base, which is always valid.
func (d *Draft) given() *transcript.Console {
	c, _ := parse(d.Base)
	return c
}

func (d *Draft) typed() (lines []string) {
	if d.Recording != nil {
		for _, t := range d.Recording.Typed {
			lines = append(lines, t.Line)
		}
	}
	return lines
}

func parse(text string) (*transcript.Console, error) {
	return transcript.ParseConsole(baseName, []byte(cmp.Or(text, "{}")))
}
