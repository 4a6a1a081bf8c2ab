package report

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/html"

	"paxbank/client/judge/result"
	documented "paxbank/client/report/gradescopetest"
	"paxbank/internal/viewer"
)

// tester is *testing.T or *rapid.T.
type tester interface {
	Helper()
	Error(...any)
	Errorf(string, ...any)
	Fatal(...any)
	Fatalf(string, ...any)
}

// printable checks that s is valid UTF-8 and has no unprintable characters.
func printable(t tester, what, s string) {
	t.Helper()
	if !utf8.ValidString(s) {
		t.Errorf("%s is not UTF-8: %q", what, s)
	}
	for _, r := range s {
		if r != '\n' && r != '\t' && !strconv.IsGraphic(r) {
			t.Errorf("%s has %U: %q", what, r, s)
			return
		}
	}
}

// validGradescope checks text against Gradescope's documentation.
func validGradescope(t tester, g *Grade, text string) {
	t.Helper()
	printable(t, "results.json", text)
	file, err := documented.Parse([]byte(text))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	if len(file.Tests) != len(g.Sections) {
		t.Fatalf("%d tests of %d sections", len(file.Tests), len(g.Sections))
	}
	total := 0.0
	for i, x := range file.Tests {
		what := fmt.Sprintf("tests[%d]", i)
		s := &g.Sections[i]
		if *x.Score != s.Score || *x.MaxScore != s.Max {
			t.Errorf("%s: score of %s is wrong", what, s.Name)
			continue
		}
		total += *x.Score
		if (x.Status == "passed") != (s.Verdict == result.Pass) {
			t.Errorf("%s is %s, the verdict %s", what, x.Status, s.Verdict)
		}
		if s.Visibility != "" && x.Visibility != string(s.Visibility) {
			t.Errorf("%s is %s, not %s", what, x.Visibility, s.Visibility)
		}
		if len(x.Output) > 8*maxOutput {
			t.Errorf("%s: %d bytes of output", what, len(x.Output))
		}
		for _, s := range append([]string{x.Name, x.Number, x.Output}, x.Tags...) {
			printable(t, what, s)
		}
	}
	if math.Abs(total-g.Score) > 1e-6 {
		t.Errorf("the scores of the tests add up to %v, the grade has %v", total, g.Score)
	}
	for _, l := range file.Leaderboard {
		printable(t, "leaderboard", l.Name)
	}
}

var annotation = regexp.MustCompile(`^::(error|warning|notice) ((?:file=[^:,]+,line=[0-9]+,)?title=[^:,]*)::(.*)$`)

// escaped are the escapes of workflow commands.
var escaped = regexp.MustCompile(`%(25|0A|0D|3A|2C)`)

// validAnnotations parses every line in the same way as GitHub's runner.
func validAnnotations(t tester, _ *Grade, text string) {
	t.Helper()
	printable(t, "annotations", text)
	if text == "" {
		return
	}
	for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		m := annotation.FindStringSubmatch(line)
		if m == nil {
			t.Errorf("no workflow command: %q", line)
			continue
		}
		if rest := escaped.ReplaceAllString(m[2]+m[3], ""); strings.Contains(rest, "%") {
			t.Errorf("a percent sign is not escaped: %q", line)
		}
	}
}

var (
	fence     = regexp.MustCompile("^(`{3,})(text)?$")
	unescaped = regexp.MustCompile(`(^|[^\\])(\\\\)*\|`)
)

