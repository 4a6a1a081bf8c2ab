// Package testsets embeds the shipped test sets, for clients that are installed without the repository.
package testsets

import "embed"

// Files has the test sets with their expected results and topologies.
//
//go:embed *.csv *.yaml steps
var Files embed.FS

// LastSteps maps the names that steps/README.md uses for its last test sets to their names in Files.
func LastSteps() map[string]string {
	return map[string]string{
		"steps/9-course.csv":          "course.csv",
		"steps/9-course.expected.csv": "course.expected.csv",
		"steps/10-midflight.csv":      "midflight.csv",
		"steps/10-traffic.csv":        "traffic.csv",
	}
}
