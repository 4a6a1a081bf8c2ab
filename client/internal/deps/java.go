package deps

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/sandbox"
)

const (
	// repositoryDir, in a layer, is a Maven repository.
	repositoryDir = "repository"
	// metadataFile lists the versions of an artifact, or the plugins of a group.
	metadataFile = "maven-metadata.xml"
	// Files of a declaration besides the POMs, each with a coordinate on every line.
	gradleFile = "gradle.list" // what Gradle's files name
	goalsFile  = "goals.list"  // the plugins of Maven that commands name
	missedFile = "missed.list" // what earlier builds have missed
	// maxMissed is how many coordinates are taken from the output of one build.
	maxMissed = 200
)

func declareJava(src *source) []declaration {
	d := declaration{}
	for _, file := range src.projectFiles("pom.xml") {
		text := src.read(file)
		if _, err := parseXML(text); err != nil {
			src.skip(file, err)
			continue
		}
		d[file], d[goalsFile] = text, ""
	}
	if len(d) > 0 {
		d[goalsFile] = listOf(mavenGoals(src.commands))
	}
	if files := src.projectFiles("*.gradle", "*.gradle.kts"); len(files) > 0 {
		d[gradleFile] = listOf(declaredByGradle(src, files))
	}
	if len(d) > 0 {
		d[missedFile] = strings.Join(src.request.Missed, "\n")
	}
	return only(d)
}

func listOf(coordinates []coordinate) string {
	var lines []string
	for _, c := range coordinates {
		lines = append(lines, c.String())
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "\n")
}

func coordinatesIn(list string) (coordinates []coordinate) {
	for line := range strings.SplitSeq(list, "\n") {
		if c, ok := parseCoordinate(line); ok {
			coordinates = append(coordinates, c)
		}
	}
	return coordinates
}

func fetchJava(ctx context.Context, f *fetcher) error {
	maven := installedMaven()
	registries, err := maven.registries()
	if err = errors.Join(err, f.work.Mkdir(path.Join(outDir, repositoryDir), 0o755), os.MkdirAll(filepath.Join(f.store, javaPool), 0o700)); err != nil {
		return err
	}
	r := newResolver(newRepository(f, registries))
	defer r.client.CloseIdleConnections()
	r.maven = maven.defaults()
	_, r.gradle = f.declared[gradleFile]
	var poms []*element
	for _, file := range f.declared.find("pom.xml") {
		pom, _ := parseXML(f.declared[file]) // declareJava has read it
		poms, r.local[pom.identity().artifact()] = append(poms, pom), pom
	}
	for _, pom := range poms {
		r.needProject(ctx, pom, coordinatesIn(f.declared[goalsFile]))
	}
	for _, c := range coordinatesIn(f.declared[gradleFile]) {
		r.need(ctx, visit{coordinate: c, origin: origin{plugin: c.isGradlePlugin()}})
	}
	missed := coordinatesIn(f.declared[missedFile])
	for _, c := range missed {
		r.need(ctx, visit{coordinate: c, origin: origin{plugin: c.isGradlePlugin(), missed: true}, root: !r.gradle})
	}
	r.wg.Wait()
	if poms != nil {
		err = maven.supplyUtils(r.out)
	}
	if err := errors.Join(err, r.writeMetadata(f.work)); err != nil {
		return err
	}
	problems := slices.Sorted(maps.Keys(r.failures))
	for _, c := range missed {
		if len(r.failures) == 0 && !holds(r.out, c) && !c.isPrefixGuess() {
			problems = append(problems, "the registry does not have "+c.String())
		}
	}
	if problems != nil {
		f.gaps = append(f.gaps, gap{Dir: ".", Why: fmt.Sprintf("%s (see %s)", strings.Join(problems[:min(len(problems), 3)], "; "), filepath.Base(f.log))})
	}
	return nil
}

