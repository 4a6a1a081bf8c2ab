// Package onboth has the checks that sets on nodes and sets on consoles share.
package finding
