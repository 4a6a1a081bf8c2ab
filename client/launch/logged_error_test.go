package launch

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLoggedErrorsAreOnlyNewOnes(t *testing.T) {
	const earlier = "ValueError: of an earlier set\n"
	for printed, want := range map[string]string{
		"":                          "",
		"heartbeat without error\n": "",
		"Exception in thread Thread-1:\nTraceback (most recent call last):\nKeyError: 'ballot'\nheartbeat\n": "KeyError: 'ballot'",
		"NotImplementedError: Method not implemented!\n":                                                     "",
		"KeyError: 3\nNotImplementedError: Method not implemented!\n":                                        "KeyError: 3",
		"io.grpc.StatusRuntimeException: UNIMPLEMENTED: Method Log is unimplemented\n":                       "",
		"NotImplementedError: elections\n":                                                                   "NotImplementedError: elections",
	} {
		log := filepath.Join(t.TempDir(), "n1.log")
		if err := os.WriteFile(log, []byte(earlier), 0o600); err != nil {
			t.Fatal(err)
		}
		logged := (&Processes{nodes: map[string]*node{"n1": {log: log}}}).LoggedErrors()
		if err := os.WriteFile(log, []byte(earlier+printed), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := logged("n1"); got != want || logged("n2") != "" {
			t.Errorf("%q: %q, want %q", printed, got, want)
		}
	}
}
