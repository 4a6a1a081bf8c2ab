package cli

import (
	"testing"

	"paxbank/client/harness"
	"paxbank/client/support/invoked"
	"paxbank/internal/testenv"
)

func TestTrafficIsSuggestedAfterFaultsBetweenTransfers(t *testing.T) {
	testenv.NeedLinux(t) // for the form of paths
	t.Chdir(t.TempDir())
	own, paxbank := harness.Implementation{Name: "./bank"}, invoked.Command()
	for _, c := range []struct {
		path, commands string
		bank           harness.Implementation
		want           string
	}{
		{"t.csv", "F(n1); (1)", own, paxbank + " testsets && " + paxbank + " run testsets/traffic.csv"},
		{"shipped/t.csv", "F(n1); (1)", own, paxbank + " run shipped/traffic.csv"},
		{"t.csv", "F(n1); (1)", harness.Implementation{}, ""},
		{"t.csv", "(1)", own, ""},
		{"t.csv", "F(n1); Start(1, 2, 3); Kill(n2)", own, ""},
	} {
		testenv.WriteFiles(t, ".", map[string]string{c.path: `1,"` + c.commands + `"`, "shipped/traffic.csv": ""})
		r := &runOfFiles{flags: &runCommand{}, bank: c.bank, files: []*testFile{{path: c.path}}}
		var err error
		if r.files[0].plan, err = r.flags.Read(c.path); err != nil {
			t.Fatal(err)
		}
		if got := r.trafficLine(r.files[0]); got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.path, c.commands, got, c.want)
		}
	}
}
