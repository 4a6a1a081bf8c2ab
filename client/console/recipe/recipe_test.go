package recipe

import (
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

type files map[string]string

func (f files) fs() fstest.MapFS {
	project := fstest.MapFS{}
	for name, text := range f {
		project[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o755}
	}
	return project
}

func (f files) project() *Project { return Read(f.fs()) }

// firstRecipe returns the first that starts a client. A build adds the files made.
func (f files) firstRecipe(made files) Recipe {
	s := f.project().Search()
	if r, more := s.Next(); more && r.Start == "" {
		built := f.fs()
		for name, file := range made.fs() {
			built[name], file.ModTime = file, time.Unix(1e9, 0)
		}
		s.Built(built)
	}
	r, _ := s.Next()
	return r
}

const (
	goClient = "package main\nfunc main() { read(os.Args[1]); fmt.Scan(&line) }\n"
	goServer = "package main\nfunc main() { id := flag.Int(\"id\", 1, \"\"); net.Listen() }\n"
	pyClient = "import sys\nopen(sys.argv[1])\ninput()\n"
	pyServer = "import sys\nif __name__ == '__main__':\n    n = int(sys.argv[1])\n"
	cClient  = "int main(int argc, char** argv) { open(argv[1]); std::cin >> line; }"
	cServer  = "int main(int argc, char** argv) { listen(atoi(argv[1])); }"
	jClient  = "package lab;\nclass Driver { static void main(String[] args) { open(args[0]); new Scanner(System.in); } }"
	jServer  = "package lab;\nclass Replica { static void main(String[] args) { serve(Integer.parseInt(args[0])); } }"
)

func TestArgumentsOfMainMayHaveAnyName(t *testing.T) {
	for entry, want := range map[string]bool{
		`int main(int c,char**v){ fopen(v[1],"r"); }`:              true,
		"int main (int n, const char *words[]) { run(n, words); }": true,
		"static void main(String... a) { open(a[0]); }":            true,
		"int main(int c, char **v) { void *save; }":                false,
		"static void main(String[] args) { run(); }":               false,
		"int main(void) { int v[3]; }":                             false,
	} {
		if got := (&program{entry: entry}).usesArguments(); got != want {
			t.Errorf("%s: got %t", entry, got)
		}
	}
}

func TestProgramsAreThoseThatTheBuildHasMade(t *testing.T) {
	for name, c := range map[string]struct {
		files, made files
		want        Recipe
	}{
		"make, beside a program of another machine": {
			files{"ui.cpp": cClient, "srv.cpp": cServer, "Makefile": "", "a.out": "\x00ui.cpp"},
			files{"bin/node": "\x00srv.cpp", "driver": "\x00ui.cpp"},
			Recipe{Build: "make -B", Servers: "bin/node {number}", Start: "./driver {testset}"},
		},
		"CMake, by their texts": {
			files{"no/main.cpp": cClient + `"next set?"`, "b/main.cpp": cServer + `"now leading"`, "CMakeLists.txt": ""},
			files{"built/bank_node": "\x00now leading", "built/ui/bank_cli": "\x00next set?", "built/CMakeFiles/a.out": "\x00next set?"},
			Recipe{Build: "cmake -B built && cmake --build built -j 2", Servers: "built/bank_node {number}", Start: "built/ui/bank_cli {testset}"},
		},
		"Cargo": {
			files{"Cargo.toml": "", "src/main.rs": "fn main() { stdin(); open(\"transactions.txt\") }", "src/r.rs": "fn main() { env::args() }"},
			files{"target/release/replica": "\x00src/r.rs", "target/release/bank": "\x00src/main.rs", "target/release/deps/bank-1f": "\x00src/main.rs"},
			Recipe{Build: "cargo build --release", Servers: "target/release/replica {number}", Start: "target/release/bank", TestSet: "transactions.txt"},
		},
		"Gradle": {
			files{"gradlew": "", "build.gradle": "", "src/Driver.java": jClient, "src/Replica.java": jServer},
			files{
				"gradle-tasks/run": `"lab.Driver"`, "gradle-tasks/ui:run": `"lab.Driver"`,
				"gradle-tasks/peer1": `"lab.Replica" "1"`, "gradle-tasks/peer2": `"lab.Replica" "2"`,
			},
			Recipe{Build: "./gradlew build -x test", Servers: "./gradlew peer{number}", Start: `./gradlew ui:run --args="{testset}"`},
		},
		"TypeScript": {
			files{"package.json": `{"scripts": {"build": "tsc"}}`, "src/client.ts": "", "src/server.ts": ""},
			files{"dist/client.js": "process.stdin; process.argv[2]", "dist/server.js": "s.listen(process.argv[2])"},
			Recipe{Build: "npm install && npm run build", Servers: "node dist/server.js {number}", Start: "node dist/client.js {testset}"},
		},
		"none": {files{"ui.cpp": cClient, "Makefile": ""}, nil, Recipe{
			Build: "mkdir -p bin && g++ -std=c++23 -O1 -pthread -o bin/ui ui.cpp", Start: "bin/ui {testset}",
		}},
	} {
		if got := c.files.firstRecipe(c.made); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\ngot  %#v\nwant %#v", name, got, c.want)
		}
	}
}

