package doctor

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// Print writes one result: a line, and for a wrong one what was wanted and found. It is
// called for each as soon as it is final, since the whole takes a while. Probes that were
// not tried, and optional calls that are missing, are left to the end: Report.Print.
func (f *Finding) Print(w io.Writer) error {
	if f.Result == NotTried || f.Result == NotHere || f.notGraded() {
		return nil
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%-10s  %s, %s\n", f.Result, f.Call, f.Probe)
	if f.Result != OK {
		detail := func(name, text string) { fmt.Fprintf(&b, "%12s%-6s %s\n", "", name, hanging(text, 19)) }
		detail("want", f.Want)
		detail("got", f.Got)
		detail("effect", f.Cost)
		if f.Whose != "" {
			detail("whose", f.Whose)
		}
		detail("see", f.Reference())
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// wordPattern matches what stays on one line: a word, or a number with its unit.
var wordPattern = regexp.MustCompile(`\S*\d m?s\b\S*|\S+`)

// hanging wraps a text between words for 80 columns, and indents all lines but the first.
func hanging(text string, indent int) string {
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		filled := ""
		for _, word := range wordPattern.FindAllString(line, -1) {
			if filled != "" && indent+utf8.RuneCountInString(filled+" "+word) > 80 {
				lines, filled = append(lines, filled), ""
			}
			filled = strings.TrimPrefix(filled+" "+word, " ")
		}
		lines = append(lines, filled)
	}
	return strings.Join(lines, "\n"+strings.Repeat(" ", indent))
}

// rest lists the results that Finding.Print leaves out: by reason, since most have the same.
func (r *Report) rest(b *strings.Builder) {
	var optional []string
	var reasons [][2]string // result and reason
	count := map[[2]string]int{}
	for i := range r.Findings {
		f := &r.Findings[i]
		switch {
		case f.notGraded():
			if !slices.Contains(optional, f.Call) {
				optional = append(optional, f.Call)
			}
		case f.Result == NotTried || f.Result == NotHere:
			why := [2]string{string(f.Result), strings.ReplaceAll(f.Got, "\n", "; ")}
			if count[why]++; count[why] == 1 {
				reasons = append(reasons, why)
			}
		}
	}
	for _, why := range reasons {
		probes := "1 probe"
		if n := count[why]; n > 1 {
			probes = fmt.Sprintf("%d probes", n)
		}
		fmt.Fprintf(b, "%-10s  %s\n", why[0], hanging(probes+" ("+why[1]+")", 12))
	}
	if len(optional) > 0 {
		fmt.Fprintf(b, "%-10s  %s\n", "optional", hanging(strings.Join(optional, ", ")+" (not offered)", 12))
	}
}

// tally counts the checks that were made: "24 of 29 checks passed."
func (r *Report) tally() string {
	passed, made := 0, 0
	for i := range r.Findings {
		switch f := &r.Findings[i]; {
		case f.Result == OK:
			passed++
			made++
		case f.Result != NotHere && !f.notGraded():
			made++
		}
	}
	return fmt.Sprintf("%d of %d checks passed.", passed, made)
}

// Print writes what is left after all results, their number, and the next thing to build.
func (r *Report) Print(w io.Writer) error {
	var b strings.Builder
	r.rest(&b)
	fmt.Fprintf(&b, "\n%s\n", r.tally())
	if r.next.sentence != "" {
		b.WriteString(hanging(r.next.sentence, 2) + "\n")
	}
	if r.next.command != "" { // not wrapped, so that it can be pasted
		fmt.Fprintf(&b, "Then test it: %s\n", r.next.command)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// JSON writes the report as JSON.
func (r *Report) JSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(r)
}

// Reference returns the place in the contract that specifies the behaviour.
func (f *Finding) Reference() string {
	if file := protoWith(f.Page); file != "" {
		return f.Page + " in " + file
	}
	return "docs/reference/protocol.md#" + anchor(f.Page)
}

// protoWith returns the .proto file of the contract that declares a name, or "".
func protoWith(name string) string {
	d, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName("paxbank.v1." + name))
	if err != nil {
		return ""
	}
	return "proto/" + d.ParentFile().Path()
}

// anchor returns the anchor of a heading, as GitHub generates it.
func anchor(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}

// notGraded reports whether an optional call is missing, which is not a failure.
func (f *Finding) notGraded() bool { return f.Level == 2 && f.Result == Missing }
