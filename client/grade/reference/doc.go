// Package reference recognises the reference server and its source, which submissions must not use.
package reference
