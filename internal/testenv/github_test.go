package testenv

import (
	"os"
	"testing"
)

func TestProgramsDoNotSeeGitHub(t *testing.T) {
	if value, set := os.LookupEnv("GITHUB_ACTIONS"); set {
		t.Fatalf("GITHUB_ACTIONS is %q", value)
	}
	const inJob = "TESTENV_IN_JOB"
	if os.Getenv(inJob) == "" {
		t.Setenv(inJob, "1")
		t.Setenv("GITHUB_ACTIONS", "true")
		Run(t, ".", os.Args[0], "-test.run=^"+t.Name()+"$")
	}
}
