package recipe

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
)

const (
	testSetPlace = transcript.TestSetPlace
	numberPlace  = transcript.NumberPlace
	clusterPlace = "{cluster}"
	memberPlace  = "{member}"
)

// nodePlace has another value for each node of a cluster.
var nodePlace = regexp.MustCompile(`\{(?:number|node|port|member)`)

func isPerNode(command string) bool { return nodePlace.MatchString(command) }

func takesTestSet(command string) bool { return strings.Contains(command, testSetPlace) }

// numberFrom returns the placeholder that counts the nodes from a number on.
func numberFrom(first int) string {
	if first == 1 {
		return numberPlace
	}
	return fmt.Sprintf("{number%+d}", first-1)
}

// forEachNode merges the lines that differ only in numbers. Where these count up from line to line, as in
// `node 1 5001` and `node 2 5002`, they become placeholders.
func forEachNode(lines []string) (merged []string) {
	var shapes []string
	numbers := map[string][][]string{} // of each line, by its shape
	for _, line := range distinct(lines) {
		shape := number.ReplaceAllString(line, "\x00")
		shapes, numbers[shape] = append(shapes, shape), append(numbers[shape], number.FindAllString(line, -1))
	}

	for _, shape := range distinct(shapes) {
		rows, line := numbers[shape], shape
		for column := range rows[0] {
			line = strings.Replace(line, "\x00", placeholderOf(rows, column), 1)
		}
		merged = append(merged, line)
	}
	return merged
}

// placeholderOf returns what stands for the numbers at one position of some lines.
func placeholderOf(rows [][]string, column int) string {
	top := rows[0][column]
	first, _ := strconv.Atoi(top)
	second, _ := strconv.Atoi(rows[min(1, len(rows)-1)][column])
	switch {
	case second == first+1:
		return numberFrom(first)
	case first == 1 && second == 1 && rows[len(rows)-1][column] != top:
		return clusterPlace
	}
	return top
}

var (
	// firstNode is the name of the first node in the one example that a README gives.
	firstNode    = regexp.MustCompile(`(?i)((?:^|[ ="])(?:n|s|node|server|replica)?)([01])($|[ "])`)
	firstCluster = regexp.MustCompile(`(?i)((?:cluster|shard)\S*[ =]c?)1\b`)
	firstPort    = regexp.MustCompile(`(?:^|[ =:])(\d{4,5})\b`)
)

// fromExample turns the arguments of the first node into those of every node.
func fromExample(arguments string) string {
	arguments = firstCluster.ReplaceAllString(arguments, "${1}"+clusterPlace)
	if isPerNode(arguments) {
		return arguments
	}

	ports := captures(firstPort, arguments)
	if at := firstNode.FindStringSubmatchIndex(arguments); at != nil {
		first, _ := strconv.Atoi(arguments[at[4]:at[5]])
		arguments = arguments[:at[4]] + numberFrom(first) + arguments[at[5]:]
	}
	if len(ports) == 1 { // more would be those of its peers
		port, _ := strconv.Atoi(ports[0])
		arguments = strings.Replace(arguments, ports[0], numberFrom(port), 1)
	}
	return arguments
}

var (
	blank    = regexp.MustCompile(`<[^<>]+>`)
	optional = regexp.MustCompile(` *\[[^][]*\]`)
	csvFile  = regexp.MustCompile(`"[^"=]+\.csv"|[\w./-]+\.csv\b`)

	meansNothing = regexp.MustCompile(`(?i)conf|out|log|db|data|count|total|peers|(?:num|number).*s\b`)
	meansTestSet = regexp.MustCompile(`(?i)csv|file|input|test|path`)
	meansCluster = regexp.MustCompile(`(?i)(?:cluster|shard)[ _-]?(?:id|num|number)?\W*$`)
	meansNode    = regexp.MustCompile(`(?i)^\W*(?:node|server|replica|instance|my|p)?[ _-]?(?:id|num|number|name|index)?\W*$`)
)

