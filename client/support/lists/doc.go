// Package lists has the operations on lists that the packages of the judge share.
package lists
