package deps

import (
	"os"
	"slices"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"
)

// buildsWheel is what pip prints when it compiles a package, which can take half an hour.
var buildsWheel = regexp.MustCompile(`Building wheel for ([\w.-]{1,60}) `)

// wheelInterval is how often the log of a step is read for that.
const wheelInterval = 2 * time.Second

// watchWheels says which packages pip compiles during a step. stop notes them in the environment.
func (s *Supplier) watchWheels(log string) (stop func()) {
	earlier, _ := os.ReadFile(log) // the first step creates it
	var compiled []string
	read := func() {
		text, _ := os.ReadFile(log)
		for _, m := range buildsWheel.FindAllSubmatch(text[min(len(earlier), len(text)):], maxProjects) {
			if name := string(m[1]); !slices.Contains(compiled, name) {
				compiled = append(compiled, name)
				s.Progress("pip compiles " + name + ", which has no wheel for this Python")
			}
		}
	}

	ended := make(chan struct{})
	var reader sync.WaitGroup
	reader.Go(func() {
		for {
			select {
			case <-ended:
				return
			case <-time.After(wheelInterval):
				read()
			}
		}
	})
	return func() {
		close(ended)
		reader.Wait()
		read()
		for _, name := range compiled {
			note := "pip had to compile " + name + ", which has no wheel for this version of Python"
			if !slices.Contains(s.Environment.Notes, note) {
				s.note("%s", note)
			}
		}
	}
}