// valueFor returns the value of an argument that has a name such as <node_id> or --port, or "".
func (p *Project) valueFor(name string) string {
	switch lower := strings.ToLower(name); {
	case meansNothing.MatchString(name):
		return ""
	case meansTestSet.MatchString(name):
		return testSetPlace
	case strings.Contains(lower, "port"):
		return p.portOfNode()
	case strings.Contains(lower, "client"):
		return "1"
	case strings.Contains(lower, "member"):
		return memberPlace
	case meansCluster.MatchString(name):
		return clusterPlace
	case meansNode.MatchString(name):
		return numberPlace
	}
	return ""
}

// withPlaceholders fills the blanks of a command of the instructions, and reports whether none is left.
func (p *Project) withPlaceholders(command string) (_ string, complete bool) {
	command = csvFile.ReplaceAllLiteralString(optional.ReplaceAllString(command, ""), testSetPlace)
	complete = !strings.ContainsAny(command, "$%") // a variable of a script
	command = blank.ReplaceAllStringFunc(command, func(name string) string {
		value := p.valueFor(name)
		complete = complete && value != ""
		return value
	})
	return command, complete
}

var portNumber = regexp.MustCompile(`\b(\d{4,5})\b`)

// portOfNode returns the placeholder for the first run of three ports that a file lists, or "".
func (p *Project) portOfNode() string {
	for _, file := range p.files {
		all := captures(portNumber, p.text[file])
		for i := 0; i+2 < len(all); i++ {
			port, _ := strconv.Atoi(all[i])
			// Lower numbers are those of items.
			if port >= 5000 && all[i+1] == strconv.Itoa(port+1) && all[i+2] == strconv.Itoa(port+2) {
				return numberFrom(port)
			}
		}
	}
	return ""
}

var (
	flagName = regexp.MustCompile(`(?:^| )--?([a-zA-Z][\w-]*)`)
	// definedFlag is a flag of Go's package flag, or a text that looks like a flag.
	definedFlag = regexp.MustCompile(`flag\.(?:Int|Uint|String)\w*\((?:&[\w.]+, *)?"([\w-]+)"|["'](--?[a-z][\w-]+)["']`)
	usageLine   = regexp.MustCompile(`(?i)usage:[^<\n]*?((?: +(?:--?[\w-]+ +)?:?<[^<>\n]+>)+)`)
	// otherMode is an argument for a run without a person.
	otherMode = regexp.MustCompile(`(?i) -*(?:bench|auto|help)`)
	// serverMode is an argument that makes a server of a program that can be both.
	serverMode = regexp.MustCompile(`(?i)(?:^|[ =-])(?:server|node|replica)(?:$|[ =])`)
)

// isReadBySpring reports whether a framework reads the flags, which no source need name then.
func (one *program) isReadBySpring() bool { return strings.Contains(one.entry, "SpringApplication") }

// documentedArguments returns the arguments of the instructions, unless the source shows that they are outdated.
func (p *Project) documentedArguments(one *program, perNode bool) (all []string) {
	lines := one.arguments
	if perNode {
		lines = forEachNode(lines)
	}
	for _, line := range lines {
		isUnknown := func(flag string) bool { return !strings.Contains(one.source, flag) && !one.isReadBySpring() }
		isIgnored := line != "" && !one.usesArguments()
		outdated := one.task == "" && (isIgnored || slices.ContainsFunc(captures(flagName, line), isUnknown))
		if line, complete := p.withPlaceholders(strings.TrimPrefix(line, "-- ")); complete && !outdated && !otherMode.MatchString(" "+line) {
			all = append(all, line)
		}
	}
	return all
}

// plainestFirst puts those first that have a placeholder. Further flags are for other machines and experiments.
func plainestFirst(lines []string, hasPlace func(string) bool) []string {
	return bestFirst(lines, func(line string) int { return points(100, hasPlace(line)) - len(strings.Fields(line)) })
}

