// Package consoles tests whole runs of banks that are operated through their own client, most of them in virtual time.
package consoles
