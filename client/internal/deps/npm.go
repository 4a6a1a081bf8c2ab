package deps

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	npmFields = []string{"dependencies", "devDependencies", "optionalDependencies", "peerDependencies", "overrides"}
	// npmVersion matches a range, tag or alias, and no URL, repository or path.
	npmVersion = regexp.MustCompile(`^(npm:(@[\w.-]+/)?[\w.-]+@?)?([\w^~<>=*!][\w.^~<>=*|+ -]*)?$`)
	npmName    = regexp.MustCompile(`^(@[\w.-]+/)?[\w.-]+$`)
)

// npmPackage is a package.json.
type npmPackage = map[string]any

func declareNpm(src *source) []declaration {
	packages := map[string]npmPackage{} // by directory
	for _, file := range src.projectFiles("package.json") {
		var p npmPackage
		if err := json.Unmarshal([]byte(src.read(file)), &p); err != nil {
			src.skip(file, err)
			continue
		}
		packages[path.Dir(file)] = p
	}
	d, members := declaration{}, map[string]bool{}
	dirs := slices.SortedFunc(maps.Keys(packages), func(a, b string) int { return cmp.Or(depth(a)-depth(b), cmp.Compare(a, b)) })
	for _, dir := range dirs {
		project := needsOf(packages[dir])
		workspaces := workspacesOf(dir, packages)
		if members[dir] {
			// Its name makes npm link it, and not ask the registry for it.
			for field, valid := range map[string]*regexp.Regexp{"name": npmName, "version": npmVersion} {
				if value, ok := packages[dir][field].(string); ok && valid.MatchString(value) {
					project[field] = value
				}
			}
		} else if workspaces != nil {
			project["workspaces"] = workspaces
			for _, member := range workspaces {
				members[path.Join(dir, member)] = true
			}
		} else if len(project) == 0 {
			continue
		}
		d[path.Join(dir, "package.json")] = encodeJSON(project)
		var lock map[string]any
		if name := path.Join(dir, "package-lock.json"); !members[dir] && json.Unmarshal([]byte(src.read(name)), &lock) == nil {
			d[name] = encodeJSON(cleanLock(lock, workspaces))
		}
	}
	return only(d)
}

// needsOf returns the dependencies of a package that come from the registry.
func needsOf(p npmPackage) npmPackage {
	needs := npmPackage{}
	for _, field := range npmFields {
		if value, ok := p[field]; ok {
			needs[field] = value
		}
	}
	dropSources(needs, "")
	return needs
}

// plainPath matches a path that npm takes for no pattern.
var plainPath = regexp.MustCompile(`^[\w@][\w@ ./-]*$`)

// workspacesOf returns the members of the package in dir, relative to it.
func workspacesOf(dir string, packages map[string]npmPackage) (members []string) {
	field := packages[dir]["workspaces"]
	if object, ok := field.(map[string]any); ok {
		field = object["packages"]
	}
	patterns, _ := field.([]any)
	patterns = patterns[:min(len(patterns), maxProjects)]
	for _, other := range slices.Sorted(maps.Keys(packages)) {
		member := strings.TrimPrefix(other, dir+"/")
		if other != dir && within(other, dir) && plainPath.MatchString(member) && slices.ContainsFunc(patterns, func(value any) bool {
			pattern := path.Clean(fmt.Sprint(value))
			start, _, deep := strings.Cut(pattern, "**")
			matched, _ := path.Match(pattern, member) // a malformed one matches nothing
			return matched || deep && strings.HasPrefix(member, start)
		}) {
			members = append(members, member)
		}
	}
	return members
}

// cleanLock leaves of a lock file what comes from the registry, and the links to the workspaces.
func cleanLock(lock map[string]any, workspaces []string) map[string]any {
	packages, _ := lock["packages"].(map[string]any)
	links := map[string]any{}
	for key, value := range packages {
		entry, _ := value.(map[string]any)
		name, installed := strings.CutPrefix(key, "node_modules/")
		if to, _ := entry["resolved"].(string); installed && npmName.MatchString(name) && !strings.Contains(name, "..") && slices.Contains(workspaces, to) {
			links[key] = map[string]any{"resolved": to, "link": true}
		}
	}
	dropSources(lock, "")
	maps.Copy(packages, links)
	return lock
}

func encodeJSON(file map[string]any) string {
	text, _ := json.Marshal(file) // it was decoded from JSON
	return string(text)
}

// dropSources cleans an object. parent is its key, which is a path for the packages of a lock file.
func dropSources(object map[string]any, parent string) {
	locked := strings.Contains(parent, "node_modules/")
	for key, value := range object {
		switch value := value.(type) {
		case map[string]any:
			if value["link"] == true || strings.Contains(key, ":") || strings.Contains(key, "..") {
				delete(object, key)
			} else if !locked || key != "bin" {
				dropSources(value, key)
			}
		case string:
			plain := npmVersion.MatchString(value) || locked && (key == "integrity" || key == "name" && npmName.MatchString(value))
			if !plain || !npmName.MatchString(key) {
				delete(object, key)
			}
		case []any:
			if !locked || !slices.Contains([]string{"os", "cpu", "libc", "bundleDependencies"}, key) {
				delete(object, key)
			}
		}
	}
}

var quietNpm = []string{"npm_config_audit=false", "npm_config_fund=false", "npm_config_update_notifier=false"}

func fetchNpm(ctx context.Context, f *fetcher) error {
	registry, err := url.Parse(setting(ctx, "npm", "config", "get", "registry"))
	switch {
	case err != nil || registry.Host == "":
		return errors.New("npm is not installed, or names no registry")
	case registry.User != nil: // builds get the cache, whose keys are URLs
		return errors.New("the URL of the npm registry contains a login")
	}
	f.setenv(quietNpm...)
	files, members := f.declared.find("package.json"), map[string]bool{}
	for _, file := range files {
		var p struct{ Workspaces []string }
		_ = json.Unmarshal([]byte(f.declared[file]), &p) // declareNpm has written it
		for _, member := range p.Workspaces {
			members[path.Join(path.Dir(file), member, "package.json")] = true
		}
	}
	for _, file := range files {
		if members[file] {
			continue
		}
		// A dependency from git would be built by its own script.
		if err := f.online(ctx, "npm", "install", "--prefix", f.inside(path.Join(projectDir, path.Dir(file))), "--ignore-scripts", "--git=false", "--fetch-retries=1", "--logs-max=0",
			"--registry", registry.String(), "--cache", f.inside(outDir+"/cache")); err != nil {
			f.skip(file, err)
		}
	}
	for _, file := range files {
		dir, kept := path.Join(projectDir, path.Dir(file)), path.Join(outDir, projectDir, path.Dir(file))
		if err := f.work.MkdirAll(kept, 0o755); err != nil {
			return err
		}
		if err := f.work.Rename(dir+"/node_modules", kept+"/node_modules"); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return writeFile(f.work, outDir+"/registry", registry.String())
}

func useNpm(l *layer, src *source, env *Environment) error {
	registry, err := os.ReadFile(filepath.Join(l.dir, "registry"))
	env.writableEnv = slices.Concat(env.writableEnv, quietNpm,
		[]string{"npm_config_offline=true", "npm_config_cache=" + privatePath + "/npm", "npm_config_registry=" + string(registry)})
	for _, file := range l.declared.find("package.json") { // for projects without a build
		if modules := path.Join(path.Dir(file), "node_modules"); !src.has(modules) {
			err = errors.Join(err, l.copyTo(src, path.Join(projectDir, modules), modules))
		}
	}
	return errors.Join(err, l.copyTo(src, "cache", privateDir+"/npm"))
}
