package recipe

import (
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// A README often gives a program flags of the JVM or variables, without which it does not start.

var (
	// javaCommand is a line that starts Java. It may be much longer than other commands.
	javaCommand = regexp.MustCompile(`(?m)\bjava +-.*`)
	// javaFlag matches the flags that hold on every machine. Those for memory fit only the author's.
	javaFlag = regexp.MustCompile(
		` (--enable-preview|--(?:add-(?:opens|exports|modules)|enable-native-access|sun-misc-unsafe-memory-access)[= ][\w./=,-]+)`)
	javaProperty = regexp.MustCompile(` (-D[\w.]+=[\w.-]+)\b`)

	// setVariable is a variable with a plain value, which is no path of the author's machine.
	setVariable = regexp.MustCompile(`(?:^|\s)([A-Z][A-Z0-9_]*)=["']?([\w.][\w./:,-]*)["']?(?:\s|$)`)
	exportLine  = regexp.MustCompile(`(?m)^[\s$>]*export( .*)`)
	// ofMachine are variables that a sandbox sets itself.
	ofMachine = regexp.MustCompile(`PATH$|HOME$|^GO(OS|ARCH|ROOT)$`)
)

// javaFlags returns the flags that the instructions give the JVM. A property counts only if every command has it, since
// another may name one node.
func (p *Project) javaFlags() (flags []string) {
	var commands []string
	for _, name := range p.instructionFiles() {
		text := strings.ReplaceAll(p.text[name], "\\\n", " ")
		commands = append(commands, javaCommand.FindAllString(text, maxListed)...)
		for _, flag := range captures(javaFlag, strings.NewReplacer(`"`, " ", "`", " ", "\n", " ").Replace(text)) {
			flags = append(flags, strings.Replace(flag, " ", "=", 1))
		}
	}

	for _, property := range captures(javaProperty, strings.Join(commands, "\n")) {
		lacksIt := func(command string) bool { return !strings.Contains(command+" ", " "+property+" ") }
		if !slices.ContainsFunc(commands, lacksIt) && !namesNode.MatchString(property) {
			flags = append(flags, property)
		}
	}
	return first(maxSettings, distinct(flags))
}

// namesNode matches a setting that differs from node to node.
var namesNode = regexp.MustCompile(`(?i)(?:id|port|name|node|index)=`)

// variablesOf returns the assignments that a README exports or writes before a program, as far as its source reads them.
func (p *Project) variablesOf(one *program) (all []string) {
	texts := slices.Clone(one.assignments)
	for _, name := range filter(p.instructionFiles(), isReadme) {
		texts = append(texts, captures(exportLine, p.text[name])...)
	}

	var names []string
	for _, word := range strings.Fields(strings.Join(texts, " ")) {
		m := setVariable.FindStringSubmatch(word)
		if m == nil || slices.Contains(names, m[1]) || ofMachine.MatchString(m[1]) || !strings.Contains(one.source, m[1]) {
			continue
		}
		value := m[2]
		if path.Ext(value) == ".csv" {
			value = testSetPlace
		} else if one.isServer() && namesNode.MatchString(m[1]+"=") {
			value = fromExample(value)
		}
		all, names = append(all, m[1]+"="+value), append(names, m[1])
	}
	return all
}
