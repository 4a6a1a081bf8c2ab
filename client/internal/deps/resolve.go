package deps

import (
	"cmp"
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"
	"sync"
)

// resolver adds artifacts to a layer, with all that they need. Maven takes the nearest of two versions and
// Gradle the highest, and either obeys exclusions. The resolver takes every version that it meets, and leaves
// the choice to the build.
type resolver struct {
	*repository
	maven  mavenDefaults
	gradle bool                // its metadata is needed too
	local  map[string]*element // the POMs of the submission, by artifact
	wg     sync.WaitGroup

	mu      sync.Mutex
	visited map[visit]bool
	models  map[coordinate]*model
	// A constraint is a version that an artifact gets if something needs it. Both are by artifact.
	needed      map[string][]visit
	constraints map[string][]string
	versions    map[coordinate][]string // in the layer, by group and name
}

// visit is a need for an artifact.
type visit struct {
	coordinate
	origin
	// root: a build resolves it by itself, so its optional dependencies and the versions that it manages count.
	root bool
}

func newResolver(repo *repository) *resolver {
	return &resolver{
		repository: repo, local: map[string]*element{}, visited: map[visit]bool{}, models: map[coordinate]*model{},
		needed: map[string][]visit{}, constraints: map[string][]string{}, versions: map[coordinate][]string{},
	}
}

// companions are artifacts of the same version that a build tool adds while it runs. They only save it a failed build.
var companions = map[string][]string{
	"org.apache.maven.plugins:maven-surefire-plugin":     {"org.apache.maven.surefire:surefire-junit4", "org.apache.maven.surefire:surefire-junit-platform"},
	"org.junit.platform:junit-platform-engine":           {"org.junit.platform:junit-platform-launcher"},
	"org.junit.jupiter:junit-jupiter-api":                {"org.junit.jupiter:junit-jupiter-engine"},
	"org.springframework.boot:spring-boot-gradle-plugin": {"org.springframework.boot:spring-boot-dependencies"},
}

// need adds an artifact in the background. Without a version, it gets those of the constraints.
func (r *resolver) need(ctx context.Context, v visit) {
	r.mu.Lock()
	seen := r.visited[v] || len(r.visited) > 2*maxJavaFiles || r.local[v.artifact()] != nil && !v.missed
	var constrained []string
	if !seen {
		r.visited[v] = true
		unversioned := v
		if unversioned.version, unversioned.missed = "", false; !slices.Contains(r.needed[v.artifact()], unversioned) {
			r.needed[v.artifact()], constrained = append(r.needed[v.artifact()], unversioned), slices.Clone(r.constraints[v.artifact()])
		}
	}
	r.mu.Unlock()
	if seen {
		return
	}
	r.wg.Go(func() { r.visit(ctx, v) })
	for _, version := range constrained {
		other := v
		other.version, other.missed = version, false
		r.need(ctx, other)
	}
}

func (r *resolver) constrain(ctx context.Context, c coordinate) {
	r.mu.Lock()
	var needed []visit
	if c.version != "" && !slices.Contains(r.constraints[c.artifact()], c.version) {
		r.constraints[c.artifact()], needed = append(r.constraints[c.artifact()], c.version), slices.Clone(r.needed[c.artifact()])
	}
	r.mu.Unlock()
	for _, v := range needed {
		v.version = c.version
		r.need(ctx, v)
	}
}

