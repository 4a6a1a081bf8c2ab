package project

import (
	"io"
	"os"
	"strings"
	"time"

	"paxbank/client/support/escape"
)

// maxOutput bounds the output of a build that is kept. Its end has the error.
const maxOutput = 64 << 10

// buildOutput keeps the end of what a build prints. It goes on reading for as long as a daemon that the build has left
// prints, so that the daemon lives on, and nobody waits for it.
type buildOutput struct {
	pipe, source *os.File
	kept         []byte
	ended        chan struct{}
}

func collectOutput() (*buildOutput, error) {
	source, pipe, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	o := &buildOutput{pipe: pipe, source: source, ended: make(chan struct{})}
	go func() {
		defer close(o.ended)
		defer source.Close()
		_, _ = io.Copy(o, source) // text may close the source
	}()
	return o, nil
}

func (o *buildOutput) Write(b []byte) (int, error) {
	o.kept = append(o.kept, b...)
	if len(o.kept) > 2*maxOutput {
		o.kept = append([]byte(nil), o.kept[len(o.kept)-maxOutput:]...)
	}
	return len(b), nil
}

// mavenRepeats begins the part of a failed compilation in which Maven repeats the errors, and gives general advice.
const mavenRepeats = "\n[ERROR] Failed to execute goal org.apache.maven.plugins:maven-compiler-plugin"

// text ends the reading, and returns the output as indented lines.
func (o *buildOutput) text() string {
	o.pipe.Close()
	giveUp := time.AfterFunc(buildGrace, func() { o.source.Close() })
	defer giveUp.Stop()
	<-o.ended

	output := strings.TrimSpace(escape.Shown(string(o.kept)))
	if errors, _, _ := strings.Cut(output, mavenRepeats); strings.Contains(errors, ".java:[") {
		output = errors
	}
	var b strings.Builder
	for line := range strings.Lines(output) {
		b.WriteString("\n    " + escape.Text(strings.TrimSuffix(line, "\n")))
	}
	return b.String()
}
