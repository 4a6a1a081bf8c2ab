// Package flood has only tests: the client as users build it, against nodes and files
// that want all of its memory.
package flood
