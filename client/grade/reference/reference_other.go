//go:build !linux

package reference

// Search needs Linux.
func Search() Result { return NotSearched }
