package cli

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// TestMutualTLS runs both programs as a user would. The nodes find their certificates,
// and errors in the certificates are reported before anything starts.
func TestMutualTLS(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir := testenv.Programs(t, "client", "server")
	run := func(program string, args ...string) (string, int) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), filepath.Join(dir, program), args...)
		cmd.Dir = dir
		// The token in the user's environment is meant for running nodes only.
		cmd.Env = append(os.Environ(), "PAXBANK_CONTROL_TOKEN=of-the-user")
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil {
			t.Fatal(err)
		}
		return string(out), cmd.ProcessState.ExitCode()
	}
	for _, certs := range []string{"certs", "foreign"} {
		if out, code := run("paxbank-server", "certificates", certs); code != 0 {
			t.Fatal(out)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "set.csv"), []byte("1,\"(1, 3001, 2)\",\n,(3001),\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	flags := []string{"run", "set.csv", "--clusters", "2", "--nodes-per-cluster", "1", "--items", "6000"}
	with := func(more ...string) []string { return append(append([]string(nil), flags...), more...) }
	if out, code := run("paxbank", with("--tls", "certs/driver", "--fault", "kill")...); code != 0 || !strings.Contains(out, "set.csv: pass") {
		t.Errorf("exit %d\n%s", code, out)
	}
	// Neither the generated token nor the user's may be in the results.
	token := regexp.MustCompile(`of-the-user|PAXBANK_CONTROL_TOKEN|[A-Z2-7]{26}`)
	if err := filepath.WalkDir(filepath.Join(dir, "results"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		if found := token.Find(data); found != nil {
			t.Errorf("%s contains %q", d.Name(), found)
		}
		return err
	}); err != nil {
		t.Error(err)
	}

	if err := os.Rename(filepath.Join(dir, "foreign", "n1"), filepath.Join(dir, "certs", "n1")+".new"); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "certs", "n2")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{with("--tls", "certs/driver"), 69, "paxbank: node n2 has no certificate that can be used: "},
		{with("--tls", "certs/client"), 64, `the certificate of "client" lacks the role "control"`},
		{with("--tls", "certs"), 64, "paxbank: --tls: certs/cert.pem: no such file or directory"},
		{with("--tls", "certs/driver", "--sandbox", "auto"), 64, "paxbank: --sandbox and --tls exclude each other"},
	} {
		out, code := run("paxbank", c.args...)
		if code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("%q: exit %d, want %d and %q\n%s", c.args, code, c.code, c.want, out)
		}
	}
	if err := os.RemoveAll(filepath.Join(dir, "certs", "n1")); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(dir, "certs", "n1")+".new", filepath.Join(dir, "certs", "n1")); err != nil {
		t.Fatal(err)
	}
	if out, code := run("paxbank", with("--tls", "certs/driver")...); code != 69 || !strings.Contains(out, "the certificate is of another authority") {
		t.Errorf("a node of another authority: exit %d\n%s", code, out)
	}
}
