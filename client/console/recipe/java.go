package recipe

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

const (
	// GradleBuild is the build of a project with Gradle, after the name of that program.
	GradleBuild = "build -x test"
	// GradleScripts is the folder in which the caller's build leaves a script for each task that starts Java. It has
	// the name of the task, and once more its path.
	GradleScripts = "gradle-tasks"

	// mavenBuild does not compile the tests, which are often older than the program.
	mavenBuild = "mvn -q package dependency:copy-dependencies -Dmaven.test.skip=true"
)

var (
	java = language{regexp.MustCompile(`\.java$`), regexp.MustCompile(`\bvoid +main *\(`), anyWord, stem}

	javaPackage = regexp.MustCompile(`(?m)^package +([\w.]+)`)
	library     = regexp.MustCompile(`(?:^|/)libs?/.*\.jar$`)
)

func classOf(one *program) string {
	return strings.TrimPrefix(capture(javaPackage, one.entry)+"."+stem(one.file), ".")
}

// withClassPath returns the command of a Java program. The class path has folders of the project.
func (p *Project) withClassPath(one *program, classPath ...string) func(dir string) string {
	java := append([]string{"java"}, p.javaFlags()...)
	return func(dir string) string {
		return words(java...) + " " + words("-cp", strings.Join(relatives(dir, classPath), ":"), classOf(one))
	}
}

// mavenBuilds starts the classes themselves, since few projects have a jar for each program.
func (p *Project) mavenBuilds() (all []toolchain) {
	for _, root := range p.roots("pom.xml") {
		files, entries := p.sources(java, root)
		programs := p.programsOf(java, root, files, entries)
		mainClasses := p.mainClasses(root)
		for _, one := range programs {
			target := path.Join(p.nearest("pom.xml", one.file), "target")
			one.command = p.withClassPath(one, target+"/classes", target+"/dependency/*")
			one.isMainOfJar = slices.Equal(mainClasses, []string{classOf(one)})
		}
		all = append(all, toolchain{root: root, build: mavenBuild, programs: programs, size: len(files)})
	}
	return all
}

var mainClass = regexp.MustCompile(`<(?:mainClass|start-class)>\s*([\w.]+)`)

// mainClasses returns those that the POMs below a folder name.
func (p *Project) mainClasses(root string) (all []string) {
	for _, file := range below(root, p.files) {
		if path.Base(file) == "pom.xml" {
			all = append(all, captures(mainClass, p.text[file])...)
		}
	}
	return distinct(all)
}

func (p *Project) gradleBuilds() (all []toolchain) {
	for _, root := range p.roots("settings.gradle", "settings.gradle.kts", "build.gradle", "build.gradle.kts") {
		gradle := "gradle"
		if p.has(path.Join(root, "gradlew")) {
			gradle = "./gradlew"
		}
		files, entries := p.sources(java, root)
		classes := p.programsOf(java, root, files, entries)
		made := func(built fs.FS) []*program { return gradleTasks(built, root, gradle, classes) }
		all = append(all, toolchain{root: root, build: gradle + " " + GradleBuild, made: made, size: len(files)})
	}
	return all
}

// gradleTasks returns a program for each task that starts a class, and one for tasks such as runNode1 to runNode9.
func gradleTasks(built fs.FS, root, gradle string, classes []*program) (all []*program) {
	scripts, _ := list(built, path.Join(root, GradleScripts))
	var tasks []string
	for _, script := range scripts {
		task, text := path.Base(script), readText(built, script)
		hasLongerName := slices.ContainsFunc(scripts, func(other string) bool {
			return strings.HasSuffix(other, ":"+task) && readText(built, other) == text
		})
		at := slices.IndexFunc(classes, func(one *program) bool { return strings.Contains(text, `"`+classOf(one)+`"`) })
		if at < 0 || hasLongerName {
			continue
		}
		one := *classes[at]
		one.task, one.onlyIn, one.command = task, root, func(string) string { return words(gradle, task) }
		all, tasks = append(all, &one), append(tasks, task)
	}

	for _, task := range filter(forEachNode(tasks), isPerNode) {
		all = append(all, verbatim(task, root, gradle+" "+task))
	}
	return all
}

// javac is for sources without a build file.
func (p *Project) javac() []toolchain {
	if p.roots("pom.xml", "build.gradle", "build.gradle.kts") != nil {
		return nil
	}
	classPath := []string{"classes"}
	for _, jar := range p.matching(library) {
		classPath = append(classPath, path.Dir(jar)+"/*")
	}
	classPath = distinct(classPath)

	files, entries := p.sources(java, ".")
	programs := p.programsOf(java, ".", files, entries)
	for _, one := range programs {
		one.command = p.withClassPath(one, classPath...)
	}
	build := `find . -name '*.java' ! -path '*/test/*' -exec ` +
		words("javac", "-d", "classes", "-cp", strings.Join(classPath, ":")) + " '{}' +"
	return []toolchain{{root: ".", build: build, programs: programs, size: len(files)}}
}
