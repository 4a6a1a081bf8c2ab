package deps

import (
	"cmp"
	_ "embed"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Gradle's build files are programs. These patterns read the usual ways to name an artifact in Groovy and in
// Kotlin. What they overlook costs a failed build, which names it.
var (
	gradleVariable = regexp.MustCompile(`(\w+)(?:\s*:\s*String)?(?:\s*=\s*|["'],\s*|\s+by\s+extra\()["']([^"'\n]*)["']`)
	gradleProperty = regexp.MustCompile(`(?m)^\s*([\w.]+)\s*[=:]\s*(\S+)`)
	gradleUse      = regexp.MustCompile(`\$\{(?:\w+\.)*(\w+)\}|\$\{\w+\(["']([\w.]+)["']\)\}|\$(\w+)`)
	gradleLiteral  = regexp.MustCompile(`["']([A-Za-z][\w.-]*):([\w.-]+)(?::([^"':@\s]+)(?::([\w.-]+))?)?(?:@(\w+))?["']`)
	gradleMap      = regexp.MustCompile(`group\s*[:=]\s*["']([\w.-]+)["']\s*,\s*name\s*[:=]\s*["']([\w.-]+)["'](?:\s*,\s*version\s*[:=]\s*(["']?[\w.+-]+))?`)
	gradleID       = regexp.MustCompile(`\b(id|kotlin)[\s(]*["']([\w.-]+)["'][\s).]*version[\s(]*(["']?[\w.+-]+)`)
)

// gradlePlugin returns the marker of a plugin, which depends on its code.
func gradlePlugin(id, version string) coordinate {
	return coordinate{group: id, name: id + ".gradle.plugin", version: version}
}

func (c coordinate) isGradlePlugin() bool { return c.name == c.group+".gradle.plugin" }

func declaredByGradle(src *source, files []string) (list []coordinate) {
	variablesOf := func(pattern *regexp.Regexp, text string) map[string]string {
		variables := map[string]string{}
		for _, m := range pattern.FindAllStringSubmatch(text, maxJavaFiles) {
			variables[m[1]] = m[2]
		}
		return variables
	}
	shared := map[string]string{}
	for _, file := range src.projectFiles("gradle.properties") {
		maps.Copy(shared, variablesOf(gradleProperty, src.read(file)))
	}
	for _, file := range files {
		maps.Copy(shared, variablesOf(gradleVariable, src.read(file)))
	}
	for _, file := range files {
		text, variables := src.read(file), maps.Clone(shared)
		maps.Copy(variables, variablesOf(gradleVariable, text))
		valueOf := func(expression string) string {
			if literal := strings.TrimLeft(expression, `"'`); literal != expression {
				return literal
			}
			return variables[expression]
		}
		for line := range strings.Lines(text) {
			if line = expand(line, gradleUse, variables); strings.HasPrefix(strings.TrimSpace(line), "//") || len(list) > maxJavaFiles {
				continue
			}
			for _, m := range gradleLiteral.FindAllStringSubmatch(line, -1) {
				c := coordinate{m[1], m[2], m[3], m[5], m[4]}
				if c.classifier != "" {
					c.extension = cmp.Or(c.extension, "jar")
				}
				list = append(list, c)
			}
			for _, m := range gradleMap.FindAllStringSubmatch(line, -1) {
				list = append(list, coordinate{group: m[1], name: m[2], version: valueOf(m[3])})
			}
			for _, m := range gradleID.FindAllStringSubmatch(line, -1) {
				if m[1] == "kotlin" {
					m[2] = "org.jetbrains.kotlin." + m[2]
				}
				list = append(list, gradlePlugin(m[2], valueOf(m[3])))
			}
		}
	}
	for _, file := range src.projectFiles("*.versions.toml") {
		list = append(list, declaredByCatalog(src.read(file))...)
	}
	return list
}

// declaredByCatalog reads a version catalog.
func declaredByCatalog(text string) (list []coordinate) {
	var catalog struct{ Versions, Libraries, Plugins map[string]any }
	_ = decodeTOML(text, &catalog) // the build says what is wrong with it
	field := func(value any, name string) string {
		table, _ := value.(map[string]any)
		text, _ := table[name].(string)
		return text
	}
	plain := func(value any) string {
		text, _ := value.(string)
		return cmp.Or(text, field(value, "prefer"), field(value, "strictly"), field(value, "require"))
	}
	versionOf := func(entry any) string {
		table, _ := entry.(map[string]any)
		return cmp.Or(plain(table["version"]), plain(catalog.Versions[field(table["version"], "ref")]))
	}
	for _, entry := range catalog.Libraries {
		module := cmp.Or(plain(entry), field(entry, "module"), field(entry, "group")+":"+field(entry, "name"))
		if c, ok := parseCoordinate(module); ok {
			c.version = cmp.Or(c.version, versionOf(entry))
			list = append(list, c)
		}
	}
	for _, entry := range catalog.Plugins {
		id, version, _ := strings.Cut(cmp.Or(plain(entry), field(entry, "id")), ":")
		list = append(list, gradlePlugin(id, cmp.Or(version, versionOf(entry))))
	}
	return list
}

//go:embed offline.gradle
var gradleInit string

// useGradle gives the build a home for Gradle, whose init script points every repository at the layer.
func useGradle(repository string, src *source, env *Environment) error {
	const home = "GRADLE_USER_HOME="
	if slices.ContainsFunc(src.request.Policy.Env, func(v string) bool { return strings.HasPrefix(v, home) }) {
		return nil // the suite brings a cache of its own
	}
	env.visible = append(env.visible, repository)
	env.env = append(env.env, home+privatePath+"/gradle", "PAXBANK_REPOSITORY="+fileURL(repository))
	return errors.Join(writeFile(src.root, privateDir+"/gradle/init.d/offline.gradle", gradleInit),
		writeFile(src.root, privateDir+"/gradle/gradle.properties", "org.gradle.daemon=false\norg.gradle.welcome=never\norg.gradle.java.installations.auto-download=false\n"))
}
