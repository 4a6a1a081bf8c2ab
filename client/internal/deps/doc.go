// Package deps downloads the dependencies that a submission declares, and makes them available to its
// offline build. docs/dependencies.md describes it for users.
//
// The package manager has a network, so it never sees the submission. It gets a declaration: the project
// files, rewritten without scripts, plugins, registries and URLs. What it downloads becomes a layer of the
// store, named by the hash of the declaration and never changed afterwards. Builds read a layer, or write
// to a copy of it. Go modules and compiled packages are also pooled between layers, since they are
// addressed by version and by content.
//
//	store.go, fetch.go   layers; running a package manager in a sandbox
//	source.go            reading a submission
//	golang.go, gocache.go, npm.go, python.go, maven.go, cargo.go
package deps
