package store

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"

	"paxbank/client/console/recipe"
	"paxbank/client/grade/disk"
)

// A search only saves time. One that cannot be read is made again.

// SearchDir returns the folder of a class with the search for a submission's commands, and with its logs.
func SearchDir(class, name string) string { return filepath.Join(class, "searches", name) }

const searchFile = "search.json"

// ReadSearch returns the search for a submission's commands, or nil.
func ReadSearch(class, name string) *recipe.Record {
	data, _ := os.ReadFile(filepath.Join(SearchDir(class, name), searchFile))
	var record *recipe.Record
	if json.Unmarshal(data, &record) != nil {
		return nil
	}
	return record
}

// WriteSearch stores the search for a submission's commands.
func WriteSearch(class, name string, record *recipe.Record) error {
	dir := SearchDir(class, name)
	if err := disk.MakeDir(dir); err != nil {
		return err
	}
	return disk.Replace(filepath.Join(dir, searchFile), disk.Private, func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", "  ")
		return encoder.Encode(record)
	})
}
