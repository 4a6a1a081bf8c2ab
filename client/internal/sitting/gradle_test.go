package sitting

import (
	"cmp"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/project"
	"paxbank/internal/testenv"
)

func TestWhichGradleCommandsAreReplaced(t *testing.T) {
	for command, want := range map[string]string{
		`./gradlew -q :node:run --args="{number} a" --console=plain`: "sh gradle-tasks/node:run {number} a",
		"gradle runClient":             "sh gradle-tasks/runClient",
		"gradle runNode -Pid={number}": "",
		"gradle clean run":             "",
	} {
		if got, _ := withoutGradle(command); got != cmp.Or(want, command) {
			t.Errorf("%s: got %q", command, got)
		}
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
			tasks.register("node", JavaExec) { classpath = sourceSets.main.runtimeClasspath; mainClass = "A"; args "own" }`,
		"src/main/java/A.java": `class A { public static void main(String[] a) { System.out.print(a[0]); } }`,
	})
	s := &Sitting{Draft: &Draft{Base: "start: gradle run --args=given\nservers: gradle node\n"},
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
	if out, err := both.CombinedOutput(); string(out) != "givenown" {
		t.Errorf("%s: %v", out, err)
	}
}
