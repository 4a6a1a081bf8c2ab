package recipe

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// GradleBuild is the build of a project with Gradle, after the name of that program.
const GradleBuild = "build -x test"

var (
	java = language{regexp.MustCompile(`\.java$`), regexp.MustCompile(`\bvoid +main *\(`), anyWord, stem}

	javaPackage = regexp.MustCompile(`(?m)^package +([\w.]+)`)
	library     = regexp.MustCompile(`(?:^|/)libs?/.*\.jar$`)
	gradleFile  = regexp.MustCompile(`(?:^|/)build\.gradle(?:\.kts)?$`)
	// gradleMain finds the beginning of a task, of the block for the task `run`, and the main class of either.
	gradleMain = regexp.MustCompile(`(?:\btask +|\bregister(?:<\w+>)?\(["'])(\w+)|\bapplication *\{|` +
		`\bmain(?:Class|ClassName)?(?:\.set\(| *= *| +)["']([\w.]+)`)
)

func classOf(one *program) string {
	return strings.TrimPrefix(capture(javaPackage, one.entry)+"."+stem(one.file), ".")
}

// withClassPath returns the command of a Java program. The class path has folders of the project.
func withClassPath(one *program, classPath ...string) func(dir string) string {
	return func(dir string) string {
		return words("java", "-cp", strings.Join(relatives(dir, classPath), ":"), classOf(one))
	}
}

// mavenBuilds starts the classes themselves, since few projects have a jar for each program.
func (p *Project) mavenBuilds() (all []toolchain) {
	for _, root := range p.roots("pom.xml") {
		files, entries := p.sources(java, root)
		programs := p.programsOf(java, root, files, entries)
		for _, one := range programs {
			target := path.Join(p.nearest("pom.xml", one.file), "target")
			one.command = withClassPath(one, target+"/classes", target+"/dependency/*")
		}
		all = append(all, toolchain{root, "mvn -q package dependency:copy-dependencies -DskipTests", programs, len(files)})
	}
	return all
}

// gradleBuilds has a program for each task that names a main class.
func (p *Project) gradleBuilds() (all []toolchain) {
	for _, root := range p.roots("settings.gradle", "settings.gradle.kts", "build.gradle", "build.gradle.kts") {
		gradle := "gradle"
		if p.has(path.Join(root, "gradlew")) {
			gradle = "./gradlew"
		}
		files, entries := p.sources(java, root)
		classes := p.programsOf(java, root, files, entries)

		t := toolchain{root: root, build: gradle + " " + GradleBuild, size: len(files)}
		for _, file := range below(root, p.matching(gradleFile)) {
			module := strings.ReplaceAll(path.Join("/", relative(root, path.Dir(file))), "/", ":")
			for _, task := range gradleTasks(p.code(file)) {
				at := slices.IndexFunc(classes, func(one *program) bool { return classOf(one) == task.class })
				if at < 0 {
					continue
				}
				one := *classes[at]
				one.task = strings.TrimPrefix(module+":"+task.name, "::")
				one.onlyIn, one.command = root, func(string) string { return words(gradle, one.task) }
				t.programs = append(t.programs, &one)
			}
		}
		t.programs = append(t.programs, p.madeUpTasks(t, gradle)...)
		all = append(all, t)
	}
	return all
}

type gradleTask struct{ name, class string }

func gradleTasks(buildFile string) (all []gradleTask) {
	name := ""
	for _, m := range gradleMain.FindAllStringSubmatch(buildFile, -1) {
		if class := m[2]; class != "" {
			all = append(all, gradleTask{cmp.Or(name, "run"), class})
		}
		name = m[1]
	}
	return all
}

// gradleCall captures the task of a command, and what follows it.
var gradleCall = regexp.MustCompile(`gradlew? (?:-\S+ )*([:\w][\w:{}+-]*(?: .*)?)$`)

// madeUpTasks returns the servers that only the instructions name: a build file makes runNode1 to runNode9 in a loop.
func (p *Project) madeUpTasks(t toolchain, gradle string) (all []*program) {
	var calls []string
	for _, line := range p.instructions() {
		calls = append(calls, captures(gradleCall, line)...)
	}
	for _, call := range forEachNode(calls) {
		if task, _, _ := strings.Cut(call, " "); isPerNode(task) {
			all = append(all, verbatim(task, t.root, gradle+" "+call))
		}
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
		one.command = withClassPath(one, classPath...)
	}
	build := `find . -name '*.java' ! -path '*/test/*' -exec ` +
		words("javac", "-d", "classes", "-cp", strings.Join(classPath, ":")) + " '{}' +"
	return []toolchain{{".", build, programs, len(files)}}
}