func (r *resolver) visit(ctx context.Context, v visit) {
	if isDynamic(v.version) {
		if v.version = r.choose(ctx, v); !isDynamic(v.version) {
			r.need(ctx, v)
		}
		return
	}
	m := r.model(ctx, v.coordinate, v.origin, nil)
	if m == nil {
		if v.wellFormed() && (!r.gradle || v.extension != "") { // Maven does without a POM
			r.add(ctx, v.as(cmp.Or(v.extension, "jar"), v.classifier).file(), v.origin)
		}
		return
	}
	next := origin{plugin: v.plugin}
	isPOM := m.expand(m.parts[0].text("packaging")) == "pom"
	switch {
	case v.extension != "":
		r.add(ctx, v.file(), v.origin)
	case isPOM && strings.HasPrefix(v.name, "protoc"): // the compiler and its generators are native programs
		r.add(ctx, v.as("exe", platform).file(), v.origin)
	case !isPOM || v.missed:
		r.add(ctx, v.as("jar", "").file(), v.origin)
	}
	for _, moved := range m.parts[0].all("distributionManagement/relocation") {
		to, d := v, m.dependency(moved)
		to.group, to.name, to.version = cmp.Or(d.group, v.group), cmp.Or(d.name, v.name), cmp.Or(m.expand(moved.text("version")), v.version)
		r.need(ctx, to)
	}
	if v.root || isPOM && r.gradle {
		r.constrainAll(ctx, m)
	}
	for _, d := range m.dependencies() {
		if slices.Contains([]string{"", "compile", "runtime"}, d.scope) && (!d.optional || v.root) {
			r.need(ctx, visit{coordinate: d.coordinate, origin: next})
		}
	}
	for _, name := range companions[v.artifact()] {
		c, _ := parseCoordinate(name + ":" + v.version)
		r.need(ctx, visit{coordinate: c, origin: next})
	}
	if r.gradle && strings.Contains(r.read(ctx, v.as("pom", "").file(), v.origin), "published-with-gradle-metadata") {
		r.visitModule(ctx, v.coordinate, next)
	}
}

func (r *resolver) constrainAll(ctx context.Context, m *model) {
	for _, d := range m.managed {
		r.constrain(ctx, d.coordinate)
	}
}

// choose returns the version that a dynamic one means, or "".
func (r *resolver) choose(ctx context.Context, v visit) string {
	if m := versionRange.FindStringSubmatch(v.version); m != nil && m[0] == v.version && m[3] == "" { // [1.2]
		return m[2] + m[4]
	}
	if !isSegment(v.group) || !isSegment(v.name) {
		return ""
	}
	metadata, _ := parseXML(r.read(ctx, path.Join(v.dir(), metadataFile), v.origin)) // without it there is no version
	var versions []string
	for _, e := range metadata.all("versioning/versions/version") {
		versions = append(versions, strings.TrimSpace(e.Text))
	}
	// Maven passes over the versions of a plugin that need a newer Maven.
	for range maxPassedOver {
		c := coordinate{v.group, v.name, newest(v.version, versions), "pom", ""}
		if !v.root || r.maven.version == "" || !c.wellFormed() {
			return c.version
		}
		pom, _ := parseXML(r.read(ctx, c.file(), v.origin)) // without one nothing is required
		if required := pom.text("prerequisites/maven"); isDynamic(required) || compareVersions(required, r.maven.version) <= 0 {
			return c.version
		}
		versions = slices.DeleteFunc(versions, func(version string) bool { return version == c.version })
	}
	return ""
}

const maxPassedOver = 30

// maxInheritance bounds the chain of parents, and that of imported POMs.
const maxInheritance = 16

// pom adds a POM to the layer and returns it, or nil.
func (r *resolver) pom(ctx context.Context, c coordinate, o origin) *element {
	if !c.wellFormed() {
		return nil
	}
	pom, err := parseXML(r.read(ctx, c.as("pom", "").file(), o))
	if err != nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if name := (coordinate{group: c.group, name: c.name}); !slices.Contains(r.versions[name], c.version) {
		r.versions[name] = append(r.versions[name], c.version)
	}
	return pom
}

// model returns that of an artifact of the registry, or nil. importers are the POMs that wait for it.
func (r *resolver) model(ctx context.Context, c coordinate, o origin, importers []coordinate) *model {
	if !c.wellFormed() {
		return nil
	}
	c = c.as("", "")
	r.mu.Lock()
	m := r.models[c]
	r.mu.Unlock()
	if m != nil || slices.Contains(importers, c) || len(importers) > maxInheritance {
		return m
	}
	pom := r.pom(ctx, c, o)
	if pom == nil {
		return nil
	}
	m = r.inherit(ctx, pom, false, origin{plugin: o.plugin}, append(slices.Clone(importers), c))
	r.mu.Lock()
	defer r.mu.Unlock()
	r.models[c] = m
	return m
}