// writeMetadata lists the versions that the layer has, so that a build chooses no other.
func (r *resolver) writeMetadata(work *os.Root) (err error) {
	lists := map[string]string{}
	plugins := map[string]string{} // by the directory of their group
	for _, c := range slices.SortedFunc(maps.Keys(r.versions), func(a, b coordinate) int { return strings.Compare(a.dir(), b.dir()) }) {
		versions := slices.SortedFunc(slices.Values(r.versions[c]), compareVersions)
		lists[c.dir()] = fmt.Sprintf("<groupId>%s</groupId><artifactId>%s</artifactId><versioning><release>%s</release><versions><version>%s</version></versions></versioning>",
			c.group, c.name, newest(latest, versions), strings.Join(versions, "</version><version>"))
		if prefix := c.pluginPrefix(); prefix != "" {
			plugins[path.Dir(c.dir())] += fmt.Sprintf("<plugin><prefix>%s</prefix><artifactId>%s</artifactId></plugin>", prefix, c.name)
		}
	}
	for dir, list := range plugins {
		lists[dir] += "<plugins>" + list + "</plugins>"
	}
	for dir, list := range lists {
		err = errors.Join(err, writeFile(work, path.Join(outDir, repositoryDir, dir, metadataFile), "<metadata>"+list+"</metadata>\n"))
	}
	return err
}

// holds reports whether a repository has what a coordinate names.
func holds(repository string, c coordinate) bool {
	if isDynamic(c.version) {
		entries, _ := os.ReadDir(filepath.Join(repository, c.dir())) // there may be none
		return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.IsDir() && admits(c.version, e.Name()) })
	}
	if c.extension == "" {
		c.extension = "pom"
	}
	_, err := os.Stat(filepath.Join(repository, c.file()))
	return err == nil
}

// wrappers are scripts that download a build tool, by the name of the tool.
var wrappers = map[string]string{"mvnw": "mvn", "gradlew": "gradle"}

func useJava(layers []*layer, src *source, env *Environment) error {
	if src.request.Policy.Mode == sandbox.None && layers == nil { // the build has the network
		return nil
	}
	for _, file := range src.files {
		tool := wrappers[path.Base(file)]
		if tool == "" || !strings.Contains(src.commands, path.Base(file)) {
			continue
		}
		if _, err := exec.LookPath(tool); err != nil {
			env.Notes = append(env.Notes, fmt.Sprintf("%s cannot download its tool, and %s is not installed to stand in for it", file, tool))
			continue
		}
		if err := errors.Join(src.root.Remove(file), src.root.WriteFile(file, []byte("#!/bin/sh\nexec "+tool+" \"$@\"\n"), 0o755)); err != nil {
			return err
		}
		env.Notes = append(env.Notes, fmt.Sprintf("the installed %s stands in for %s", tool, file))
	}
	if layers == nil {
		// The release a4a8ead named its layers after rewritten POMs. Together they have what this one needs.
		old := newestFirst(src.request.Store, "maven-*/"+repositoryDir)
		if old == nil || src.request.Fetch || len(src.find("pom.xml")) == 0 {
			return nil
		}
		return useMaven(old, true, src, env)
	}
	l := layers[0]
	env.repository = filepath.Join(l.dir, repositoryDir)
	var err error
	if _, ok := l.declared[goalsFile]; ok {
		err = useMaven([]string{env.repository}, false, src, env)
	}
	if _, ok := l.declared[gradleFile]; ok {
		err = errors.Join(err, useGradle(env.repository, src, env))
	}
	return err
}