// declaredArguments returns the arguments that the source asks for in its flags and its line "usage: …", if they
// have a placeholder.
func (p *Project) declaredArguments(one *program, hasPlace func(string) bool) (all []string) {
	var flags, values []string
	for _, m := range definedFlag.FindAllStringSubmatch(one.entry, -1) {
		flag := m[2]
		if flag == "" {
			flag = "-" + m[1]
		}
		if value := p.valueFor(flag); value != "" && !slices.Contains(values, value) {
			flags, values = append(flags, flag+" "+value), append(values, value)
		}
	}
	// A client has no use for the flags of a server in the same program, nor a server for the test set.
	flags = filter(flags, func(flag string) bool { return takesTestSet(flag) == hasPlace(testSetPlace) })
	// The other flags may have defaults that follow from the node's number.
	all = filter(flags, func(flag string) bool { return strings.HasSuffix(flag, numberPlace) })
	all = append(all, strings.Join(flags, " "))

	if usage, complete := p.withPlaceholders(capture(usageLine, one.entry)); complete {
		all = append(all, strings.TrimSpace(usage))
	}
	return filter(all, func(line string) bool { return hasPlace(line) && one.usesArguments() })
}

// guessedArguments returns the usual ones, for a program that reads any.
func guessedArguments(one *program, usual ...string) []string {
	if !one.usesArguments() {
		return []string{""}
	}
	return append(usual, "")
}

// asTask returns arguments as Gradle passes them to a program.
func (one *program) asTask(all []string) []string {
	for i, arguments := range all {
		if one.task != "" && arguments != "" {
			all[i] = `--args="` + arguments + `"`
		}
	}
	return all
}

// clientArguments returns the most likely first: those that are known to take a test set.
func (p *Project) clientArguments(one *program) []string {
	documented := slices.DeleteFunc(p.documentedArguments(one, false), serverMode.MatchString)
	known := plainestFirst(slices.Concat(documented, one.asTask(p.declaredArguments(one, takesTestSet))), takesTestSet)
	return slices.Concat(slices.DeleteFunc(known, isPerNode), one.asTask(guessedArguments(one, testSetPlace, "1")))
}

// serverArguments returns the most likely first. Those without a placeholder are for one process with all nodes.
func (p *Project) serverArguments(one *program) (all []string) {
	for _, line := range p.documentedArguments(one, true) {
		all = append(all, fromExample(line))
	}
	if !one.isServer() { // one program for both, as in `bank --mode server --id 1`
		return filter(all, func(line string) bool { return isPerNode(line) && serverMode.MatchString(line) })
	}

	all = slices.Concat(plainestFirst(all, isPerNode), one.asTask(p.declaredArguments(one, isPerNode)))
	all = bestFirst(all, func(line string) int { return points(1, isPerNode(line)) })
	all = append(all, one.asTask(guessedArguments(one, numberPlace))...)
	return p.withNodeNames(one, distinct(all))
}

var (
	nodeName   = regexp.MustCompile(`"((?i:n|s|node|server))(?:1"|%d"|\{|" *\+)`)
	bareNumber = regexp.MustCompile(`(^|[ ="])\{number\}`)
	// parsesNumber: the arguments have a number, so the node is hardly given by its name.
	parsesNumber = regexp.MustCompile(`flag\.(?:Int|Uint)|[aA]toi\(|stoi\(|\bint\((?:sys\.)?argv|type=int|parseInt\(args|\.parse\b`)
)

// withNodeNames adds to arguments that have a node's number those with its name, such as n1 or S1, and with a count
// from 0.
func (p *Project) withNodeNames(one *program, lines []string) (all []string) {
	prefix := capture(nodeName, one.source+p.configuration()+`"n1"`)
	forms := []string{prefix + numberPlace, numberPlace, numberFrom(0)}
	if parsesNumber.MatchString(one.entry) || !nodeName.MatchString(one.source+p.configuration()) {
		forms[0], forms[1] = forms[1], forms[0]
	}
	fromZero := strings.NewReplacer(clusterPlace, "{cluster-1}", memberPlace, "{member-1}")
	for i, form := range forms {
		for _, line := range lines {
			if i == len(forms)-1 {
				line = fromZero.Replace(line)
			}
			all = append(all, bareNumber.ReplaceAllString(line, "${1}"+form))
		}
	}
	// Without its arguments a server may run as the first node, and pass for all.
	return bestFirst(all, func(line string) int { return points(1, isPerNode(line) || slices.Contains(one.arguments, line)) })
}