func TestAReadmeAboveTheProjectCounts(t *testing.T) {
	handedIn := files{
		"README.md":      "python3 Bank/server.py S1\ncd Bank\npython3 server.py S2\n",
		"Bank/client.py": pyClient, "Bank/server.py": pyServer,
	}
	if r, _ := ReadBelow(handedIn.fs(), "Bank").Search().Next(); r.Servers != "python3 server.py S{number}" {
		t.Errorf("got %q", r)
	}
}

func TestTheReadmePreparesWhatTheUsualBuildLacks(t *testing.T) {
	s := files{"main.go": goClient, "README": "- go mod init lab\n- go mod tidy\n- go run . a.csv\n"}.project().Search()
	s.Next()
	s.Failed(Failure{Step: BuildStep})
	want := Recipe{Build: "go mod init lab && go mod tidy", Start: "go run . {testset}"}
	if r, _ := s.Next(); !reflect.DeepEqual(r, want) {
		t.Errorf("got %q", r)
	}
}

// noServers is the output of a try whose client waits for input without its servers.
const noServers = "too few ports"

// search returns all recipes up to the first for which try has no error.
func search(s *Search, try func(Recipe) (step int, output string)) (tried []Recipe, works bool) {
	for r, more := s.Next(); more; r, more = s.Next() {
		tried = append(tried, r)
		step, output := try(r)
		if output == "" {
			return tried, true
		}
		s.Failed(Failure{Step: step, Output: output, NoServers: output == noServers, Final: output == "over the limit"})
	}
	return tried, false
}

func TestOnlyThePartThatFailedChanges(t *testing.T) {
	s := files{"client.py": pyClient, "server.py": pyServer}.project().Search()
	tried, works := search(s, func(r Recipe) (int, string) {
		switch {
		case r.Servers != "python3 server.py n{number}":
			return 0, "KeyError"
		case r.Start != "python3 client.py 1":
			return 1, "ValueError"
		}
		return 0, ""
	})
	if !works || len(tried) != 3 {
		t.Errorf("tried %q", tried)
	}
}

func TestServersThatFailAreTheObstacle(t *testing.T) {
	s := files{"client.py": pyClient, "server.py": pyServer}.project().Search()
	tried, works := search(s, func(r Recipe) (int, string) {
		switch {
		case len(r.Starts()) == 1:
			return 0, noServers
		case r.Servers == "python3 server.py n{number}":
			return 0, "port 3306: connection refused"
		}
		return 0, "usage: server NAME"
	})
	r, failure := s.Obstacle()
	if works || r.Servers != "python3 server.py n{number}" || !strings.Contains(failure.Output, "3306") {
		t.Errorf("the obstacle is %q of %q, after %q", failure.Output, r, tried)
	}
}

func TestTheSearchGoesOnUntilTheServersComeUp(t *testing.T) {
	project := files{"client.py": pyClient, "server.py": pyServer}.project()
	for name, want := range map[string]Recipe{
		"other arguments":            {Servers: "python3 server.py {number-1}", Start: "python3 client.py {testset}"},
		"the client starts them all": {Start: "python3 client.py {testset}"},
	} {
		tried, works := search(project.Search(), func(r Recipe) (int, string) {
			if reflect.DeepEqual(r, want) {
				return 0, ""
			}
			return 0, noServers
		})
		if !works {
			t.Errorf("%s: tried %q", name, tried)
		}
	}
}

func TestATryThatReachesThePromptIsSuggested(t *testing.T) {
	s := files{"client.py": pyClient, "server.py": pyServer}.project().Search()
	search(s, func(r Recipe) (int, string) {
		if r.Servers != "" {
			return 0, "KeyError"
		}
		return 0, noServers
	})
	if r, failure := s.Obstacle(); !failure.NoServers || !slices.Equal(r.Processes, []string{"python3 server.py"}) {
		t.Errorf("the obstacle is %q of %q", failure.Output, r)
	}
}

func TestAFinalFailureEndsTheSearch(t *testing.T) {
	tried, _ := search(files{"client.py": pyClient}.project().Search(), func(Recipe) (int, string) { return 0, "over the limit" })
	if len(tried) != 1 {
		t.Errorf("tried %q", tried)
	}
}

func TestServersThatNeedTooMuchStartOnlyOnce(t *testing.T) {
	s := files{"client.py": pyClient, "client2.py": pyClient, "server.py": pyServer}.project().Search()
	tried, _ := search(s, func(r Recipe) (int, string) {
		if r.Servers != "" {
			return 0, "over the limit"
		}
		return 0, noServers
	})

	withServers := filter(tried, func(r Recipe) bool { return r.Servers != "" })
	if _, failure := s.Obstacle(); len(withServers) != 1 || len(tried) != 3 || !failure.Final {
		t.Errorf("the obstacle is %q, after %q", failure.Output, tried)
	}
}

