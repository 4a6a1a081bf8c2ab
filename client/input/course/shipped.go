package course

import (
	"embed"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

//go:embed courses/*.yaml
var files embed.FS

// Names returns the names of the shipped courses.
func Names() []string {
	entries, err := files.ReadDir("courses")
	if err != nil {
		panic(err) // the directory is embedded
	}
	var names []string
	for _, e := range entries {
		names = append(names, strings.TrimSuffix(e.Name(), ".yaml"))
	}
	slices.Sort(names)
	return names
}

// like returns the shipped courses with the same clusters, with these names of items or, without
// names, as many items, and with the same initial balance if that is certain.
func like(t *topology.Topology, names []string, balance bool) []string {
	var found []string
	for _, name := range Names() {
		data, _ := Shipped(name)
		c, err := Parse(name, data)
		if err != nil || c.Byzantine() || c.Sets == One {
			continue
		}
		other, err := c.Topology(nil, Bank{})
		if err != nil || len(other.Clusters) != len(t.Clusters) || len(other.Nodes()) != len(t.Nodes()) || balance && other.InitialBalance != t.InitialBalance {
			continue
		}
		missing := slices.ContainsFunc(names, func(n string) bool { return !slices.Contains(c.ItemNames, n) })
		if !missing && (len(names) > 0 || len(c.ItemNames) == 0 && lastItem(other) == lastItem(t)) {
			found = append(found, name)
		}
	}
	return found
}

// IsFile reports whether the value of --course names a file, rather than a shipped course or the
// content of a course file in braces.
func IsFile(value string) bool {
	return value != "" && !isContent(value) && !slices.Contains(Names(), value)
}

func isContent(value string) bool { return strings.HasPrefix(strings.TrimSpace(value), "{") }

// Source returns the content that the value of --course names, unless it names a file.
func Source(value string) (data []byte, ok bool) {
	if isContent(value) {
		return []byte(value), true
	}
	return Shipped(value)
}

// Shipped returns the file of a shipped course.
func Shipped(name string) (data []byte, ok bool) {
	data, err := files.ReadFile("courses/" + name + ".yaml")
	return data, err == nil
}
