package describe

import (
	"cmp"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/console/operator"
	"paxbank/client/input/project"
	"paxbank/internal/testenv"
)

func TestWhichGradleCommandsAreReplaced(t *testing.T) {
	for _, c := range []struct {
		command, want string
		builds        int
	}{
		{`./gradlew -q :node:run --args="{number} -q -Pa" --console=plain`, "sh gradle-tasks/node:run {number} -q -Pa", 1},
		{"cd lab && gradle replica{number}", "cd lab && sh gradle-tasks/replica{number}", 1},
		{"gradle node -Pid={number}", "sh gradle-tasks/of-{node}/node", 9},
		{"gradle -Pa='b c' node -Pfile={testset}", "env TESTSET={testset} sh gradle-tasks/of-servers/node", 1},
		{"gradle node -Pown={items}", "", 0},
		{"gradle clean run", "", 0},
	} {
		flags := "start: ./client\nservers: {ready: 5s, start: " + operator.Quoted(c.command) + "}\n"
		s := &Recorder{Draft: &Draft{Base: flags, Flags: flags}, Keyboard: operator.NewKeyboard(nil, true),
			Out: io.Discard, Wrap: strings.Clone}
		err := s.completeCommands(t.Context())
		got := s.Draft.given()
		sameServers := got.Servers.Start == cmp.Or(c.want, c.command) && got.Servers.Delay > 0
		if err != nil || !sameServers || strings.Count(got.Build, "-PscriptsDir") != c.builds {
			t.Errorf("%s: %v\n%s", c.command, err, s.Draft.Base)
		}
	}
}

func TestGradleIsBypassedForTheCommandsOfFlags(t *testing.T) {
	const flags = "start: gradle run\nservers: gradle node{number}\n"
	s := &Recorder{Draft: &Draft{Flags: flags, Base: flags}, Out: io.Discard, Wrap: strings.Clone}
	if err := s.completeCommands(t.Context()); err != nil {
		t.Fatal(err)
	}
	if c := s.Draft.given(); c.Start != "sh gradle-tasks/run" || c.Servers.Start != "sh gradle-tasks/node{number}" {
		t.Errorf("got:\n%s", s.Draft.Base)
	}
}

func TestGradleTasksStartWithoutGradle(t *testing.T) {
	testenv.Long(t)
	if os.Getenv("PAXBANK_GRADLE") == "" {
		testenv.Optional(t, "PAXBANK_GRADLE=1 runs it with the installed Gradle")
	}
	built, moved := t.TempDir(), filepath.Join(t.TempDir(), "a copy")
	testenv.WriteFiles(t, built, map[string]string{
		"settings.gradle": "", "gradle.properties": "org.gradle.daemon=false",
		"build.gradle": `plugins { id "application" }; application { mainClass = "A" }
			tasks.register("node", JavaExec) {
				classpath = sourceSets.main.runtimeClasspath; mainClass = "A"
				args project.findProperty("file") ?: ""; environment "MARK", '"$1'
			}`,
		"src/main/java/A.java": `class A { public static void main(String[] a) {
			System.out.print(a[0] + System.getenv().getOrDefault("MARK", " ")); } }`,
	})
	s := &Recorder{Draft: &Draft{Base: "start: gradle run --args=given\nservers: gradle node -Pfile={testset}\n"},
		Out: io.Discard, Wrap: strings.Clone}
	if err := s.replaceGradleTasks(); err != nil {
		t.Fatal(err)
	}
	c := s.Draft.given()
	if err := cmp.Or(project.Build(t.Context(), "c.yaml", c.Build, built), os.Rename(built, moved)); err != nil {
		t.Fatal(err)
	}
	both := exec.Command("sh", "-c", c.Start+"; "+c.Servers.Start)
	both.Dir = moved
	if out, err := both.CombinedOutput(); string(out) != `given {testset}"$1` {
		t.Errorf("%s: %v", out, err)
	}
}
