// Package causes finds the mistakes that explain failed findings. explain.go collects all that fit, forms.go says how they
// came about, and group*.go is for consoles. No verdict depends on this package.
package causes
