package build

import (
	"strings"
	"testing"

	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/support/crashlog"
)

func TestWhichFailedBuildsGetZero(t *testing.T) {
	files := func(name string) []ownFile { return []ownFile{{name, []byte("import a.B;\nclass A {\n")}} }
	syntax := firstError("A.java:2: error: ';' expected", files)
	other := firstError("A.java:2: error: cannot find symbol", files)
	module := firstError("A.java:1: error: package a does not exist", files)
	missed := func(reason downloadproxy.Reason) []downloadproxy.Miss {
		return []downloadproxy.Miss{{URL: "https://a.test/b", Reason: reason}}
	}
	hint := func(r score.Reason) *score.HeldError { return &score.HeldError{Reason: r} }
	var zero score.Reason
	for name, c := range map[string]struct {
		facts
		// want is the result as it is, and bySuite that with `failed_builds: zero`.
		want, bySuite score.Reason
	}{
		"unexplained":                 {facts{}, score.UnexplainedBuild, zero},
		"silent":                      {facts{silent: true}, zero, zero},
		"over a limit":                {facts{exceeded: true}, zero, zero},
		"over a limit of the sandbox": {facts{exceeded: true, overLimit: true}, score.SandboxLimit, score.SandboxLimit},
		"silent, not fetched":         {facts{silent: true, misses: missed(downloadproxy.NotStored)}, score.NotFetched, score.NotFetched},
		"silent, absent":              {facts{silent: true, fetch: true, misses: missed(downloadproxy.Absent)}, score.DownloadFailed, score.DownloadFailed},
		"over a limit, failed":        {facts{exceeded: true, fetch: true, misses: missed(downloadproxy.Failed)}, score.DownloadFailed, score.DownloadFailed},
		"over a limit, upload":        {facts{exceeded: true, misses: missed(downloadproxy.NoDownload)}, score.UnexplainedBuild, score.UnexplainedBuild},
		"silent, incomplete":          {facts{silent: true, problems: []string{"a"}}, score.NotFetched, score.NotFetched},
		"only says so":                {facts{saysNotFound: true}, score.UnexplainedBuild, zero},
		"syntax":                      {facts{first: syntax}, score.CompileError, zero},
		"settled syntax":              {facts{first: syntax, settled: true}, zero, zero},
		"settled syntax, refused":     {facts{first: syntax, settled: true, misses: missed(downloadproxy.Refused)}, zero, zero},
		"settled, but a preview":      {facts{first: syntax, settled: true, hint: hint(score.OldCompiler)}, score.OldCompiler, zero},
		"settled, but which folder":   {facts{first: syntax, settled: true, hint: hint(score.UnclearRoot)}, score.UnclearRoot, score.UnclearRoot},
		"other error":                 {facts{first: other, settled: true}, score.CompileError, zero},
		"other error after a probe":   {facts{first: other, misses: missed(downloadproxy.Absent)}, score.CompileError, zero},
		"other error after refusal":   {facts{first: other, fetch: true, misses: missed(downloadproxy.Refused)}, score.DownloadFailed, score.DownloadFailed},
		"other error without a tool":  {facts{first: other, hint: hint(score.MissingTool)}, score.MissingTool, score.MissingTool},
		"module":                      {facts{first: module}, score.MissingModule, score.MissingModule},
		"other system":                {facts{hint: hint(score.OtherSystem)}, score.OtherSystem, zero},
		"command of staff":            {facts{hint: hint(score.MisfitBuild)}, score.MisfitBuild, score.MisfitBuild},
	} {
		for _, want := range []score.Reason{c.want, c.bySuite} {
			var got score.Reason
			if held := c.review(); held != nil {
				got = held.Reason
			}
			if got != want {
				t.Errorf("%s, zero by the suite %t: %q, want %q", name, c.zeroBySuite, got, want)
			}
			c.zeroBySuite = true
		}
	}
}

func TestWhichCompilersEnforceAVersion(t *testing.T) {
	c := &Copy{Work: t.TempDir()}
	gradetest.Write(t, c.Work, gradetest.Files{
		"go/go.mod": "module m", "release/pom.xml": "<release>${java.version}</release>", "plain/pom.xml": "<source>src/gen</source>",
		"gradle/build.gradle": "sourceCompatibility = 17", "pyproject.toml": "requires-python = '>=3.8'", "Cargo.toml": "edition = '2021'",
	})
	for file, want := range map[string]bool{
		"go/cmd/a.go": true, "a.go": false, "release/src/A.java": true, "plain/src/A.java": false, "gradle/A.java": true,
		"a.py": false, "a.rs": false, "a.ts": false,
	} {
		if c.enforcesVersion(file) != want {
			t.Errorf("%s: want %t", file, want)
		}
	}
}

func TestANoteKeepsTheEndOfALongLine(t *testing.T) {
	line := "[ERROR] Failed to execute goal " + strings.Repeat("plugin:", 60) + " release version 87 not supported"
	output := line + "\n" + strings.Repeat("[ERROR] Re-run Maven using the -X switch\n", 20)
	if lines := crashlog.FirstError(output); lines[0] != line || !strings.Contains(quoted("", lines), "version 87") {
		t.Errorf("lines %q, note %s", lines, quoted("", lines))
	}
}
