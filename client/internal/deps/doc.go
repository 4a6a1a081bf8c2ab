// Package deps downloads the dependencies that a submission declares, and makes them available to its
// offline build. docs/dependencies.md describes it for users.
//
// A package manager has a network, so it never sees the submission. It gets a declaration: the project
// files, rewritten without scripts, plugins, registries and URLs. Maven and Gradle cannot resolve a project
// without running code that it names, so they get no network at all: this package reads their repositories
// itself, and learns the rest from what an offline build says it misses.
//
// What is downloaded becomes a layer of the store, named by the hash of the declaration and never changed
// afterwards. Builds read a layer, or write to a copy of it. Go modules, compiled Go packages and Java's
// files are also pooled between layers, since they are addressed by version and by content. A build
// sees only its own part of a pool.
//
//	store.go, fetch.go   layers; running a package manager in a sandbox
//	source.go            reading a submission
//	golang.go, gocache.go, npm.go, python.go, cargo.go
//	java.go              the layer of Maven and Gradle, and what their builds miss
//	maven.go, gradle.go  what each declares, and how it is pointed at the layer
//	coordinate.go, pom.go, resolve.go, repository.go   reading Maven repositories
package deps
