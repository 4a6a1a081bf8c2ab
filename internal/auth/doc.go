// Package auth controls access to nodes. With mutual TLS every process has a
// certificate that contains its name and roles. Calls of Control may also need a token,
// with or without TLS.
//
// identity.go loads a directory with cert.pem, key.pem and ca.pem and provides the TLS
// credentials of both ends; issue.go creates such directories for a test bank;
// authorize.go checks roles and token of a call; client.go is the client's side.
// docs/reference/operations.md describes certificates of other authorities.
package auth

import "slices"

// The roles of a certificate: its organizational units (OU).
const (
	RolePeer    = "peer"    // a node of the bank, named by the common name (CN)
	RoleClient  = "client"  // may call Bank
	RoleControl = "control" // may call Control
	RoleInspect = "inspect" // may call Inspect
)

// driverRoles are the roles of a program that runs test sets.
var driverRoles = []string{RoleClient, RoleControl, RoleInspect}

// Missing returns the first role that a program that runs test sets needs and this
// identity lacks, or "". Without any role that this package knows, only the nodes can
// decide, and Missing returns "" too.
func (i *Identity) Missing() string {
	known := false
	for _, r := range append([]string{RolePeer}, driverRoles...) {
		known = known || slices.Contains(i.Roles, r)
	}
	for _, r := range driverRoles {
		if known && !slices.Contains(i.Roles, r) {
			return r
		}
	}
	return ""
}
