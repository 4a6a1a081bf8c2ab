package consoles_test

import (
	"bufio"
	"encoding/csv"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// program is a console, or one of its servers. It runs on a machine in virtual time, or as a real process.
type program func(*process)

// system is all that a program does besides using files.
type system interface {
	print(text string)
	readLine() string
	sleep(time.Duration)
	compute(time.Duration)
	listen(port int)
	background(thread func())
	exit(status int)
}

// process is a running program.
type process struct {
	system
	args, env []string
	dir       string
}

func (p *process) getenv(name string) string {
	for _, variable := range slices.Backward(p.env) {
		if value, is := strings.CutPrefix(variable, name+"="); is {
			return value
		}
	}
	return ""
}

func (p *process) printf(format string, args ...any) { p.print(fmt.Sprintf(format, args...)) }

func (p *process) ask(prompt string) string {
	p.print(prompt)
	return p.readLine()
}

func (p *process) after(d time.Duration, do func()) {
	p.background(func() {
		p.sleep(d)
		do()
	})
}

func (p *process) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(p.dir, name)
}

func (p *process) store(name, text string) {
	must(0, os.WriteFile(p.path(name+".new"), []byte(text), 0o644))
	must(0, os.Rename(p.path(name+".new"), p.path(name)))
}

// load returns "" for a file that is missing.
func (p *process) load(name string) string {
	data, _ := os.ReadFile(p.path(name))
	return string(data)
}

// sets returns the rows of each set of a file, by its number.
func (p *process) sets(name string) map[int][][]string {
	sets, set := map[int][][]string{}, 0
	for _, row := range must(csv.NewReader(strings.NewReader(p.load(name))).ReadAll())[1:] {
		if row[0] != "" {
			set = numbers(row[0])[0]
		}
		sets[set] = append(sets[set], row)
	}
	return sets
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var number = regexp.MustCompile(`\d+`)

func numbers(text string) (all []int) {
	for _, n := range number.FindAllString(text, -1) {
		all = append(all, must(strconv.Atoi(n)))
	}
	return all
}

// owners returns the nodes of an item, in clusters of three nodes and 1,000 items.
func owners(item int) []int {
	first := (item-1)/1000*3 + 1
	return []int{first, first + 1, first + 2}
}

// realSystem is that of this process.
type realSystem struct {
	input    *bufio.Scanner
	listener net.Listener // or the collector would close it
}

func (*realSystem) print(text string)        { fmt.Print(text) }
func (*realSystem) sleep(d time.Duration)    { time.Sleep(d) }
func (*realSystem) background(thread func()) { go thread() }
func (*realSystem) exit(status int)          { os.Exit(status) }

func (s *realSystem) listen(port int) {
	s.listener = must(net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)))
}

func (*realSystem) compute(time.Duration) { panic("only in virtual time") }

func (s *realSystem) readLine() string {
	if !s.input.Scan() {
		os.Exit(0)
	}
	return s.input.Text()
}

// runAsProcess does not return if this test program was started in place of one of the programs.
func runAsProcess() {
	if len(os.Args) < 2 || programs[os.Args[1]] == nil {
		return
	}
	programs[os.Args[1]](&process{system: &realSystem{input: bufio.NewScanner(os.Stdin)}, args: os.Args[1:], env: os.Environ()})
	os.Exit(0)
}
