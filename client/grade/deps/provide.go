package deps

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// installsForNode matches a build that fills node_modules. If that were done before it, the install scripts of the
// packages would never run.
var installsForNode = regexp.MustCompile(`\bnpm\b.* (install|i|ci)\b|\b(yarn|pnpm|bun)\b`)

// provideNpm fills each node_modules that is missing.
func (s *Supplier) provideNpm(ctx context.Context) {
	for _, file := range s.copy.projects("package.json") {
		dir := path.Dir(file)
		if s.copy.has(path.Join(dir, "node_modules")) || !strings.Contains(s.copy.read(file), "ependencies") {
			continue
		}
		s.Progress("installing npm packages")
		s.problem(file, s.installIn(ctx, dir, "npm", "install", "--ignore-scripts", "--no-save"))
	}
}

// nodeCommand matches a command that runs Node.js.
var nodeCommand = regexp.MustCompile(`(^|[\s;&|('"])(node|np[mx]|yarn|pnpm)\s|\.[cm]?[jt]s\b`)

// lacksNpm returns a package.json that declares a package which the programs of a built copy do not have, or "".
func (s *source) lacksNpm() string {
	if !nodeCommand.MatchString(s.start) {
		return ""
	}
	for _, file := range s.projects("package.json") {
		var declared struct{ Dependencies map[string]any }
		_ = json.Unmarshal([]byte(s.read(file)), &declared) // then npm installs nothing either
		for name := range declared.Dependencies {
			if !s.hasModule(path.Dir(file), name) {
				return file
			}
		}
	}
	return ""
}

// hasModule looks for a package as Node.js does: in a directory, and in all above it.
func (s *source) hasModule(dir, name string) bool {
	return s.has(path.Join(dir, "node_modules", name)) || dir != "." && s.hasModule(path.Dir(dir), name)
}

func (s *Supplier) installIn(ctx context.Context, dir string, args ...string) (why string) {
	return s.install(ctx, append([]string{"sh", "-c", `cd "./$0" && exec "$@"`, dir}, args...)...)
}

var (
	mavenCommand = regexp.MustCompile(`\bmvnw?\b[^\n;&|]*`)
	// mavenGoal matches PLUGIN:GOAL, and the phases whose plugins `package` does not run.
	mavenGoal     = regexp.MustCompile(`\s["']?(?:([a-z][\w.:-]*):[a-z][\w-]*|(clean|install)\b)`)
	gradleCommand = regexp.MustCompile(`\bgradlew?\s`)
	cargoCommand  = regexp.MustCompile(`\bcargo\s`)
)

// offlineCommand matches a command of a build that tells its tool to download nothing.
var offlineCommand = regexp.MustCompile(`\b(mvnw?|gradlew?|cargo|npm)\b[^\n;&|]*\s(-o|--offline|--frozen)\b[^\n;&|]*`)

// provideFor fills the caches of the build tools in commands that cannot download: those that are told not to, and
// those that start a project, such as `mvn exec:java`.
func (s *Supplier) provideFor(ctx context.Context, commands string) {
	run := func(files []string, args ...string) {
		if len(files) == 0 {
			return
		}
		// The outermost project around the likeliest one has the others as its modules.
		file := files[0]
		for _, other := range files {
			if within(path.Dir(file), path.Dir(other)) {
				file = other
			}
		}
		s.Progress("fetching what " + args[0] + " needs")
		s.problem(file, s.installIn(ctx, path.Dir(file), args...))
	}
	if maven := mavenCommand.FindAllString(commands, maxProjects); maven != nil {
		// Every plugin has the goal help, which runs nothing.
		args := []string{"mvn", "--batch-mode", "--fail-never", "-DskipTests", "package"}
		for _, goal := range mavenGoal.FindAllStringSubmatch(strings.Join(maven, " "), maxProjects) {
			args = append(args, goal[1]+goal[2]+":help")
		}
		run(s.copy.projects("pom.xml"), args...)
	}
	if gradleCommand.MatchString(commands) {
		run(s.copy.projects("settings.gradle*", "build.gradle*"), "gradle", "--continue", "assemble")
	}
	if cargoCommand.MatchString(commands) {
		run(s.copy.projects("Cargo.toml"), "cargo", "fetch")
	}
}

// wrappers are scripts that download a build tool, with the name of the tool.
var wrappers = map[string]string{"mvnw": "mvn", "gradlew": "gradle"}

// replaceWrappers lets the installed tools stand in. Gradle's own versions are in no registry, so gradlew stays
// only if the suite permits them.
func (s *Supplier) replaceWrappers() error {
	ownGradle := slices.ContainsFunc(s.Downloads, func(url string) bool { return strings.Contains(url, "//services.gradle.org") })
	for _, file := range s.copy.files {
		name := path.Base(file)
		tool := wrappers[name]
		if tool == "" || !strings.Contains(s.copy.build+s.copy.start, name) || tool == "gradle" && ownGradle {
			continue
		}
		if _, err := exec.LookPath(tool); err != nil {
			s.note("%s is not installed, so %s has to download it", tool, file)
			continue
		}
		script := "#!/bin/sh\nexec " + tool + " \"$@\"\n"
		if err := errors.Join(s.copy.root.Remove(file), s.copy.root.WriteFile(file, []byte(script), 0o755)); err != nil {
			return err
		}
		s.note("the installed %s stands in for %s", tool, file)
	}
	return nil
}

func (s *Supplier) note(format string, args ...any) {
	s.Environment.Notes = append(s.Environment.Notes, fmt.Sprintf(format, args...))
}