// validMarkdown checks the structure: code blocks are closed, the rows of a table have the same
// number of cells, there is one title, and there is no HTML and no link.
func validMarkdown(t tester, g *Grade, text string) {
	t.Helper()
	printable(t, "Markdown", text)
	closing := ""
	columns := 0
	titles := 0
	for i, line := range strings.Split(text, "\n") {
		if m := fence.FindStringSubmatch(line); closing == "" && m != nil {
			closing = m[1]
			continue
		}
		if closing != "" {
			if line == closing {
				closing = ""
			} else if strings.HasPrefix(line, closing) {
				t.Errorf("line %d ends its fence early: %q", i+1, line)
			}
			continue
		}
		if strings.HasPrefix(line, "|") {
			n := len(unescaped.FindAllString(line, -1))
			if columns == 0 {
				columns = n
			}
			if n != columns {
				t.Errorf("line %d has %d bars, its table %d: %s", i+1, n, columns, line)
			}
		} else {
			columns = 0
		}
		if strings.HasPrefix(line, "# ") {
			titles++
		}
		for _, no := range []string{"<", "](", "![", "://", "@"} {
			if k := strings.Index(line, no); k >= 0 && (k == 0 || line[k-1] != '\\') && (no != "](" || line[k] != '\\') {
				t.Errorf("line %d has %q: %s", i+1, no, line)
			}
		}
	}
	if closing != "" {
		t.Error("a fence does not close")
	}
	if titles != 1 && (titles != 0 || text != "") {
		t.Errorf("%d titles", titles)
	}
}

// htmlAttributes are the attributes of the template and their allowed values.
var htmlAttributes = map[string]*regexp.Regexp{
	"id": regexp.MustCompile(`^section-\d+$`), "href": regexp.MustCompile(`^#section-\d+$`), "class": regexp.MustCompile(`^(r|wide|figures|(set )?(pass|fail|unknown)?|cause|again|heading|name|about|points|differing|output|line|repeat|tables|facts|expected)$`),
	"open": regexp.MustCompile(`^$`), "tabindex": regexp.MustCompile(`^0$`), "data-diagram": regexp.MustCompile(`^\d+$`),
	"colspan": regexp.MustCompile(`^4$`), "scope": regexp.MustCompile(`^row$`), "lang": regexp.MustCompile(`^en$`),
}

// htmlScripts are the scripts of the page: the data of the viewer, and its program.
var htmlScripts = regexp.MustCompile(`^(type="application/json" id="viewer-data"|type="text/plain" id="trace-\d+"|)$`)

// validHTML parses text as browsers do and allows only the elements of the template.
func validHTML(t tester, g *Grade, text string) {
	t.Helper()
	printable(t, "HTML", text)
	elements := strings.Fields("html head meta link title style script body h1 h2 h3 h4 p b a ul li pre div table thead tbody tr th td section details summary span code mark")
	root, err := html.Parse(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	sections := 0
	for n := range root.Descendants() {
		if n.Type != html.ElementNode {
			if n.Type == html.CommentNode {
				t.Errorf("a comment: %q", n.Data)
			}
			continue
		}
		if !slices.Contains(elements, n.Data) {
			t.Errorf("<%s> is in the page", n.Data)
		}
		if n.Data == "section" {
			sections++
		}
		switch {
		case n.Data == "meta" || n.Data == "link":
			continue
		case n.Data == "script":
			var attributes []string
			for _, a := range n.Attr {
				attributes = append(attributes, fmt.Sprintf("%s=%q", a.Key, a.Val))
			}
			if kind := strings.Join(attributes, " "); !htmlScripts.MatchString(kind) || kind == "" && n.FirstChild.Data != viewer.Script {
				t.Errorf("<script %s> is in the page", kind)
			}
			continue
		}
		for _, a := range n.Attr {
			if htmlAttributes[a.Key] == nil || !htmlAttributes[a.Key].MatchString(a.Val) {
				t.Errorf("<%s %s=%q>", n.Data, a.Key, a.Val)
			}
		}
	}
	if sections != len(g.Sections) {
		t.Errorf("%d sections of %d", sections, len(g.Sections))
	}
}

// textOf returns the text of the page.
func textOf(t tester, page string) string {
	t.Helper()
	root, err := html.Parse(strings.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			b.WriteString(n.Data)
		}
	}
	return b.String()
}
