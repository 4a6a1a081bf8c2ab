package harness

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// bankDirs are the directories of one copy of the bank.
type bankDirs struct {
	logs string // has a file with the output of each process
	data string // has what the processes store
}

// ConsoleFile is the file in the run directory that has what a student's own client program (its console) printed.
const ConsoleFile = "nodes/console.log"

// BankDirs returns the directories, below scratch, in which a run keeps the data and the logs of its bank.
func BankDirs(scratch string) (data, logs string) {
	first := firstBankDirs(scratch)
	return first.data, first.logs
}

// firstBankDirs returns the directories, below scratch, of the copy of the bank that every run has.
func firstBankDirs(scratch string) bankDirs {
	return bankDirs{logs: filepath.Join(scratch, "nodes"), data: filepath.Join(scratch, "data")}
}

// extraNodesDirs returns the directories, below scratch, of a further bank of nodes. These are numbered from 2.
func extraNodesDirs(scratch string, number int) bankDirs {
	first := firstBankDirs(scratch)
	return bankDirs{
		logs: filepath.Join(first.logs, fmt.Sprintf("group-%d", number)),
		data: fmt.Sprintf("%s-%d", first.data, number),
	}
}

// extraConsoleDirs returns the directories, below scratch, of a further copy of a student's project that runs through
// its own client program. These copies are numbered from 1.
func extraConsoleDirs(scratch string, number int64) bankDirs {
	first := firstBankDirs(scratch)
	name := fmt.Sprintf("ahead-%d", number)
	return bankDirs{logs: filepath.Join(first.logs, name), data: first.data + "-" + name}
}

// moveLogs appends each file of the directory from to the file of the same name in the directory to, and then removes
// from. It does nothing if from does not exist.
func moveLogs(from, to string) error {
	files, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	for _, file := range files {
		appendErr := appendFile(filepath.Join(from, file.Name()), filepath.Join(to, file.Name()))
		err = errors.Join(err, appendErr)
	}
	if err != nil {
		return fmt.Errorf("writing results: %w", err)
	}
	return os.RemoveAll(from)
}

// appendFile copies the file from to the end of the file to, which it creates if necessary.
func appendFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()

	out, err := os.OpenFile(to, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}

	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
