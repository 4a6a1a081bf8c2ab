package deps

import (
	"cmp"
	"encoding/xml"
	"io"
	"regexp"
	"slices"
	"strings"
)

// element is a part of an XML file. A nil one has no children and no text.
type element struct {
	XMLName  xml.Name
	Text     string     `xml:",chardata"`
	Children []*element `xml:",any"`
}

func parseXML(text string) (*element, error) {
	d := xml.NewDecoder(strings.NewReader(strings.ToValidUTF8(text, "?")))
	d.Strict, d.Entity = false, xml.HTMLEntity                                         // as Maven, for the names of developers
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // coordinates are ASCII
	var root element
	if err := d.Decode(&root); err != nil {
		return nil, err
	}
	return &root, nil
}

// all returns the elements at a path such as "build/plugins/*".
func (e *element) all(path string) (found []*element) {
	if e == nil {
		return nil
	}
	name, rest, deeper := strings.Cut(path, "/")
	for _, child := range e.Children {
		switch {
		case name != "*" && child.XMLName.Local != name:
		case deeper:
			found = append(found, child.all(rest)...)
		default:
			found = append(found, child)
		}
	}
	return found
}

// text returns that of the first element at a path, or "".
func (e *element) text(path string) string {
	if found := e.all(path); found != nil {
		return strings.TrimSpace(found[0].Text)
	}
	return ""
}

// identity returns the coordinate of a POM as it is written.
func (e *element) identity() coordinate {
	return coordinate{group: cmp.Or(e.text("groupId"), e.text("parent/groupId")), name: e.text("artifactId"), version: cmp.Or(e.text("version"), e.text("parent/version"))}
}

// model is a POM with what it inherits.
type model struct {
	// parts are the POM, its profiles, its parent and so on. The first that says something decides.
	parts      []*element
	properties map[string]string
	managed    map[string]dependency // by artifact
}

type dependency struct {
	coordinate
	scope    string
	optional bool
}

func newModel(parts []*element) *model {
	own := parts[0].identity()
	m := &model{parts: parts, managed: map[string]dependency{}, properties: map[string]string{"os.detected.classifier": platform}}
	m.properties["os.detected.name"], m.properties["os.detected.arch"], _ = strings.Cut(platform, "-")
	for _, part := range slices.Backward(parts) {
		for _, p := range part.all("properties/*") {
			m.properties[p.XMLName.Local] = strings.TrimSpace(p.Text)
		}
	}
	for name, value := range map[string]string{
		"groupId": own.group, "artifactId": own.name, "version": own.version,
		"parent.groupId": parts[0].text("parent/groupId"), "parent.version": parts[0].text("parent/version"),
	} {
		m.properties["project."+name], m.properties["pom."+name] = value, value
		m.properties[name] = cmp.Or(m.properties[name], value)
	}
	return m
}

var propertyUse = regexp.MustCompile(`\$\{([^${}]+)\}`)

const (
	// maxExpansions and maxExpanded bound properties that are defined by each other.
	maxExpansions = 8
	maxExpanded   = 1 << 10
)

// expand replaces the uses of variables, whose name is the last group of the pattern that matches.
func expand(text string, use *regexp.Regexp, variables map[string]string) string {
	for range maxExpansions {
		if len(text) > maxExpanded || !strings.Contains(text, "$") {
			break
		}
		expanded := use.ReplaceAllStringFunc(text, func(match string) string {
			value, ok := variables[cmp.Or(use.FindStringSubmatch(match)[1:]...)]
			if !ok || len(value) > maxExpanded {
				return match
			}
			return value
		})
		if expanded == text || len(expanded) > maxExpanded {
			break
		}
		text = expanded
	}
	return text
}

func (m *model) expand(text string) string {
	return strings.TrimSpace(expand(text, propertyUse, m.properties))
}

func (m *model) all(path string) (found []*element) {
	for _, part := range m.parts {
		found = append(found, part.all(path)...)
	}
	return found
}

// dependency reads an element with a groupId, and completes it from dependencyManagement.
func (m *model) dependency(e *element) dependency {
	field := func(name string) string { return m.expand(e.text(name)) }
	d := dependency{coordinate{field("groupId"), field("artifactId"), field("version"), field("type"), field("classifier")}, field("scope"), field("optional") == "true"}
	switch d.extension {
	case "test-jar":
		d.extension, d.classifier = "jar", cmp.Or(d.classifier, "tests")
	case "", "jar", "bundle", "maven-plugin", "ejb":
		if d.extension = ""; d.classifier != "" {
			d.extension = "jar"
		}
	}
	managed := m.managed[d.artifact()]
	d.version, d.scope = cmp.Or(d.version, managed.version), cmp.Or(d.scope, managed.scope)
	return d
}

func (m *model) dependencies() (list []dependency) {
	for _, e := range m.all("dependencies/dependency") {
		list = append(list, m.dependency(e))
	}
	return list
}
