package cli

import (
	"paxbank/client/harness"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
)

// replace writes a file that the user has named, and says where its earlier content is.
func (d *cli) replace(file userfile.File, content []byte) error {
	kept, err := file.Replace(content)
	return d.noteKept(file.Path, kept, err)
}

// keep is replace for a file that is written later, and more than once. An empty path names no file.
func (d *cli) keep(path string) error {
	kept, err := userfile.File{Path: path}.Keep()
	return d.noteKept(path, kept, err)
}

func (d *cli) noteKept(path, kept string, err error) error {
	if kept != "" {
		d.note("%s", userfile.Note(path, harness.Shown(kept)))
	}
	if err != nil {
		return usage("%s cannot be written: %w", path, textfmt.Reason(err))
	}
	return nil
}
