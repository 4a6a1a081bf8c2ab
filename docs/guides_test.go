package docs

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// fence matches a code block with the marker on the line before it:
//
//	<!-- exit 1 -->                  the sh block's last command ends with this code
//	<!-- exit 1 unless busy -->      the same, but a benchmark may say instead that the machine was busy
//	<!-- not run: reason -->         the sh block is not run
//	<!-- output -->                  each line occurs in the output of the last sh block; … is anything
//	<!-- finished bank: COMMAND -->  each line occurs in the output of COMMAND on the reference server
var fence = regexp.MustCompile("(?m)^(?:<!-- (.*) -->\n+)?```(\\w*)\n((?s:.*?))^```")

const unlessBusy = " unless busy"

// step is an sh block with what is expected of it.
type step struct{ script, exit, output string }

func stepsOf(page string) (steps []step) {
	for _, m := range fence.FindAllStringSubmatch(page, -1) {
		switch marker, language, text := m[1], m[2], m[3]; {
		case marker == "output" && len(steps) > 0:
			steps[len(steps)-1].output += text
		case language != "sh" || strings.HasPrefix(marker, "not run"):
		case strings.HasPrefix(marker, "exit "):
			steps = append(steps, step{script: text, exit: strings.TrimPrefix(marker, "exit ")})
		default:
			steps = append(steps, step{script: text})
		}
	}
	return steps
}

// finishedStepsOf returns the outputs that a page shows of a bank that the reader has yet to build.
func finishedStepsOf(page string) (steps []step) {
	for _, m := range fence.FindAllStringSubmatch(page, -1) {
		if command, ok := strings.CutPrefix(m[1], "finished bank: "); ok {
			steps = append(steps, step{script: command + "\n", output: m[3]})
		}
	}
	return steps
}

// follow runs the steps in one shell, which starts in dir and has bin in its PATH. It returns the first deviation.
func follow(t *testing.T, steps []step, dir, bin string) error {
	const separator = "\n=== next step\n"
	script := `PATH="$0:$PATH"; export COLUMNS=80` + "\n"
	for _, s := range steps {
		if s.exit != "" {
			codes := strings.Replace(s.exit, unlessBusy, "|2", 1)
			s.script = "set +e\n" + s.script + "code=$?; set -e; echo exit code $code; case $code in " + codes + ") ;; *) false; esac\n"
		}
		script += s.script + "printf '" + separator + "'\n"
	}
	out, _ := testenv.Try(t, dir, "bash", "-ec", script, bin)
	outputs := strings.Split(out, separator)
	for i, s := range steps {
		if i == len(outputs)-1 {
			return fmt.Errorf("%s\nfailed:\n%s", s.script, outputs[i])
		}
		if strings.HasSuffix(s.exit, unlessBusy) && strings.HasSuffix(outputs[i], "exit code 2\n") {
			s.output = "unknown (…machine busy)"
		}
		for line := range strings.Lines(steady(s.output)) {
			pattern := regexp.MustCompile(` ?… ?`).ReplaceAllString(regexp.QuoteMeta(strings.TrimSpace(line)), ".*")
			if !regexp.MustCompile(pattern).MatchString(steady(outputs[i])) {
				return fmt.Errorf("%s\ndid not print %q:\n%s", s.script, line, outputs[i])
			}
		}
	}
	return nil
}

// TestGuides follows each page as a student does: in an unpacked release archive, which has no reference server.
func TestGuides(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	testenv.Need(t, "bwrap", "git", "python3", "tar")
	archive := buildArchive(t)
	guides, _ := filepath.Glob("manual/*.md")
	for _, guide := range guides {
		t.Run(filepath.Base(guide), func(t *testing.T) {
			t.Parallel()
			dir, bin := t.TempDir(), t.TempDir()
			testenv.Run(t, dir, "tar", "-xzf", archive, "--strip-components=1")
			testenv.Run(t, dir, "mv", "paxbank", bin)

			steps := stepsOf(testenv.ReadFile(t, dir, "docs", guide))
			if len(steps) == 0 {
				t.Fatal("it has no sh block")
			}
			if err := follow(t, steps, dir, bin); err != nil {
				t.Error(err)
			}
		})
	}
}

// buildArchive returns the path of a new release archive for this system.
func buildArchive(t *testing.T) string {
	out := t.TempDir()
	release := testenv.Program(t, "internal/gen/release")
	testenv.Run(t, testenv.ModuleRoot(t), release, "-o", out, "-systems", runtime.GOOS+"/"+runtime.GOARCH)

	archives, _ := filepath.Glob(filepath.Join(out, "*.tar.gz"))
	if len(archives) != 1 {
		t.Fatalf("the release has the archives %q", archives)
	}
	return archives[0]
}

func TestOutputsOfAFinishedBank(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	dir := t.TempDir()
	testenv.Install(t, "client", filepath.Join(dir, "paxbank"))
	testenv.Install(t, "server", filepath.Join(dir, "paxbank-server"))
	testenv.Run(t, dir, "cp", "-r", filepath.Join(testenv.ModuleRoot(t), "testsets", "steps"), ".")

	var steps []step
	guides, _ := filepath.Glob("manual/*.md")
	for _, guide := range guides {
		steps = append(steps, finishedStepsOf(testenv.ReadFile(t, guide))...)
	}
	if len(steps) == 0 {
		t.Fatal("no page shows a finished bank")
	}
	if err := follow(t, steps, dir, dir); err != nil {
		t.Error(err)
	}
}

func TestWrongGuideIsNoticed(t *testing.T) {
	for page, right := range map[string]bool{
		"```sh\nx=a\n```\n<!-- exit 1 -->\n```sh\necho $x b c; false\n```\n<!-- output -->\n```text\na … c\n```": true,
		"<!-- not run: why -->\n```sh\nfalse\n```":                                         true,
		"<!-- exit 1 unless busy -->\n```sh\necho 'unknown (machine busy)'; (exit 2)\n```": true,
		"<!-- exit 1 unless busy -->\n```sh\n(exit 2)\n```":                                false,
		"```sh\nfalse\ntrue\n```":                                                          false,
		"<!-- exit 1 -->\n```sh\ntrue\n```":                                                false,
		"```sh\necho a\n```\n<!-- output -->\n```text\nb\n```":                             false,
	} {
		if err := follow(t, stepsOf(page), t.TempDir(), t.TempDir()); (err == nil) != right {
			t.Errorf("%s: %v", page, err)
		}
	}
}
