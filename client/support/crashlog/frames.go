package crashlog

import (
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/textfmt"
)

// maxFrame is the number of characters of a frame that fit a line.
const maxFrame = 100

// frame is a call in a stack.
type frame struct {
	file, line string
	// function is "" if none was printed.
	function string
	// isOwn is false for the runtime, for libraries and for generated code.
	isOwn bool
}

// String returns, for example, "node.go:88 node.Status".
func (f frame) String() string {
	return textfmt.Cut(strings.TrimSpace(baseName(f.file)+":"+f.line+" "+f.function), maxFrame)
}

// baseName returns the last part of a path of any system.
func baseName(path string) string { return path[strings.LastIndexAny(path, `/\`)+1:] }

// frameAt returns the frame whose place is in a line, whichever runtime has printed it.
func frameAt(lines []string, i int) (frame, bool) {
	line := lines[i]
	if len(line) > maxLine {
		return frame{}, false
	}
	switch text := strings.TrimLeft(line, " \t"); {
	case strings.HasPrefix(text, "File "):
		return pythonCallIn(text)
	case strings.HasPrefix(text, "at "):
		return javaOrNodeCallIn(text)
	case i > 0 && strings.HasPrefix(line, "\t"):
		return goCallIn(lines[i-1], line)
	}
	return frame{}, false
}

// pythonCall matches a frame of a traceback or of faulthandler.
var pythonCall = regexp.MustCompile(`^File "(.+?)", line (\d+)(?:,? in (\S+))?`)

func pythonCallIn(text string) (frame, bool) {
	m := pythonCall.FindStringSubmatch(text)
	if m == nil {
		return frame{}, false
	}
	return frame{file: m[1], line: m[2], function: m[3], isOwn: !pythonLibrary.MatchString(text)}, true
}

var (
	// javaCall matches "at bank.Node$Peer.apply(Node.java:42)", and takes the class without its package.
	javaCall = regexp.MustCompile(`^at (?:\S*[./])?([\w$]+\.[\w$<>]+)\((?:\S*/)?([\w$]+\.(?:java|kt|scala)):(\d+)\)`)
	// javaLambda matches the name that a lambda gets from the method in which it stands.
	javaLambda = regexp.MustCompile(`lambda\$(\w+)\$\d+`)
	// nodeCall matches "at async Node.submit (file:///bank/node.js:42:9)", also without the function.
	nodeCall = regexp.MustCompile(`^at (?:async )?(?:(.+?) \()?(.+\.[cm]?[jt]s):(\d+):\d+`)
)

func javaOrNodeCallIn(text string) (frame, bool) {
	isOwn := !frameLibrary.MatchString(text)
	if m := javaCall.FindStringSubmatch(text); m != nil {
		function := strings.ReplaceAll(javaLambda.ReplaceAllString(m[1], "$1"), "$", ".")
		return frame{file: m[2], line: m[3], function: function, isOwn: isOwn}, true
	}
	if m := nodeCall.FindStringSubmatch(text); m != nil {
		return frame{file: m[2], line: m[3], function: m[1], isOwn: isOwn}, true
	}
	return frame{}, false
}

var (
	// goCall matches "bank/paxos.(*Log).Append(0x1, {0x2})", and takes the function without its package.
	goCall = regexp.MustCompile(`^(?:\S*/)?[^./\s]+\.(\S+)\([^()]*\)$`)
	// goStandard matches a function of the standard library. Its file does not tell, after a build with -trimpath.
	goStandard = regexp.MustCompile(`^(?:archive|bufio|bytes|cmp|compress|container|context|crypto|database|encoding|errors|flag|fmt|hash|` +
		`internal|io|iter|log|maps|math|net|os|path|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|testing|text|time|` +
		`unicode|unique|vendor|weak)(?:/|\.[^/]*$)`)
	// goWrapper matches what the compiler generates for a go or defer statement.
	goWrapper  = regexp.MustCompile(`\.(?:go|defer)wrap\d+\(`)
	goReceiver = strings.NewReplacer("(*", "", ")", "", "[...]", "")
)

// goCallIn reads the two lines of a frame. "created by" begins no call.
func goCallIn(call, place string) (frame, bool) {
	function, at := goCall.FindStringSubmatch(call), goFrame.FindStringSubmatch(place)
	if function == nil || at == nil {
		return frame{}, false
	}
	isOwn := !goStandard.MatchString(call) && !goWrapper.MatchString(call) && !goLibrary.MatchString(place)
	return frame{file: at[1], line: at[2], function: goReceiver.Replace(function[1]), isOwn: isOwn}, true
}

// framesIn returns the frames of some lines, in their order.
func framesIn(lines []string) (frames []frame) {
	for i := range lines {
		if f, ok := frameAt(lines, i); ok {
			frames = append(frames, f)
		}
	}
	return frames
}

// ownFrames returns the frames that are in the program's own files. A recursion counts once.
func ownFrames(frames []frame) (own []string) {
	for i, f := range frames {
		if f.isOwn && (i == 0 || f != frames[i-1]) {
			own = append(own, f.String())
		}
	}
	return own
}