var (
	// missSign matches the lines in which Maven and Gradle name what they lack.
	missSign = regexp.MustCompile(`(?i)offline|could not (be )?(find|resolve)|is missing|non-resolvable|^\s*(\[ERROR\] )?\d+\) `)
	// printedCoordinate is GROUP:NAME:VERSION or GROUP:NAME:EXTENSION[:CLASSIFIER]:VERSION.
	printedCoordinate = regexp.MustCompile(`(project:? |^|[\s'"(])(\w[\w.-]*):(\w[\w.-]*):(?:([a-z][\w-]*):(?:(\w[\w.-]*):)??)?(\d[\w.+-]*|[\[(][\w., -]+[\])]|\+|latest\.release|RELEASE|LATEST)(?:[\s'"),:]|$)`)
	// namedVersion is the same with a version that begins with a letter, which is harder to tell from a goal.
	namedVersion   = regexp.MustCompile(`(project:? |^|\s)(\w[\w.-]*):(\w[\w.-]*):(?:(jar|pom):)?()([A-Za-z][\w.+-]*)[:,]?(?:\s|$)`)
	missedArtifact = regexp.MustCompile(`Could not find (\S+)\.(\w+) \((\S+:\S+:\S+)\)`)
	missedPlugin   = regexp.MustCompile(`Plugin \[id: '([\w.-]+)', version: '([\w.+-]+)'`)
	missedPrefix   = regexp.MustCompile(`No plugin found for prefix '([\w-]+)'`)
	missedVersion  = regexp.MustCompile(`Error resolving version for plugin '(\S+:\S+)'`)
	// colour matches the sequences with which programs colour their output.
	colour = regexp.MustCompile(`\x1b\[[\d;]*[mK]`)
)

// Missed returns what the output of a failed Java build names as missing, for Request.Missed. The build is
// not trusted: all that it can choose is which well-formed coordinates the registry is asked for.
func (e *Environment) Missed(output string) []string {
	if e.repository == "" {
		return nil
	}
	missed := slices.DeleteFunc(missedIn(output), func(c coordinate) bool {
		probe := c
		if isDynamic(c.version) {
			probe.version = "0"
		}
		return !probe.wellFormed() || holds(e.repository, c)
	})
	lines := strings.FieldsFunc(listOf(missed), func(r rune) bool { return r == '\n' })
	return lines[:min(len(lines), maxMissed)]
}

func missedIn(output string) (missed []coordinate) {
	for line := range strings.Lines(colour.ReplaceAllString(output, "")) {
		if m := missedPlugin.FindStringSubmatch(line); m != nil {
			missed = append(missed, gradlePlugin(m[1], m[2]))
		}
		if m := missedPrefix.FindStringSubmatch(line); m != nil {
			missed = append(missed, pluginsOfPrefix(m[1], latest)...)
		}
		if m := missedVersion.FindStringSubmatch(line); m != nil {
			missed = append(missed, coordinatesIn(m[1]+":"+latest)...)
		}
		if m := missedArtifact.FindStringSubmatch(line); m != nil {
			for _, c := range coordinatesIn(m[3]) {
				missed = append(missed, c.as(m[2], strings.TrimPrefix(strings.TrimPrefix(m[1], c.name+"-"+c.version), "-")))
			}
		}
		if !missSign.MatchString(line) {
			continue
		}
		// Doubled, because one blank would end a coordinate and begin the next.
		line = strings.ReplaceAll(line, ", ", ",  ")
		for _, m := range append(printedCoordinate.FindAllStringSubmatch(line, maxMissed), namedVersion.FindAllStringSubmatch(line, maxMissed)...) {
			c := coordinate{m[2], m[3], strings.TrimRight(m[6], "."), m[4], m[5]}
			if c.extension == "maven-plugin" || c.extension == "bundle" {
				c.extension = "jar"
			}
			if !strings.HasPrefix(m[1], "project") {
				missed = append(missed, c)
			}
		}
	}
	return missed
}

// Has reports whether any of the coordinates that Missed has returned is there now.
func (e *Environment) Has(missed []string) bool {
	return e.repository != "" && slices.ContainsFunc(coordinatesIn(strings.Join(missed, "\n")), func(c coordinate) bool { return holds(e.repository, c) })
}

// LearnsFromBuilds reports whether a failed build can lead to more dependencies; see Missed.
func (e *Environment) LearnsFromBuilds() bool { return e.repository != "" }
