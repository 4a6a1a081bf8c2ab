// Package store keeps the directory of a class: its lock, its secret, and each submission's grade.json.
package store
