package deps

import (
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

func declareNpm(src *source) (declaration, error) {
	d := declaration{}
	for _, file := range src.find("package.json") {
		var project, lock map[string]any
		if err := json.Unmarshal([]byte(src.read(file)), &project); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if maps.DeleteFunc(project, func(field string, _ any) bool { return !slices.Contains(npmFields, field) }); len(project) == 0 {
			continue
		}
		d[file] = registryOnly(project)
		if name := path.Join(path.Dir(file), "package-lock.json"); json.Unmarshal([]byte(src.read(name)), &lock) == nil {
			d[name] = registryOnly(lock)
		}
	}
	return d, nil
}

// registryOnly encodes a project or lock file without anything that names another source than the registry.
func registryOnly(file map[string]any) string {
	dropSources(file, "")
	text, _ := json.Marshal(file) // it was decoded from JSON
	return string(text)
}

// dropSources cleans an object. parent is its key, which is a path for the packages of a lock file.
func dropSources(object map[string]any, parent string) {
	locked := strings.HasPrefix(parent, "node_modules/")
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
	for _, file := range f.declared.find("package.json") {
		dir, kept := path.Join(projectDir, path.Dir(file)), path.Join(outDir, projectDir, path.Dir(file))
		// A dependency from git would be built by its own script.
		if err := f.online(ctx, "npm", "install", "--prefix", f.inside(dir), "--ignore-scripts", "--git=false", "--fetch-retries=1", "--logs-max=0",
			"--registry", registry.String(), "--cache", f.inside(outDir+"/cache")); err != nil {
			return err
		}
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