func TestABuildFailsOnlyOnce(t *testing.T) {
	s := files{"Makefile": "", "client.cpp": cClient, "driver.cpp": cClient}.project().Search()
	tried, _ := search(s, func(r Recipe) (int, string) { return BuildStep, "error of " + r.Build })
	usesMake := filter(tried, func(r Recipe) bool { return r.Build == "make -B" })
	if _, failure := s.Obstacle(); len(usesMake) != 1 || len(tried) < 2 || failure.Output != "error of make -B" {
		t.Errorf("the obstacle is %q, after %q", failure.Output, tried)
	}
}

func TestTheBuildSuppliesWhatIsMissing(t *testing.T) {
	for output, want := range map[string]string{
		"No module named 'yaml'":                       "pip install PyYAML",
		"No module named 'helpers'":                    "",
		"No module named 'numpy'":                      "pip install numpy",
		"No module named 'ledger'":                     "",
		"No module named 'bank_pb2'":                   "",
		"No such file or directory: 'state//n1.json'":  "mkdir -p state",
		"open logs/a/1.log: no such file or directory": "mkdir -p logs/a",
		"No such file or directory: 'lib/ledger.py'":   "",
		"No such file or directory: 'a/../../b/c'":     "",
		"No such file or directory: '/etc/bank/c'":     "",
	} {
		s := files{"client.py": pyClient, "lib/ledger.py": ""}.project().Search()
		tried, _ := search(s, func(Recipe) (int, string) { return 0, output })
		if sameStart := tried[1].Start == tried[0].Start; tried[1].Build != want || sameStart != (want != "") {
			t.Errorf("%s: then %q", output, tried[1])
		}
	}
}

func TestKnownRecipeComesFirst(t *testing.T) {
	known := Recipe{Build: "make", Servers: "./node {node}", Start: "./bank", TestSet: "t.csv"}
	tried, _ := search(files{"client.py": pyClient}.project().Search(known), func(Recipe) (int, string) { return 1, "no" })
	if !reflect.DeepEqual(tried[0], known) || tried[1].Start != "python3 client.py {testset}" {
		t.Errorf("tried %q", tried)
	}
}

func TestScriptsThatKillByNameAreNotTried(t *testing.T) {
	for script, want := range map[string]bool{"exec ./bank": true, "pkill bank": false, "sh inner.sh": false} {
		p := files{"README": "./run.sh\n", "run.sh": script, "inner.sh": "for p in $(lsof -t -i:1)\ndo kill $p; done"}.project()
		if _, tries := p.Search().Next(); tries != want {
			t.Errorf("%s: %t", script, tries)
		}
	}
}

func TestLinksAreNotRead(t *testing.T) {
	p := Read(fstest.MapFS{
		"client.py": {Mode: fs.ModeSymlink, Data: []byte(".secret/a")}, ".secret/a": {Data: []byte(pyClient)},
	})
	if r, more := p.Search().Next(); more {
		t.Errorf("got %q", r)
	}
}

func TestCommandsForAPerson(t *testing.T) {
	installed := func(program string) bool { return slices.Contains([]string{"sh", "sort", "test"}, program) }
	for readme, want := range map[string][]string{
		"# Bank\r\nsort of a bank, which runs like this:\r\n```\r\n$ ./node 1 &\r\n$ ./node 2 &\r\n```\r\n" +
			"Type `PrintDB` or run `sh check.sh all`.\r\n1. cd client && sh run.sh   # the menu\r\n": {
			"./node 1", "sh check.sh all", "cd client && sh run.sh",
		},
		"sort the items by number. Each cluster\ntest whether a node has failed, and if\nsh run.sh . Bank\nsh run.sh one two three four five\n": {
			"sh run.sh . Bank", "sh run.sh one two three four five",
		},
		"sh a.sh <input_file.csv>\nsh b.sh path/to/x.csv\nLOG=1 ./node $i &\npython c.py in.csv\n": {
			"sh a.sh {testset}", "sh b.sh {testset}", "LOG=1 ./node {number}", "python c.py in.csv",
		},
	} {
		if got := (files{"README.md": readme, "client/run.sh": ""}).project().Commands(installed); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnUnknownModuleIsInstalledOnlyIfListedOrApproved(t *testing.T) {
	for _, c := range []struct {
		file, text string
		approved   []string
		installs   bool
	}{
		{"README.md", "The helpers are in helpers.py.\npip install helpers-more", nil, false},
		{"README.md", "Run `pip install helpers` first.", nil, true},
		{"docs/requirements.txt", "helpers>=1\n", nil, true},
		{"README.md", "", []string{"helpers"}, true},
	} {
		s := files{"client.py": pyClient, c.file: c.text}.project().Search()
		s.Approve(c.approved)
		tried, _ := search(s, func(Recipe) (int, string) { return 0, "No module named 'helpers'" })
		installs := slices.ContainsFunc(tried, func(r Recipe) bool { return strings.Contains(r.Build, "pip install helpers") })
		if _, f := s.Obstacle(); installs != c.installs || slices.Contains(f.Doubtful, "helpers") == c.installs {
			t.Errorf("%v: doubts %q after %q", c, f.Doubtful, tried)
		}
	}
}
