package recipe

import (
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

type program struct {
	name string
	// file is its entry point, or "" if only its command is known.
	file string
	// entry is the code that reads its arguments. source has that, and all that it uses.
	entry, source string
	// build is a step that only this program needs, or "".
	build string
	// command returns what starts it in a working directory, without arguments.
	command func(dir string) string
	// onlyIn is the one directory in which the command works, or "".
	onlyIn string
	// isMainOfJar: the project has one jar, which starts this program.
	isMainOfJar bool
	// task is the task of Gradle that starts it, or "".
	task string

	// documented: the instructions start it, with these arguments.
	documented bool
	arguments  []string
	// assignments are the variables that they write in front of it.
	assignments []string
}

// What the source of a program shows, in any of the languages.
var (
	readsInput = regexp.MustCompile(`os\.Stdin|fmt\.Scan|\binput\(|\bstdin\b|System\.(?:in\b|console)|\bcin\b|\bscanf\(|` +
		`cmdloop|promptui|prompt_toolkit`)
	readsArguments = regexp.MustCompile(`os\.Args|flag\.(?:Arg|Int|Uint|String)|\bargv\[|(?:sys|process)\.argv|add_argument|` +
		`getopt|\bargs(?:\[|\.length)|\(args\)|env::args|\bclap\b|@click|cobra`)
	// mainParameter captures the name under which C, C++ or Java gives main its arguments.
	mainParameter  = regexp.MustCompile(`\bmain\s*\([^()]*\b(?:char|String)\b[^()]*?\b(\w+)[\s\[\]]*\)`)
	startsPrograms = regexp.MustCompile(`ProcessBuilder|exec\.Command|subprocess\.Popen|multiprocessing|child_process|Command::new`)
	listens        = regexp.MustCompile(`net\.Listen|ListenAndServe|\blisten\(|\.bind\(\(|ServerSocket|ServerBuilder|` +
		`TcpListener|add_insecure_port|start_server|AddListeningPort`)
)

// What the name of a program says.
var (
	serverName = regexp.MustCompile(`(?i)server|node|replica|peer`)
	relayName  = regexp.MustCompile(`(?i)proxy|relay|network|router|gateway|communicat|broker|switch`)
	clientName = regexp.MustCompile(`(?i)client|cli\b|main|driver|console|run|start|bank`)
	choreName  = regexp.MustCompile(`(?i)test|bench|generat|migrat|script|tool|util|setup|clean|reset|plot|example|` +
		`viewer|reshard|config|seed|auto|create|print`)
)

// title has the words that say what a program is for.
func (one *program) title() string {
	// The placeholder {testset} is no sign of a test, and the interpreter `node` none of a server.
	return strings.NewReplacer("{testset}", "client", "node ", "").Replace(one.name) + " " + path.Base(one.task)
}

// usesArguments also holds if the parameter of main has an unusual name, and the code mentions it again.
func (one *program) usesArguments() bool {
	if readsArguments.MatchString(one.entry) {
		return true
	}
	found := mainParameter.FindStringSubmatch(one.entry)
	if found == nil {
		return false
	}
	_, body, _ := strings.Cut(one.entry, found[0])
	return regexp.MustCompile(`\b` + found[1] + `\b`).MatchString(body)
}

func (one *program) isRelay() bool { return relayName.MatchString(one.title()) }

// isServer also holds for a program of any name that the instructions start once for each node.
func (one *program) isServer() bool {
	const fewestNodes = 3
	startedOften := len(one.arguments) >= fewestNodes && len(filter(forEachNode(one.arguments), isPerNode)) > 0
	return (serverName.MatchString(one.title()) || startedOften && !readsInput.MatchString(one.entry)) && !one.isRelay()
}

func (one *program) isChore() bool { return choreName.MatchString(one.title()) }

// clientScore is above 0 for a program that may be the console. Reading the keyboard counts most: a project's
// `client` is often a service, which another program drives.
func (one *program) clientScore() int {
	namesTestSet := strings.Contains(strings.ToLower(one.source), "csv")
	return points(4, readsInput.MatchString(one.source)) + points(2, namesTestSet) + points(2, one.documented) +
		points(1, clientName.MatchString(one.title())) -
		points(3, one.isChore()) - points(6, one.isServer() || one.isRelay())
}

// document gives a program the arguments with which the instructions start it.
func (one *program) document(instructions []string) {
	for _, line := range instructions {
		all := strings.Fields(line)
		at := slices.IndexFunc(all, one.isNamedBy)
		if jar := slices.Index(all, "-jar"); one.isMainOfJar && jar >= 0 && jar+1 < len(all) {
			at = jar + 1
		}
		if at >= 0 && !buildCommand.MatchString(line) {
			rest := slices.DeleteFunc(all[at+1:], goFile.MatchString)
			one.documented, one.arguments = true, append(one.arguments, strings.Join(rest, " "))
			one.assignments = append(one.assignments, variables.FindString(line))
		}
	}
}

// isNamedBy reports whether a word of a command stands for a program: its file, its folder, its class, its task, or
// the jar that has its name.
func (one *program) isNamedBy(word string) bool {
	if one.task != "" || one.file == "" {
		return one.task != "" && strings.TrimPrefix(word, ":") == strings.TrimPrefix(one.task, ":")
	}
	if launcher.MatchString(word) || strings.HasPrefix(word, "-") && !strings.Contains(word, "mainClass=") {
		return false
	}

	word = strings.Trim(word, `"'`)
	if path.Ext(word) == ".jar" {
		module, _, _ := strings.Cut(stem(word), "-")
		return slices.Contains(strings.Split(strings.ToLower(one.file), "/"), module) && module != "main"
	}
	// A bare main.go is not server/main.go.
	isItsFile := strings.HasSuffix("/"+one.file, "/"+path.Clean(word)) && (strings.Contains(word, "/") || stem(word) == one.name)
	isItsPackage := word == "." && one.name == "main"
	lastName := word[strings.LastIndexAny(word, "./")+1:]
	return isItsFile || isItsPackage || lastName == one.name
}
