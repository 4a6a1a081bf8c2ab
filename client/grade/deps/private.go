package deps

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/grade/disk"
)

// The store is for staff, since it has what was fetched with their logins. No program of a submission needs to enter
// it: bubblewrap mounts what it may see, and without namespaces it gets copies.

// storeMode is that of the store and of its parts, before the umask.
const storeMode = 0o770

// makeStore creates the store, and those of its parts that downloads go to.
func makeStore(store string) error {
	return errors.Join(os.MkdirAll(filepath.Dir(store), 0o775),
		os.MkdirAll(filepath.Join(store, proxyDir), storeMode), os.MkdirAll(filepath.Join(store, goPool), storeMode))
}

// CloseStore closes the parts of a store to the users outside its group, and returns those that stay open. It leaves
// the directory itself alone, which the user may have chosen and use for other things. store may be "".
// cratesDir stays open too, because programs get it as one mount, and read it as other users.
func CloseStore(store string) (open []string) {
	entries, _ := os.ReadDir(store) // there may be none yet
	for _, e := range entries {
		isPart := slices.Contains([]string{proxyDir, goPool}, e.Name()) || releasedLayer.MatchString(e.Name())
		if dir := filepath.Join(store, e.Name()); isPart && disk.CloseToOthers(dir) != nil {
			open = append(open, dir)
		}
	}
	return open
}
