package escape

import "testing"

func TestCommandLineOnWindows(t *testing.T) {
	got := commandLine([]string{`C:\bank\client.exe`, "run", `my sets\a.csv`, "--topology", "4=bank.yaml", "--node-cmd", `"C:\my bank\node" {id}`, `a b\`, "", "O'Brien"}, true)
	want := `C:\bank\client.exe run "my sets\a.csv" --topology 4=bank.yaml --node-cmd "\"C:\my bank\node\" {id}" "a b\\" "" "O'Brien"`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
