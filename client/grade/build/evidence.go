package build

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"

	"mvdan.cc/sh/v3/syntax"
)

// diagnostic is an error that a compiler or shell reports at a line of a file.
type diagnostic struct {
	format  *diagnosticFormat
	at      int // in the output
	file    string
	line    int
	message string
}

// diagnosticFormat is how one kind of program prints an error. The groups are named file, line and message.
type diagnosticFormat struct {
	pattern *regexp.Regexp
	// syntax matches the messages about the text of the file alone, which nothing on this machine can cause.
	syntax *regexp.Regexp
	shell  bool
}

// format makes a format from a pattern in which LINE and MESSAGE stand for their groups. FILE opens its
// group, so that an extension can follow.
func format(pattern, syntax string) *diagnosticFormat {
	fields := strings.NewReplacer("FILE", `(?P<file>[^:\n]+`, "LINE", `(?P<line>\d+)`, "MESSAGE", `(?P<message>.*)`)
	return &diagnosticFormat{pattern: regexp.MustCompile("(?m)" + fields.Replace(pattern)), syntax: regexp.MustCompile(syntax)}
}

const (
	compilerSyntax = `^(expected|unexpected|unclosed|unterminated|stray|illegal|mismatched closing|this file contains an unclosed|reached end of file|not a statement|missing terminating)\b| expected$`
	always         = `^`
)

var makeFormat = format(`^FILE):LINE: \*\*\* (?P<message>missing separator.*)`, always)

var diagnosticFormats = []*diagnosticFormat{
	format(`^(?:vet: )?FILE\.go):LINE:\d+: MESSAGE`, `^(syntax error|expected|missing import path)|not terminated|newline in|and not used$`),
	format(`^[ \t]*FILE):LINE:(?:\d+:)? (?:fatal )?error(?:\[\w+\])?: MESSAGE`, compilerSyntax), // gcc, clang, javac
	format(`^\[ERROR\] FILE\.java):\[LINE(?:,\d+)?\] (?:error: )?MESSAGE`, compilerSyntax),      // javac in Maven
	format(`^e: file://FILE\.kt):LINE:\d+ MESSAGE`, `^(Syntax error|Expecting)`),
	format(`^error(?:\[E\d+\])?: MESSAGE\n *--> FILE\.rs):LINE:`, compilerSyntax),
	format(`^FILE\.[cm]?tsx?)[(:]LINE[,:]\d+(?:\):| -) error MESSAGE`, `^TS1\d\d\d:`),
	format(`\[ERROR\] MESSAGE\n\n +FILE\.[cm]?[jt]sx?):LINE:\d+:`, `^(Expected|Unexpected|Unterminated)`), // esbuild
	format(`^(?:file://)?FILE\.[cm]?js):LINE\n(?:.*\n){1,4}?SyntaxError: MESSAGE`, `^(Unexpected|Invalid|missing)`),
	format(`File "FILE\.py)", line LINE\n(?:(?:    .*)?\n){0,4}(?P<message>(?:Syntax|Indentation|Tab)Error: .*)`, always),
	format(`^Sorry: (?P<message>(?:Indentation|Tab)Error: .*) \(FILE\.py), line LINE\)`, always),
	makeFormat,
	{pattern: regexp.MustCompile(`(?m)^(?P<file>[^:\n]+): (?:line )?(?P<line>\d+): (?P<message>.*)`), syntax: regexp.MustCompile(`^([Ss]yntax error|unexpected EOF)`), shell: true},
}

// maxDiagnostics is how many errors of one format are read.
const maxDiagnostics = 200

// diagnosticsIn returns the errors in the order of the output.
func diagnosticsIn(output string) (list []diagnostic) {
	for _, f := range diagnosticFormats {
		for _, m := range f.pattern.FindAllStringSubmatchIndex(output, maxDiagnostics) {
			field := func(name string) string { return string(f.pattern.ExpandString(nil, "$"+name, output, m)) }
			line, _ := strconv.Atoi(field("line")) // too large for any file, if it fails
			list = append(list, diagnostic{f, m[0], field("file"), line, strings.TrimSpace(field("message"))})
		}
	}
	slices.SortStableFunc(list, func(a, b diagnostic) int { return cmp.Compare(a.at, b.at) })
	return list
}

