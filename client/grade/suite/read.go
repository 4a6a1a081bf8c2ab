package suite

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/textfile"
	"paxbank/internal/yamlfile"
)

// reader reads the fields of a suite. An absent field keeps its default.
type reader struct{ yamlfile.Reader }

// scalar stores a field that parse accepts. form says what it accepts.
func scalar[T any](r *reader, f yamlfile.Fields, key string, to *T, form string, parse func(*yaml.Node) (T, bool)) {
	n := f[key]
	if n == nil {
		return
	}
	v, ok := parse(n)
	if n.Kind != yaml.ScalarNode || !ok {
		r.Bad(n.Line, "%s must be %s, got %q", key, form, n.Value)
		return
	}
	*to = v
}

func (r *reader) boolean(f yamlfile.Fields, key string, to *bool) {
	scalar(r, f, key, to, "true or false", func(n *yaml.Node) (bool, bool) {
		v, err := strconv.ParseBool(n.Value)
		return v, n.Tag == "!!bool" && err == nil
	})
}

// maxPoints is the maximum for one section, so that sums stay exact.
const maxPoints = 1e6

func (r *reader) points(f yamlfile.Fields, key string, to *float64) {
	scalar(r, f, key, to, "a number of points such as 10 or 2.5", func(n *yaml.Node) (float64, bool) {
		v, err := strconv.ParseFloat(n.Value, 64)
		return v, err == nil && v >= 0 && v <= maxPoints
	})
}

func (r *reader) duration(f yamlfile.Fields, key string, to *time.Duration, least, most time.Duration) {
	form := fmt.Sprintf("a duration from %s to %s, such as 90s or 5m", least, most)
	scalar(r, f, key, to, form, func(n *yaml.Node) (time.Duration, bool) {
		v, err := time.ParseDuration(n.Value)
		return v, err == nil && v >= least && v <= most
	})
}

var sizePattern = regexp.MustCompile(`^([0-9]{1,9})\s*(B|KiB|MiB|GiB)$`)

// size stores a number of bytes, written with a unit.
func (r *reader) size(f yamlfile.Fields, key string, to *int64) {
	scalar(r, f, key, to, "a size with its unit, such as 200MiB", func(n *yaml.Node) (int64, bool) {
		m := sizePattern.FindStringSubmatch(n.Value)
		if m == nil {
			return 0, false
		}
		v, _ := strconv.ParseInt(m[1], 10, 64) // nine digits always fit
		return v << map[string]int{"B": 0, "KiB": 10, "MiB": 20, "GiB": 30}[m[2]], true
	})
}

// OnlyComments reports whether a YAML file has no content so far.
func OnlyComments(data []byte) bool {
	text, err := textfile.Read(data)
	return err == nil && !slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool {
		content, _, _ := strings.Cut(line, "#")
		return strings.TrimSpace(content) != ""
	})
}
