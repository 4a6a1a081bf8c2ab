package toolchain

import (
	"os"

	"paxbank/internal/lazy/regexp"
)

// locateOrAsk is locateBy, but asks a tool that is behind the script of a version manager. Asking takes seconds.
func locateOrAsk(pattern string, prefixOf func(asker) string) func(asker, *installation) {
	return func(ask asker, i *installation) {
		locateBy(pattern)(ask, i)
		if i.prefix != "" {
			return
		}
		if prefix := prefixOf(ask); prefix != "" && glob(prefix, pattern) != nil {
			i.prefix = prefix
		}
	}
}

// showJavaSettings makes Gradle print its class path. No command of its own says where it is.
const showJavaSettings = "GRADLE_OPTS=-XshowSettings:properties"

var (
	mavenHomeLine = regexp.MustCompile(`Maven home: (.*\S)`)
	gradleJar     = regexp.MustCompile(`java\.class\.path = (.+)/lib/gradle-[\w.-]+\.jar`)
	cmakeProgram  = regexp.MustCompile(`(?m)^(.+)/bin/cmake$`)
)

func mavenHome(ask asker) string { return groupOf(mavenHomeLine, ask("--batch-mode", "--version")) }

func gradleHome(ask asker) string { return groupOf(gradleJar, ask("--version")) }

func cmakePrefix(ask asker) string {
	script, err := os.CreateTemp("", "paxbank-*.cmake")
	if err != nil {
		return ""
	}
	defer os.Remove(script.Name())
	defer script.Close()

	_, _ = script.WriteString("message(${CMAKE_COMMAND})\n") // without it there is no answer
	return groupOf(cmakeProgram, ask("-P", script.Name()))
}

// groupOf returns the first group of a pattern in a text, or "".
func groupOf(pattern *regexp.Regexp, text string) string {
	if m := pattern.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}
