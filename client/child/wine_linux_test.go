package child

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// limit bounds every step. The first program that Wine starts may take a quarter of a minute.
const limit = time.Minute

// TestWindows runs the client for Windows, with a bank for Windows, in Wine.
func TestWindows(t *testing.T) {
	testenv.Long(t)
	wine := ""
	for _, name := range []string{"wine", "wine64", "/usr/lib/wine/wine64"} { // Debian's wine64 is not in PATH
		if path, err := exec.LookPath(name); err == nil && wine == "" {
			wine = path
		}
	}
	if wine == "" {
		testenv.Optional(t, "needs a Wine that runs programs in Go, which CI does not have")
	}
	dir := filepath.Join(t.TempDir(), "a b")
	client, bank := filepath.Join(dir, "client.exe"), filepath.Join(dir, "bank", "node.exe")
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	run := func(dir string, args ...string) (string, int) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		// Not a pipe: the first program starts services of Wine, which would keep it open.
		output, err := os.CreateTemp(t.TempDir(), "")
		if err != nil {
			t.Fatal(err)
		}
		defer output.Close()
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOOS=windows", "GOARCH=amd64", "WINEDEBUG=-all")
		cmd.Stdout, cmd.Stderr = output, output
		err = cmd.Run()
		out, unread := os.ReadFile(output.Name())
		if unread != nil {
			t.Fatal(unread)
		}
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return string(out), cmd.ProcessState.ExitCode()
	}
	if out, code := run("../..", "go", "run", "-exec", "cp", "./client", client); code != 0 {
		t.Fatal(out)
	}
	if out, code := run(dir, wine, client, "--version"); code != 0 {
		testenv.Unsupported(t, fmt.Sprintf("this Wine cannot start programs in Go, a newer one can: %s", out))
	}
	if out, code := run(dir, wine, client, "init", "bank", "--lang", "go"); code != 0 || !strings.Contains(out, "\n    ..\\client.exe run steps/1-one-node.csv\n") {
		t.Fatalf("exit code %d: %s", code, out)
	}
	if out, code := run(filepath.Dir(bank), "go", "build", "-o", bank); code != 0 {
		t.Fatal(out)
	}
	command := `"Z:` + strings.ReplaceAll(bank, "/", `\`) + `" --id {id} --listen {listen} --data {data}`
	if out, code := run(filepath.Dir(bank), wine, client, "run", `steps\1*.csv`, "--node-cmd", command); code != 0 || !strings.Contains(out, ".csv: pass, 1 of 1 points") {
		t.Errorf("exit code %d: %s", code, out)
	}

	// However the client ends, its nodes end too.
	for _, c := range []struct {
		signal syscall.Signal
		code   int
	}{{syscall.SIGINT, 130}, {syscall.SIGKILL, -1}} {
		cmd := exec.Command(wine, client, "run", "steps/2-two-nodes.csv", "--step", "--node-cmd", command)
		cmd.Dir, cmd.Env = filepath.Dir(bank), append(os.Environ(), "WINEDEBUG=-all")
		answers, err := cmd.StdinPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err == nil {
			_, err = answers.Write([]byte("\n")) // runs the set; then it waits for a command
		}
		if err != nil {
			t.Fatal(err)
		}
		await(t, dir, 2)
		if err := cmd.Process.Signal(c.signal); err != nil {
			t.Error(err)
		}
		await(t, dir, 0)
		if _ = cmd.Wait(); cmd.ProcessState.ExitCode() != c.code {
			t.Errorf("after %s the exit code is %d, want %d", c.signal, cmd.ProcessState.ExitCode(), c.code)
		}
	}
}

// await waits until so many nodes run that have their data below a directory.
func await(t *testing.T, dir string, want int) {
	t.Helper()
	data := []byte("\x00--data\x00Z:" + strings.ReplaceAll(dir, "/", `\`))
	for end := time.Now().Add(limit); ; time.Sleep(20 * time.Millisecond) {
		files, err := filepath.Glob("/proc/[0-9]*/cmdline")
		if err != nil {
			t.Fatal(err)
		}
		running := 0
		for _, file := range files {
			if line, err := os.ReadFile(file); err == nil && bytes.Contains(line, data) {
				running++
			}
		}
		if running == want {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%d nodes run after %s, want %d", running, limit, want)
		}
	}
}
