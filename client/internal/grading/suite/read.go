package suite

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"paxbank/client/yamlfile"
)

// reader reads the fields of a suite. An absent field keeps its default.
type reader struct{ yamlfile.Reader }

func (r *reader) boolean(f yamlfile.Fields, key string, to *bool) {
	n := f[key]
	if n == nil {
		return
	}
	v, err := strconv.ParseBool(n.Value)
	if n.Kind != yaml.ScalarNode || n.Tag != "!!bool" || err != nil {
		r.Bad(n.Line, "%s must be true or false, got %q", key, n.Value)
		return
	}
	*to = v
}

// maxPoints is the maximum for one section, so that sums stay exact.
const maxPoints = 1e6

func (r *reader) points(f yamlfile.Fields, key string, to *float64) {
	n := f[key]
	if n == nil {
		return
	}
	v, err := strconv.ParseFloat(n.Value, 64)
	if n.Kind != yaml.ScalarNode || err != nil || !(v >= 0 && v <= maxPoints) {
		r.Bad(n.Line, "%s must be a number of points such as 10 or 2.5, got %q", key, n.Value)
		return
	}
	*to = v
}

func (r *reader) duration(f yamlfile.Fields, key string, to *time.Duration, least, most time.Duration) {
	n := f[key]
	if n == nil {
		return
	}
	v, err := time.ParseDuration(n.Value)
	if n.Kind != yaml.ScalarNode || err != nil || v < least || v > most {
		r.Bad(n.Line, "%s must be a duration from %s to %s, such as 90s or 5m, got %q", key, least, most, n.Value)
		return
	}
	*to = v
}

var sizePattern = regexp.MustCompile(`^([0-9]{1,9})\s*(B|KiB|MiB|GiB)$`)

// size stores a number of bytes, written with a unit.
func (r *reader) size(f yamlfile.Fields, key string, to *int64) {
	n := f[key]
	if n == nil {
		return
	}
	m := sizePattern.FindStringSubmatch(n.Value)
	if n.Kind != yaml.ScalarNode || m == nil {
		r.Bad(n.Line, "%s must be a size with its unit, such as 200MiB, got %q", key, n.Value)
		return
	}
	v, _ := strconv.ParseInt(m[1], 10, 64) // nine digits always fit
	*to = v << map[string]int{"B": 0, "KiB": 10, "MiB": 20, "GiB": 30}[m[2]]
}

// OnlyComments reports whether a YAML file has no content so far.
func OnlyComments(data []byte) bool {
	return !slices.ContainsFunc(strings.Split(strings.TrimPrefix(string(data), "\ufeff"), "\n"), func(line string) bool {
		content, _, _ := strings.Cut(line, "#")
		return strings.TrimSpace(content) != ""
	})
}
