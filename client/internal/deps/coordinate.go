package deps

import (
	"cmp"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// coordinate names a file of a Maven repository.
type coordinate struct {
	group, name string
	version     string // may be a range, or a pattern of Gradle such as 1.+
	// extension is "" for the artifact's main file, whose kind its POM says.
	extension, classifier string
}

// platform is this system as the classifier of a native program, such as linux-x86_64.
var platform = strings.Replace(runtime.GOOS, "darwin", "osx", 1) + "-" +
	cmp.Or(map[string]string{"amd64": "x86_64", "arm64": "aarch_64"}[runtime.GOARCH], runtime.GOARCH)

// segment matches what is safe in a path and in a URL: words, joined by single dots.
var segment = regexp.MustCompile(`^\w[\w+-]*(\.[\w+-]+)*$`)

const maxSegment = 128

func isSegment(text string) bool { return len(text) <= maxSegment && segment.MatchString(text) }

// wellFormed reports whether the coordinate stays inside a repository. Releases are all that is fetched.
func (c coordinate) wellFormed() bool {
	return isSegment(c.group) && isSegment(c.name) && isSegment(c.version) && !strings.HasSuffix(c.version, "-SNAPSHOT") &&
		isSegment(cmp.Or(c.extension, "jar")) && isSegment(cmp.Or(c.classifier, "none"))
}

// artifact names all versions.
func (c coordinate) artifact() string { return c.group + ":" + c.name }

// dir is the directory of all versions.
func (c coordinate) dir() string { return strings.ReplaceAll(c.group, ".", "/") + "/" + c.name }

func (c coordinate) as(extension, classifier string) coordinate {
	c.extension, c.classifier = extension, classifier
	return c
}

func (c coordinate) file() string {
	name := c.name + "-" + c.version
	if c.classifier != "" {
		name += "-" + c.classifier
	}
	return path.Join(c.dir(), c.version, name+"."+c.extension)
}

// String is in the notation of Maven's protobuf plugins, which parseCoordinate reads.
func (c coordinate) String() string {
	return strings.TrimRight(strings.Join([]string{c.group, c.name, c.version, c.extension, c.classifier}, ":"), ":")
}

// parseCoordinate reads GROUP:NAME[:VERSION[:EXTENSION[:CLASSIFIER]]].
func parseCoordinate(text string) (c coordinate, ok bool) {
	parts := strings.Split(text, ":")
	if len(parts) < 2 || len(parts) > 5 {
		return c, false
	}
	parts = append(parts, "", "", "")
	return coordinate{parts[0], parts[1], parts[2], parts[3], parts[4]}, isSegment(parts[0]) && isSegment(parts[1])
}

// latest is the version that stands for the newest release.
const latest = "+"

var (
	versionRange = regexp.MustCompile(`([\[(\]])\s*([^,\[\]()\s]*)\s*(,?)\s*([^,\[\]()\s]*)\s*([\])\[])`)
	versionToken = regexp.MustCompile(`\d+|[A-Za-z]+`)
	preRelease   = regexp.MustCompile(`(?i)alpha|beta|snapshot|preview|[.-](rc|cr|m|ea)[.-]?\d*$`)
)

// isDynamic reports whether the list of versions decides what a version means.
func isDynamic(version string) bool {
	return strings.HasSuffix(version, "+") || strings.ContainsAny(version, "[]()") || slices.Contains([]string{"latest.release", "LATEST", "RELEASE"}, version)
}

// admits reports whether a dynamic version can mean a certain one.
func admits(dynamic, version string) bool {
	ranges := versionRange.FindAllStringSubmatch(dynamic, -1)
	if ranges == nil {
		prefix, isPattern := strings.CutSuffix(dynamic, "+")
		return !isPattern || strings.HasPrefix(version, prefix)
	}
	return slices.ContainsFunc(ranges, func(m []string) bool {
		opening, from, comma, to, closing := m[1], m[2], m[3], m[4], m[5]
		if comma == "" {
			return version == from+to
		}
		above, below := compareVersions(version, from), compareVersions(to, version)
		return (from == "" || above > 0 || above == 0 && opening == "[") && (to == "" || below > 0 || below == 0 && closing == "]")
	})
}

// newest returns the newest version that a dynamic one admits, or "". A release is preferred to a preview.
func newest(dynamic string, versions []string) (best string) {
	for _, v := range versions {
		if !admits(dynamic, v) {
			continue
		}
		switch preview, bestPreview := preRelease.MatchString(v), preRelease.MatchString(best); {
		case best == "", bestPreview && !preview, preview == bestPreview && compareVersions(v, best) > 0:
			best = v
		}
	}
	return best
}

// compareVersions compares numbers as numbers. A word sorts before a number, and before the end.
func compareVersions(a, b string) int {
	x, y := versionToken.FindAllString(a, -1), versionToken.FindAllString(b, -1)
	value := func(tokens []string, i int) (int, string) {
		if i >= len(tokens) {
			return 0, ""
		}
		if n, err := strconv.Atoi(tokens[i]); err == nil {
			return n, ""
		}
		return -1, strings.ToLower(tokens[i])
	}
	for i := range max(len(x), len(y)) {
		n, s := value(x, i)
		m, t := value(y, i)
		if order := cmp.Or(cmp.Compare(n, m), cmp.Compare(s, t)); order != 0 {
			return order
		}
	}
	return 0
}
