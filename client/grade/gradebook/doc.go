// Package gradebook writes the files of a whole class: the gradebook, the class page, and what goes back to the course site.
package gradebook
