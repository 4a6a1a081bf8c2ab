package arch

import (
	"fmt"
	"slices"
	"strings"
)

// folders are those of the client, in their order. A folder imports only itself and those before it.
var folders = []string{
	"support", "input", "record", "judge", "nodes", "console", "report",
	"harness", "bench", "explore", "grade", "cli", "e2e",
}

// folderOf returns the client's folder that holds a package, and false for a package outside of these folders.
func folderOf(path string) (string, bool) {
	below, inClient := strings.CutPrefix(path, "client/")
	folder, _, _ := strings.Cut(below, "/")
	return folder, inClient
}

// checkFolders finds the client's packages that lie in no known folder, or import a later one.
func checkFolders(pkgs []*pkg) (findings []string) {
	for _, p := range pkgs {
		own, inClient := folderOf(p.local())
		if !inClient {
			continue
		}
		place := slices.Index(folders, own)
		if place < 0 {
			findings = append(findings, fmt.Sprintf("%s is in none of the client's folders", p.local()))
			continue
		}
		for _, imported := range p.Imports {
			other, inClient := folderOf(local(imported))
			if inClient && slices.Index(folders, other) > place {
				findings = append(findings, fmt.Sprintf("%s must not import %s: %s comes after %s", p.local(), local(imported), other, own))
			}
		}
	}
	return findings
}
