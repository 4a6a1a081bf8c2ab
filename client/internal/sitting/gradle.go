package sitting

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"strings"

	"paxbank/client/transcript"
)

// A Gradle task that starts a program checks or compiles the project first, once for each node and start. So the
// build writes the Java command of each such task into a script, and the description starts that.

// gradleScripts is an init script. It stands in the description, which must work on a student's machine too. So it
// has no comments or single quotes, and its line breaks do not matter.
//
//go:embed scripts.gradle
var gradleScripts string

var (
	gradleLooks = regexp.MustCompile(` (?:-q|--quiet|--console[= ]\w+|--no-daemon|--offline)\b`)
	// gradleTask is a command with nothing but one task and its arguments. Properties could change the task.
	gradleTask = regexp.MustCompile(`^(gradle|\./gradlew) :?(\w[\w:-]*)(?: --args[= ](?:"([^"]*)"|'([^']*)'|(\S+)))?$`)
)

// withoutGradle returns a command that does what a Gradle task does, and the program of the latter, or "".
func withoutGradle(command string) (direct, gradle string) {
	m := gradleTask.FindStringSubmatch(gradleLooks.ReplaceAllString(command, ""))
	if m == nil {
		return command, ""
	}
	return strings.TrimSpace("sh gradle-tasks/" + m[2] + " " + m[3] + m[4] + m[5]), m[1]
}

// replaceGradleTasks changes the commands that were just given. A person who gives them again keeps them.
func (s *Sitting) replaceGradleTasks() error {
	given := s.Draft.given()
	start, ofClient := withoutGradle(given.Start)
	servers, ofServers := withoutGradle(cmp.Or(given.Servers, &transcript.Process{}).Start)
	gradle := cmp.Or(ofClient, ofServers)
	if gradle == "" || given.Dir != "" {
		return nil
	}
	build := fmt.Sprintf(
		"printf %%s '%s' >.scripts.gradle && %s --no-configuration-cache -I .scripts.gradle scriptsOfTasks",
		strings.Join(strings.Fields(gradleScripts), " "), gradle)
	if own := s.buildCommand(); own != "" && own != usualGradleBuild {
		build = own + " && " + build
	}
	s.say(s.Out, "Gradle would compile at every start. "+
		"The build writes a script for each task, which runs in its place.")
	return cmp.Or(s.setCommand("build", build), s.setCommand("servers", servers), s.setCommand("start", start))
}
