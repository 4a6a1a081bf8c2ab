package deps

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The registries of Maven and of Gradle's plugins, where no mirror is set up.
const (
	centralURL      = "https://repo.maven.apache.org/maven2"
	pluginPortalURL = "https://plugins.gradle.org/m2"
)

// The groups in which Maven looks for the plugin of a goal such as exec:java.
const (
	apacheGroup = "org.apache.maven.plugins"
	mojoGroup   = "org.codehaus.mojo"
)

// mavenHome is the directory of a Maven installation, or "".
type mavenHome string

func installedMaven() mavenHome {
	program, _ := exec.LookPath("mvn")
	if program, err := filepath.EvalSymlinks(program); err == nil && filepath.IsAbs(program) {
		return mavenHome(filepath.Dir(filepath.Dir(program)))
	}
	return ""
}

// registries returns the mirror of Maven's settings, or else the default registries. No project can add one.
func (home mavenHome) registries() ([]*registry, error) {
	user, _ := os.UserHomeDir() // without one there are no settings
	for _, file := range []string{filepath.Join(user, ".m2/settings.xml"), filepath.Join(string(home), "conf/settings.xml")} {
		text, err := os.ReadFile(file)
		if err != nil || !filepath.IsAbs(file) {
			continue
		}
		settings, err := parseXML(string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		for _, name := range []string{"central", "*", "external:*"} {
			for _, mirror := range settings.all("mirrors/mirror") {
				of := strings.Split(strings.ReplaceAll(mirror.text("mirrorOf"), " ", ""), ",")
				if slices.Contains(of, name) && !slices.Contains(of, "!central") {
					return []*registry{{url: mirror.text("url")}}, nil
				}
			}
		}
	}
	return []*registry{{url: centralURL}, {url: pluginPortalURL, pluginsOnly: true}}, nil
}

// mavenDefaults is what depends on the installed Maven. What cannot be read of it costs a failed build.
type mavenDefaults struct {
	version string            // or ""
	plugins map[string]string // the versions that it gives to plugins, by name
}

var (
	defaultPlugin = regexp.MustCompile(`(maven-[a-z]+-plugin)(?::|</artifactId>\s*<version>)(\d[\w.-]*)`)
	mavenVersion  = regexp.MustCompile(`(?m)^version=(\d\S*)`)
)

func (home mavenHome) defaults() mavenDefaults {
	d := mavenDefaults{plugins: map[string]string{}}
	jars, _ := filepath.Glob(filepath.Join(string(home), "lib/maven-[cm]o*.jar")) // core and model-builder
	for _, name := range jars {
		jar, err := zip.OpenReader(name)
		if err != nil {
			continue
		}
		for _, file := range []string{"META-INF/plexus/default-bindings.xml", "META-INF/plexus/components.xml", "org/apache/maven/model/pom-4.0.0.xml"} {
			text, _ := fs.ReadFile(jar, file)
			for _, m := range defaultPlugin.FindAllStringSubmatch(string(text), -1) {
				d.plugins[m[1]] = m[2]
			}
		}
		text, _ := fs.ReadFile(jar, "org/apache/maven/messages/build.properties")
		if m := mavenVersion.FindSubmatch(text); m != nil {
			d.version = string(m[1])
		}
		jar.Close()
	}
	return d
}

var (
	mavenCommand = regexp.MustCompile(`\bmvnw?\b[^\n;&|]*`)
	mavenGoal    = regexp.MustCompile(`^([a-z][\w-]*|[\w.-]+:[\w.-]+(:[\w.-]+)?):[a-z][\w-]*(@[\w-]+)?$`)
)

// mavenGoals returns the plugins that commands name, by a prefix or in full. A node's command is never built,
// so it cannot say what it misses.
func mavenGoals(commands string) (plugins []coordinate) {
	for _, command := range mavenCommand.FindAllString(commands, maxProjects) {
		for argument := range strings.FieldsSeq(command) {
			m := mavenGoal.FindStringSubmatch(strings.Trim(argument, `"'`))
			if m == nil {
				continue
			}
			if c, inFull := parseCoordinate(m[1]); inFull {
				plugins = append(plugins, c)
			} else {
				plugins = append(plugins, pluginsOfPrefix(m[1], "")...)
			}
		}
	}
	return plugins
}

func pluginsOfPrefix(prefix, version string) []coordinate {
	return []coordinate{{group: apacheGroup, name: "maven-" + prefix + "-plugin", version: version}, {group: mojoGroup, name: prefix + "-maven-plugin", version: version}}
}

// pluginPrefix is the reverse of pluginsOfPrefix, or "".
func (c coordinate) pluginPrefix() string {
	for _, prefix := range []string{strings.TrimSuffix(strings.TrimPrefix(c.name, "maven-"), "-plugin"), strings.TrimSuffix(c.name, "-maven-plugin")} {
		if slices.Contains(pluginsOfPrefix(prefix, c.version), c) {
			return prefix
		}
	}
	return ""
}

// isPrefixGuess reports whether the coordinate is one of two of which at most one exists.
func (c coordinate) isPrefixGuess() bool { return c.version == latest && c.pluginPrefix() != "" }

// lifecycle are the prefixes of the plugins that `mvn clean install` runs.
var lifecycle = []string{"clean", "resources", "compiler", "surefire", "jar", "install"}

// needProject adds what a POM of the submission needs. goals are the plugins that its commands name.
func (r *resolver) needProject(ctx context.Context, pom *element, goals []coordinate) {
	m := r.inherit(ctx, pom, true, origin{}, nil)
	r.constrainAll(ctx, m)
	for _, d := range m.dependencies() {
		if d.scope != "system" {
			r.need(ctx, visit{coordinate: d.coordinate})
		}
	}
	pluginOf := func(e *element) coordinate {
		return coordinate{group: cmp.Or(m.expand(e.text("groupId")), apacheGroup), name: m.expand(e.text("artifactId")), version: m.expand(e.text("version"))}
	}
	used := slices.Concat(m.all("build/plugins/plugin"), m.all("build/extensions/extension"))
	plugins, mentions := slices.Clone(goals), map[string][]*element{}
	for _, e := range used {
		plugins = append(plugins, pluginOf(e))
	}
	for _, e := range append(used, m.all("build/pluginManagement/plugins/plugin")...) {
		mentions[pluginOf(e).artifact()] = append(mentions[pluginOf(e).artifact()], e)
	}
	for _, prefix := range lifecycle {
		if c := pluginsOfPrefix(prefix, "")[0]; r.maven.plugins[c.name] != "" || mentions[c.artifact()] != nil {
			plugins = append(plugins, c)
		}
	}
	for _, c := range plugins {
		for _, e := range mentions[c.artifact()] {
			c.version = cmp.Or(c.version, pluginOf(e).version)
			r.needConfigured(ctx, m, e)
		}
		if c.group == apacheGroup {
			c.version = cmp.Or(c.version, r.maven.plugins[c.name])
		}
		c.version = cmp.Or(c.version, latest)
		r.need(ctx, visit{coordinate: c, root: true})
	}
	r.need(ctx, visit{coordinate: injectedUtils})
}

// injectedUtils is a library that Maven before 3.9 gives to every plugin that does not have it.
var injectedUtils = coordinate{"org.codehaus.plexus", "plexus-utils", "1.1", "jar", ""}

// supplyUtils lets Maven's own, newer copy of that library stand in where the registry lacks the old one, as
// Debian's repository does.
func (home mavenHome) supplyUtils(repository string) error {
	own, _ := filepath.Glob(filepath.Join(string(home), "lib/plexus-utils*.jar"))
	if home == "" || own == nil || holds(repository, injectedUtils) {
		return nil
	}
	return copyFile(own[0], filepath.Join(repository, injectedUtils.file()))
}

// needConfigured adds the artifacts that the settings of a plugin name, such as protoc or an annotation processor.
func (r *resolver) needConfigured(ctx context.Context, m *model, settings *element) {
	for _, e := range settings.Children {
		text := m.expand(strings.TrimSpace(e.Text))
		c, isCoordinate := parseCoordinate(text)
		switch {
		case e.XMLName.Local == "protocVersion":
			r.need(ctx, visit{coordinate: coordinate{group: protobufGroup, name: "protoc", version: text}})
		case isCoordinate && c.version != "":
			r.need(ctx, visit{coordinate: c})
		case e.text("artifactId") != "" && e.XMLName.Local != "exclusion":
			r.need(ctx, visit{coordinate: m.dependency(e).coordinate})
		default:
			r.needConfigured(ctx, m, e)
		}
	}
}

const protobufGroup = "com.google.protobuf"

// useMaven gives the build a local repository of its own. Plugins copy a link in it as a link, so it has
// copies. With linkJars it saves the room of the jars all the same.
func useMaven(repositories []string, linkJars bool, src *source, env *Environment) error {
	const local, temp = privateDir + "/.m2/repository", privateDir + "/tmp"
	options := "MAVEN_OPTS="
	for _, v := range src.request.Policy.Env {
		if strings.HasPrefix(v, "MAVEN_OPTS=") {
			options = v + " "
		}
	}
	options += "-Duser.home=" + privatePath
	if env.env = append(env.env, options); linkJars {
		env.visible = append(env.visible, repositories...)
	}
	env.writableEnv = append(env.writableEnv, options+" -Djava.io.tmpdir="+privatePath+"/tmp")
	err := errors.Join(src.root.MkdirAll(temp, 0o755), writeFile(src.root, privateDir+"/.m2/settings.xml", "<settings><offline>true</offline></settings>\n"))
	put := func(from, name string) error {
		if src.has(name) {
			return nil
		}
		if err := src.root.MkdirAll(path.Dir(name), 0o755); err != nil {
			return err
		}
		if linkJars && path.Ext(name) == ".jar" {
			return src.root.Symlink(from, name)
		}
		return copyFile(from, filepath.Join(src.root.Name(), name))
	}
	for _, repository := range repositories {
		err = errors.Join(err, fs.WalkDir(os.DirFS(repository), ".", func(file string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			from, name := filepath.Join(repository, file), path.Join(local, file)
			if d.Name() == metadataFile { // Maven reads this one whatever its registries are called
				name = path.Join(path.Dir(name), "maven-metadata-local.xml")
			}
			// The plugin protoc-jar downloads by itself, unless its cache has the file and a recent list of versions.
			if within(file, coordinate{group: protobufGroup, name: "protoc"}.dir()) {
				err = put(from, path.Join(temp, "protocjar.webcache", file))
			}
			return errors.Join(err, put(from, name))
		}))
	}
	return err
}
