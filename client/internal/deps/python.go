package deps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"
)

var (
	// requirement matches a name with extras, versions and markers (PEP 508), and no option, URL or path.
	requirement = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*( *\[[\w, .-]*\])?( *[(<>=!~][\w.*+<>=!~,() ]*)?( *;[\w.<>=!~'"() ]*)?$`)
	// afterRequirement matches a comment, hashes or a line continuation.
	afterRequirement = regexp.MustCompile(`\s(#|--|\\).*`)
)

func declarePython(src *source) (declaration, error) {
	var lines []string
	for _, file := range src.find("[Rr]equirement*.txt") {
		lines = append(lines, strings.Split(src.read(file), "\n")...)
	}
	for _, file := range src.find("pyproject.toml") {
		var p struct {
			Project     struct{ Dependencies []string }
			BuildSystem struct{ Requires []string } `toml:"build-system"`
		}
		if err := decodeTOML(src.read(file), &p); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		lines = slices.Concat(lines, p.Project.Dependencies, p.BuildSystem.Requires)
	}
	var required []string
	for _, line := range lines {
		if line = strings.TrimSpace(afterRequirement.ReplaceAllString(line, "")); requirement.MatchString(line) {
			required = append(required, line)
		}
	}
	if len(required) == 0 {
		return nil, nil
	}
	slices.Sort(required)
	return declaration{"requirements.txt": strings.Join(slices.Compact(required), "\n")}, nil
}

// maxTOMLNesting bounds the characters that can open a level. The decoder has no limit of its own, and its
// memory grows with the square of the depth.
const maxTOMLNesting = 2000

func decodeTOML(text string, to any) error {
	if strings.Count(text, "[")+strings.Count(text, "{")+strings.Count(text, ".") > maxTOMLNesting {
		return errors.New("it is too large")
	}
	_, err := toml.Decode(text, to)
	return err
}

func fetchPython(ctx context.Context, f *fetcher) error {
	for variable, key := range map[string]string{"PIP_INDEX_URL": "index-url", "PIP_EXTRA_INDEX_URL": "extra-index-url", "PIP_TRUSTED_HOST": "trusted-host"} {
		if value := cmp.Or(os.Getenv(variable), setting(ctx, "python3", "-m", "pip", "config", "get", "global."+key)); value != "" {
			f.setenv(variable + "=" + value)
		}
	}
	// Only wheels: to learn what a source package needs, pip would run its setup.py.
	f.setenv("PIP_ONLY_BINARY=:all:", "PIP_DISABLE_PIP_VERSION_CHECK=1", "PIP_RETRIES=2")
	const requirements, wheels = projectDir + "/requirements.txt", outDir + "/wheels"
	if err := f.online(ctx, "python3", "-m", "pip", "download", "-r", requirements, "--dest", wheels); err != nil {
		return err
	}
	return f.offline(ctx, "python3", "-m", "pip", "install", "-r", requirements, "--no-index", "--find-links", wheels, "--target", outDir+"/site")
}

func usePython(l *layer, _ *source, env *Environment) error {
	env.visible = append(env.visible, l.dir)
	env.pythonPath = filepath.Join(l.dir, "site")
	// Debian's pip refuses to run outside of a virtual environment, even with nothing to install.
	env.writableEnv = append(env.writableEnv, "PIP_NO_INDEX=1", "PIP_FIND_LINKS="+fileURL(filepath.Join(l.dir, "wheels")), "PIP_BREAK_SYSTEM_PACKAGES=1")
	return nil
}
