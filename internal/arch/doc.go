// Package arch tests the rules of ARCHITECTURE.md: which packages are pure, which
// packages may import which, and a few rules about text. The tests read the import
// graph and the syntax trees of the whole module.
//
// The rules are tables: the client's folders in folders.go, packages and imports in rules.go,
// and the directories that may be deleted in removals.go.
// graph.go checks imports, purity.go and text.go single files, and messages.go that no code reads our messages. Each check also has a
// test with input that violates it, so that a check that can no longer fail is noticed.
package arch
