package describe

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
	"paxbank/internal/topology"
)

// A Gradle task that starts a program checks or compiles the project first, once for each node and start. So the
// build writes the Java command of each such task into a script, and the description starts that.

// gradleScripts is an init script. It stands in the description, which must work on a student's machine too. So it
// has no comments or single quotes, and its line breaks do not matter.
//
//go:embed scripts.gradle
var gradleScripts string

var (
	gradleLooks    = regexp.MustCompile(` (?:-q|--quiet|--console[= ]\w+|--no-daemon|--offline)\b`)
	gradleArgs     = regexp.MustCompile(` --args[= ](?:"([^"]*)"|'([^']*)'|(\S+))`)
	gradleProperty = regexp.MustCompile(` -[PD](?:"[^"]*"|'[^']*'|[^\s"';&|<>])+`)
	// gradleTask is what remains of a command with one task.
	gradleTask = regexp.MustCompile(`^(cd [\w./-]+ && )?(gradle|\./gradlew) :?(\w[\w:{}+-]*)$`)
)

// gradleCall is a command that runs one task. Its parts are as they were typed.
type gradleCall struct{ cd, program, task, properties, args string }

func parseGradle(command string) (call gradleCall, ok bool) {
	if m := gradleArgs.FindStringSubmatch(command); m != nil {
		call.args = m[1] + m[2] + m[3]
		command = strings.Replace(command, m[0], "", 1)
	}
	call.properties = strings.Join(gradleProperty.FindAllString(command, -1), "")
	command = gradleProperty.ReplaceAllString(command, "")
	m := gradleTask.FindStringSubmatch(gradleLooks.ReplaceAllString(command, ""))
	if m == nil {
		return call, false
	}
	call.cd, call.program, call.task = m[1], m[2], m[3]
	return call, true
}

// withoutGradle returns a command that does what a process's Gradle task does, and the steps of the build that write
// its scripts. Properties can change a task in any way, so there is a step for each of their values. steps is nil if
// the command has to stay.
func withoutGradle(
	name string, p *transcript.Process, nodes []transcript.Placeholders,
) (direct string, steps []string) {
	call, ok := parseGradle(p.Start)
	if !ok {
		return "", nil
	}
	// The path of the test set is known only at a start.
	properties := strings.ReplaceAll(call.properties, transcript.TestSetPlace, "/TESTSET")
	scripts, shell := recipe.GradleScripts, "sh"
	if properties != call.properties {
		shell = "env TESTSET=" + transcript.TestSetPlace + " sh"
	}
	if strings.Contains(properties, "{") {
		scripts += "/of-" + transcript.NodePlace
	} else if properties != "" {
		scripts += "/of-" + name
	}
	properties += " --daemon -Dorg.gradle.daemon.idletimeout=10000" // one Java process serves all steps
	step := fmt.Sprintf(`%s%s%s -PscriptsDir=%s --no-configuration-cache -I "$init" scriptsOfTasks`,
		call.cd, call.program, properties, scripts)
	if p.Dir != "" {
		step = escape.CommandLine([]string{"cd", p.Dir}) + " && " + step
	}
	for _, node := range nodes {
		filled := node.Fill(step)
		if strings.Contains(filled, "{") {
			return "", nil
		}
		steps = append(steps, "("+filled+")")
	}
	return strings.TrimSpace(fmt.Sprintf("%s%s %s/%s %s", call.cd, shell, scripts, call.task, call.args)), steps
}

// replaceGradleTasks changes the commands that were just given. A person who gives them again keeps them.
func (s *Recorder) replaceGradleTasks() error {
	replaced, err := s.Draft.replaceGradleTasks(s.buildCommand(), s.Session.Topology)
	if replaced {
		s.say(s.Out, "Gradle would compile at every start, so paxbank starts the Java command of each task directly.")
	}
	return err
}

// plainGradleBuild compiles nothing that the steps for the scripts do not.
var plainGradleBuild = regexp.MustCompile(`^((?:cd [\w./-]+ && )?(?:gradle|\./gradlew)) ` + recipe.GradleBuild + `$`)

// standInClient returns a command for a project whose programs are not known before its build. With any task of
// Gradle, that build writes the scripts of all.
func standInClient(build string) string {
	if m := plainGradleBuild.FindStringSubmatch(build); m != nil {
		return m[1] + " run"
	}
	return "true"
}

func (d *Draft) replaceGradleTasks(build string, bank *topology.Topology) (replaced bool, err error) {
	direct, steps := gradleReplacements(d.given(), cmp.Or(bank, topology.Default()))
	if steps == nil {
		return false, nil
	}
	script := strings.Join(strings.Fields(gradleScripts), " ")
	steps = slices.Insert(steps, 0, `init="$PWD/.scripts.gradle"`, `printf %s '`+script+`' >"$init"`)
	if build != "" && !plainGradleBuild.MatchString(build) {
		steps = slices.Insert(steps, 0, "( "+build+" )")
	}
	return true, cmp.Or(d.replaceValues(direct), d.setCommand("build", strings.Join(steps, " && ")))
}

// gradleReplacements is withoutGradle for all processes. direct has the new commands by the old ones.
func gradleReplacements(given *transcript.Console, bank *topology.Topology) (direct map[string]string, steps []string) {
	direct = map[string]string{}
	replace := func(name string, p *transcript.Process, nodes ...transcript.Placeholders) {
		if command, own := withoutGradle(name, p, nodes); own != nil {
			direct[p.Start], steps = command, append(steps, own...)
		}
	}
	replace("client", &transcript.Process{Start: given.Start, Dir: given.Dir}, nil)
	for _, p := range given.Processes {
		replace(p.Name, &p, nil)
	}
	if given.Servers != nil {
		var nodes []transcript.Placeholders
		for _, n := range bank.Nodes() {
			nodes = append(nodes, given.OfNode(bank, n.ID))
		}
		replace("servers", given.Servers, nodes...)
	}
	slices.Sort(steps)
	return direct, slices.Compact(steps)
}
