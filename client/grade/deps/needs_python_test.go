package deps

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"paxbank/internal/testenv"
)

func TestOnlyThePythonPackagesOfTheCommandsAreNeeded(t *testing.T) {
	for _, tc := range []struct{ files, start, want string }{
		{"client.cc plot.py requirements.txt", "./client", ""},
		{"client.cc store.cc lib/plot.py lib/requirements.txt", "", ""},
		{"main.py requirements.txt", "", "requirements.txt"},
		{"main.py requirements.txt", "./main.py", "requirements.txt"},
		{"main.py requirements.txt", "celery worker", "requirements.txt"},
		{"main.py requirements.txt kv/third_party/t/requirements.txt", "python3 main.py", "requirements.txt"},
		{"external/main.py external/requirements.txt", "python3 external/main.py", "external/requirements.txt"},
	} {
		dir, files := t.TempDir(), fstest.MapFS{}
		for name := range strings.FieldsSeq(tc.files) {
			files[name] = &fstest.MapFile{Data: []byte("numpy\n")}
		}
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		root, err := os.OpenRoot(dir)
		if err != nil {
			t.Fatal(err)
		}

		s := newSource(root, "", tc.start)
		if got := strings.Join(s.neededPythonFiles(), " "); got != tc.want {
			t.Errorf("%s, started by %q: got %q, want %q", tc.files, tc.start, got, tc.want)
		}
		s.close()
	}
}

func TestADeclaredPackageIsLackedUntilItIsThere(t *testing.T) {
	const declares = `{"dependencies": {"@a/b": "1"}, "devDependencies": {"lint": "1"}}`
	for _, tc := range []struct {
		files       files
		start, want string
	}{
		{files{"package.json": declares}, "node bank.js", "package.json"},
		{files{"package.json": declares, "node_modules/other/a": ""}, "./bank.mjs", "package.json"},
		{files{"package.json": declares, "node_modules/@a/b/a": ""}, "npm start", ""},
		{files{"app/package.json": declares, "node_modules/@a/b/a": ""}, "npm start", ""},
		{files{"package.json": `{"dependencies": {}}`}, "node bank.js", ""},
		{files{"page/package.json": declares}, "./node --node 1", ""},
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, tc.files)
		root, err := os.OpenRoot(dir)
		if err != nil {
			t.Fatal(err)
		}

		s := newSource(root, "", tc.start)
		if got := s.lacksNpm(); got != tc.want {
			t.Errorf("%v, started by %q: got %q, want %q", tc.files, tc.start, got, tc.want)
		}
		s.close()
	}
}
