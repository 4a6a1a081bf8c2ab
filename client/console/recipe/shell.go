package recipe

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// maxSettings is far above the number of exports in a README.
const maxSettings = 20

var (
	changeOfDir = regexp.MustCompile(`^cd "?([^"]+)"?$`)
	assignment  = regexp.MustCompile(`^(?:export )?(\w+)=("[^"]*"|'[^']*'|\S*)$`)
	variable    = regexp.MustCompile(`\$\w+|\$\{\w+\}`)
	// setting changes the environment of the commands after it.
	setting = regexp.MustCompile(`^export \w+=|^(?:source|\.) [\w.]\S*$`)
)

// typed is a command of the instructions, at its place in them.
type typed struct {
	// before brings a new shell at the top of the project into the state that the earlier lines have left. It ends
	// with " && ", or is empty.
	before  string
	command string
}

func (t typed) line() string { return t.before + t.command }

// asStep returns the line as a step of a build, which must not change the shell of the next.
func (t typed) asStep() string {
	if t.before == "" {
		return t.command
	}
	return "( " + t.line() + " )"
}

// shell follows the lines of one file of instructions, as if a person typed them.
type shell struct {
	project *Project
	// home is the folder of the file, and dir the working directory.
	home, dir string
	values    map[string]string
	// settings are the commands that have changed the environment. They end in the folder settingsDir.
	settings    []string
	settingsDir string
	// madeDirs has the arguments of mkdir.
	madeDirs []string
}

func (p *Project) shellIn(dir string) *shell {
	return &shell{project: p, home: dir, dir: dir, settingsDir: ".", values: map[string]string{}}
}

// take notes what a command changes in the shell, and returns it with the values of its variables.
func (s *shell) take(command string) typed {
	command = variable.ReplaceAllStringFunc(command, func(use string) string {
		return cmp.Or(s.values[strings.Trim(use, "${}")], use)
	})
	here := inDir(relative(s.settingsDir, s.dir), command)
	all := append(slices.Clone(s.settings), here)
	t := typed{strings.TrimSuffix(strings.Join(all, " && "), command), command}

	if m := assignment.FindStringSubmatch(command); m != nil && len(command) <= maxCommand {
		s.values[m[1]] = strings.Trim(m[2], `"'`)
	}
	switch folder := capture(changeOfDir, command); {
	case folder != "":
		s.changeDir(folder)
	case setting.MatchString(command):
		s.settings, s.settingsDir = first(maxSettings, all), s.dir
	case strings.HasPrefix(command, "mkdir "):
		s.madeDirs = append(s.madeDirs, path.Join(s.dir, command[strings.LastIndex(command, " ")+1:]))
	}
	return t
}

// changeDir also looks from home, where the next terminal opens. Any other folder is that of the author's clone.
func (s *shell) changeDir(folder string) {
	for _, dir := range []string{path.Join(s.dir, folder), path.Join(s.home, folder)} {
		if slices.Contains(s.madeDirs, dir) || len(below(dir, s.project.files)) > 0 {
			s.dir = dir
			return
		}
	}
	s.dir = s.home
}
