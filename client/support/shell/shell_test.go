package shell

import (
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestArgv(t *testing.T) {
	for _, line := range []string{"a && b", "a&&b", "a || b", "X=1 a", "a; b", "a | b", "a >log 2>&1", "a & b", "(cd x && a)", "for x in 1 2; do a; done",
		"cd ssh && make", "go build -o bin/ssh . && make"} {
		if got, err := Argv(line); err != nil || !slices.Equal(got, []string{"sh", "-c", line}) {
			t.Errorf("%s: %q, %v; want a shell", line, got, err)
		}
	}
	for _, line := range []string{
		"java -cp a;lib/* Main", "go test -run A|B", "make X=1", "make\n  X=1\n  all", "a $HOME * #1", "a f(1)", "a '&&' b", "a x?y=1&z=2",
		"pip install x>=1", "find . -exec rm {} ;", "ssh host cd x && ./node", "sh -c 'a && b'", "timeout 5 /bin/ssh host a && b",
	} {
		want, _ := Split(line)
		if got, err := Argv(line); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v; want %q", line, got, err, want)
		}
	}
}

func TestRemovingExpandsPatterns(t *testing.T) {
	testenv.NeedLinux(t)
	for line, want := range map[string]string{
		"rm -f data/*.db": "sh", "rm -rf data/*": "sh", "rm n?.log": "sh", "rm n[1-5]": "sh",
		"rm -r data": "rm", "rm -f -- 'a*'": "rm",
	} {
		if got, err := Argv(line); err != nil || got[0] != want {
			t.Errorf("%s: %q, %v; want %s", line, got, err, want)
		}
	}
}

func TestArgvOfBash(t *testing.T) {
	for line, want := range map[string]string{"source env.sh": "bash", "a && pushd b; c": "bash", "make source": "make", "cd source && make": "sh", "ssh host a && source b": "ssh"} {
		if got, err := Argv(line); err != nil || got[0] != want {
			t.Errorf("%s: %q, %v; want %s", line, got, err, want)
		}
	}
}

func TestFillKeepsText(t *testing.T) {
	for _, line := range []string{
		`printf %s {data}`,
		`X=1 printf %s {data}`,
		`X={data}; printf %s "$X"`,
		`sh -c 'printf %s {data}'`,
		`env sh -ec 'printf %s "{data}"'`,
		`bash -o pipefail -c "printf %s '{data}'"`,
		`sh -c 'printf %s "$0"' {data}`,
		`true {id} && sh -c 'printf %s {data}'`,
		`true && sh -c "printf %s '{data}'"`,
		`true && printf %s "$(printf %s {data})"`,
		"cat <<E\n{data}\nE",
		"cat <<'E'\n{data}\nE",
	} {
		for _, value := range []string{"/a/b", `My Lab (1)/it's "$HOME" \ * ; {id} ` + "`pwd`"} {
			words, err := Argv(line)
			if err != nil {
				t.Fatal(err)
			}
			got := testenv.Run(t, t.TempDir(), Fill(words, map[string]string{"{data}": value, "{id}": "n1"})...)
			if strings.TrimSuffix(got, "\n") != value {
				t.Errorf("%s printed %s, want %s", line, got, value)
			}
		}
	}
}

func FuzzArgv(f *testing.F) {
	f.Add(`X=1 a; sh -c "b '{data}'" >c`)
	f.Fuzz(func(t *testing.T, line string) {
		if words, err := Argv(line); err == nil && len(Fill(words, map[string]string{"{data}": "a b"})) == 0 {
			t.Errorf("%q has no program", line)
		}
	})
}

func TestPatternsAreExpandedOnlyWhereTheyCouldNotWork(t *testing.T) {
	for line, shell := range map[string]bool{
		"javac -d out src/*.java": true, "g++ *.cpp": true, "javac $(find . -name '*.java')": true, ". ./build.sh": true,
		"javac -cp lib/* Main.java": false, "find . -name *.o -delete": false, "make X=$(Y)": false, "javac '*.java'": false, "go build ./...": false,
	} {
		if words, err := Argv(line); err != nil || (words[0] == "sh") != shell {
			t.Errorf("%s: %q, %v", line, words, err)
		}
	}
}