// ownFile is a file as the student has handed it in.
type ownFile struct {
	name    string
	content []byte
}

// line returns a line by its number. The end of a file is an empty line or two after its last.
func (f ownFile) line(number int) (text []byte, exists bool) {
	n := 0
	for line := range bytes.Lines(f.content) {
		if n++; n == number {
			return bytes.TrimSpace(line), true
		}
	}
	return nil, number > n && number <= n+2
}

// ownFiles returns the submitted files that a program may mean by a name.
type ownFiles func(name string) []ownFile

var (
	sourceExtensions = strings.Fields(".go .java .kt .rs .py .c .cc .cpp .cxx .h .hh .hpp .ts .tsx .mts .cts .js .jsx .mjs .cjs")
	// importLine matches a line that names something outside of its file, or checks the version of that.
	importLine = regexp.MustCompile(`^\s*(pub\s+)?(use|mod|extern crate)\s|\bimport\b|#\s*(include|error)|\brequire\(|\bfrom\s+['"]|include\w*!|go:embed|^\s*([\w.]+\s+)?"[^"]*"\s*(//.*)?$`)
	// aboutAbsence matches a message that says the same as an error at an import.
	aboutAbsence = regexp.MustCompile(`^package \S+ does not exist|cannot access|No such file|not found|\binstall\b|undeclared crate|unlinked crate`)
)

// compileError is the first error of a compiler. Later ones may follow from it.
type compileError struct {
	diagnostic
	// isOwn: it is at a line of a submitted file, and file is the path of that.
	isOwn bool
	// lacksModule: it may follow from something that the compiler could not import.
	lacksModule bool
}

func (d diagnostic) isSyntax() bool { return d.format.syntax.MatchString(d.message) }

func (d diagnostic) String() string { return fmt.Sprintf("%s:%d: %s", d.file, d.line, d.message) }

// firstError returns nil if no compiler has reported an error.
func firstError(output string, own ownFiles) *compileError {
	all := diagnosticsIn(output)
	first := slices.IndexFunc(all, func(d diagnostic) bool { return !d.format.shell || d.isSyntax() })
	if first < 0 {
		return nil
	}
	e := &compileError{diagnostic: all[first]}
	e.lacksModule = !e.isSyntax() && slices.ContainsFunc(all, own.isAboutDependency)
	for _, f := range own(e.file) {
		if _, exists := f.line(e.line); exists && e.fits(f) {
			e.file, e.isOwn = f.name, true
			break
		}
	}
	return e
}

// fits reports whether the file is of the kind that the diagnostic's program reads.
func (d diagnostic) fits(f ownFile) bool {
	if d.format.shell {
		return isBrokenScript(f.content)
	}
	return d.format == makeFormat || slices.Contains(sourceExtensions, path.Ext(f.name))
}

func (own ownFiles) isAboutDependency(d diagnostic) bool {
	return !d.isSyntax() && (aboutAbsence.MatchString(d.message) || slices.ContainsFunc(own(d.file), func(f ownFile) bool {
		line, _ := f.line(d.line)
		return importLine.Match(line)
	}))
}

// isBrokenScript reports whether a file is a script that bash cannot read either. The shell of this machine
// also reports a syntax error for what only bash knows, and for a program of another system.
func isBrokenScript(content []byte) bool {
	firstLine, _, _ := bytes.Cut(content, []byte("\n"))
	if !utf8.Valid(content) || bytes.ContainsAny(content, "\x00\r") || bytes.HasPrefix(firstLine, []byte("#!")) && bytes.Contains(firstLine, []byte("zsh")) {
		return false
	}
	// The parser recurses without a limit.
	if len(content) > maxScriptBytes {
		return false
	}
	_, err := syntax.NewParser(syntax.Variant(syntax.LangBash)).Parse(bytes.NewReader(content), "")
	return err != nil
}

const maxScriptBytes = 64 << 10
