package intake

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/internal/textfile"
)

// maxScript is the size up to which a script is rewritten. Larger ones carry data.
const maxScript = 1 << 20

// Repair makes the scripts and programs in a copy of a submission runnable, and says what it changed.
func Repair(dir string) (notes []string, err error) {
	var converted, marked, removed []string
	err = filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		name := filepath.ToSlash(file[len(dir)+1:])
		if isJunk(name) { // compilers take ._Main.java for source
			removed = append(removed, name)
			return os.Remove(file)
		}
		head, err := readHead(file)
		info, statErr := d.Info()
		if err = errors.Join(err, statErr); err != nil {
			return err
		}
		// #![…] is an attribute of Rust.
		script := bytes.HasPrefix(head, []byte("#!")) && !bytes.HasPrefix(head, []byte("#![")) || filepath.Ext(name) == ".sh"
		program := bytes.HasPrefix(head, []byte("\x7fELF")) && filepath.Ext(name) != ".o"
		if (script || strings.EqualFold(d.Name(), "makefile") || filepath.Ext(name) == ".mk") && info.Size() <= maxScript {
			if changed, err := toUnixText(file); err != nil {
				return err
			} else if changed {
				converted = append(converted, name)
			}
		}
		if (script || program) && info.Mode()&0o100 == 0 {
			marked = append(marked, name)
			return os.Chmod(file, 0o755)
		}
		return nil
	})
	notes = appendList(notes, "converted from Windows line endings", converted)
	notes = appendList(notes, "made executable", marked)
	return appendList(notes, "removed system files", removed), err
}

func readHead(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, 16))
	return []byte(textfile.Decode(head)), err
}

func toUnixText(file string) (changed bool, err error) {
	text, err := os.ReadFile(file)
	unix := strings.ReplaceAll(textfile.Decode(text), "\r\n", "\n")
	if err != nil || unix == string(text) || textfile.IsBinary(unix) {
		return false, err
	}
	return true, os.WriteFile(file, []byte(unix), 0o644)
}
