// Package indexed answers the questions about the record of a set that checks and causes share. It decides nothing.
package indexed
