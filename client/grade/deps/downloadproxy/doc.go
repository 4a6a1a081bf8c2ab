// Package downloadproxy is the one way out of a build's sandbox: an HTTP proxy that passes downloads from the
// registries and stores them. docs/reference/dependencies.md describes it for users.
//
// A build asks for the public URL of a registry, and trusts the proxy's own certificate authority. The proxy
// takes only the URL from a request, and asks the machine's mirror of that registry with a request of its own.
// It keeps three rules:
//
//   - What builds without the proxy builds with it. A slow download streams (stream.go), and a failure keeps its
//     status (failure.go).
//   - Only a file that was checked serves other submissions (check.go). What may be bad is asked for again (renew.go).
//   - No login reaches a build, a log or the store (login.go).
//
// The store has each file once, by its hash, and three lists of answers that name files:
//
//   - A record has all that one submission got. It is asked first, so a regrading gets the same answers.
//   - The shared answers save downloads. They serve only a proxy that may fetch.
//   - The imported answers come from a store of an earlier release, and serve everyone.
package downloadproxy