// inherit returns the model of a POM. Of the submission's own, every profile counts, since a command may ask for it.
func (r *resolver) inherit(ctx context.Context, pom *element, own bool, o origin, importers []coordinate) *model {
	var parts []*element
	for n := 0; pom != nil && n < maxInheritance; n++ {
		parts = append(parts, pom)
		for _, profile := range pom.all("profiles/profile") {
			if own || profile.text("activation/jdk") != "" || profile.text("activation/activeByDefault") == "true" {
				parts = append(parts, profile)
			}
		}
		parent := coordinate{group: pom.text("parent/groupId"), name: pom.text("parent/artifactId"), version: pom.text("parent/version")}
		if pom = r.local[parent.artifact()]; pom == nil || !own {
			pom, own = r.pom(ctx, parent, o), false
			r.addPlatformModule(ctx, parent, o)
		}
	}
	m := newModel(parts)
	var imported []*model
	for _, e := range m.all("dependencyManagement/dependencies/dependency") {
		d := m.dependency(e)
		if d.scope == "import" {
			imported = append(imported, r.model(ctx, d.coordinate, o, importers))
			r.addPlatformModule(ctx, d.coordinate, o)
		} else if _, known := m.managed[d.artifact()]; !known {
			m.managed[d.artifact()] = d
		}
	}
	for _, bom := range slices.DeleteFunc(imported, func(m *model) bool { return m == nil }) {
		for artifact, d := range bom.managed {
			if _, known := m.managed[artifact]; !known {
				m.managed[artifact] = d
			}
		}
	}
	return m
}

// addPlatformModule adds the metadata of a parent or an imported POM, which Gradle reads if the POM announces it.
func (r *resolver) addPlatformModule(ctx context.Context, c coordinate, o origin) {
	if r.gradle && c.wellFormed() && strings.Contains(r.read(ctx, c.as("pom", "").file(), o), "published-with-gradle-metadata") {
		r.add(ctx, c.as("module", "").file(), o)
	}
}

// moduleReference is how Gradle Module Metadata names another module.
type moduleReference struct {
	Group, Module string
	Version       struct{ Requires, Strictly, Prefers string }
}

func (m moduleReference) coordinate() coordinate {
	return coordinate{group: m.Group, name: m.Module, version: cmp.Or(m.Version.Prefers, m.Version.Strictly, m.Version.Requires)}
}

// visitModule follows Gradle Module Metadata, which can name other files and dependencies than the POM.
func (r *resolver) visitModule(ctx context.Context, c coordinate, o origin) {
	var module struct {
		Variants []struct {
			Attributes                          map[string]any
			Dependencies, DependencyConstraints []moduleReference
			Files                               []struct{ URL string }
			Elsewhere                           struct{ Group, Module, Version string } `json:"available-at"`
		}
	}
	_ = json.Unmarshal([]byte(r.read(ctx, c.as("module", "").file(), o)), &module) // the build says what it misses
	for _, variant := range module.Variants {
		usage, _ := variant.Attributes["org.gradle.usage"].(string)
		if variant.Attributes["org.gradle.category"] == "documentation" || !strings.HasPrefix(usage, "java-") {
			continue
		}
		for _, file := range variant.Files {
			// Guava's variants lie in the directory of another version.
			name := path.Join(c.dir(), c.version, file.URL)
			if version := path.Dir(name); path.Dir(version) == c.dir() && isSegment(path.Base(version)) && isSegment(path.Base(name)) {
				r.add(ctx, name, o)
			}
		}
		for _, d := range variant.Dependencies {
			r.need(ctx, visit{coordinate: d.coordinate(), origin: o})
		}
		for _, d := range variant.DependencyConstraints {
			r.constrain(ctx, d.coordinate())
		}
		if at := variant.Elsewhere; at.Module != "" {
			r.need(ctx, visit{coordinate: coordinate{group: at.Group, name: at.Module, version: at.Version}, origin: o})
		}
	}
}
