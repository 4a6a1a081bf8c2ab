package deps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"
)

var (
	cargoTables = []string{"package", "workspace", "dependencies", "dev-dependencies", "build-dependencies", "target", "features"}
	// otherSource matches the keys of an encoded manifest that lead away from the registry.
	otherSource = regexp.MustCompile(`(?m)^\s*(git|registry|registry[-_]index) = `)
)

// defaultCargoSource is how a lock file names the default registry, whichever mirror serves it.
const defaultCargoSource = "registry+https://github.com/rust-lang/crates.io-index"

func declareCargo(src *source) (declaration, error) {
	d := declaration{}
	for _, file := range src.find("Cargo.toml") {
		var manifest map[string]any
		if err := decodeTOML(src.read(file), &manifest); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		maps.DeleteFunc(manifest, func(table string, _ any) bool { return !slices.Contains(cargoTables, table) })
		if p, ok := manifest["package"].(map[string]any); ok { // these refer to files that are left out
			delete(p, "default-run")
			delete(p, "links")
		}
		text, err := toml.Marshal(manifest)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		dir := path.Dir(file)
		lock := src.read(path.Join(dir, "Cargo.lock"))
		if otherSource.Match(text) || strings.ContainsAny(strings.ReplaceAll(lock, defaultCargoSource, ""), `:\`) {
			return nil, fmt.Errorf("%s has a dependency from git or another registry", file)
		}
		d[file], d[path.Join(dir, "src/lib.rs")] = string(text), ""
		if lock != "" {
			d[path.Join(dir, "Cargo.lock")] = lock
		}
	}
	return d, nil
}

func fetchCargo(ctx context.Context, f *fetcher) error {
	var mirrors struct {
		Source map[string]any `toml:"source"`
	}
	home, _ := os.UserHomeDir() // without one there are no settings
	settings := filepath.Join(cmp.Or(os.Getenv("CARGO_HOME"), filepath.Join(home, ".cargo")), "config.toml")
	if _, err := toml.DecodeFile(settings, &mirrors); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("the settings of cargo: %w", err)
	}
	text, err := toml.Marshal(mirrors)
	if err = errors.Join(err, writeFile(f.work, "cargo/config.toml", string(text)), f.work.Mkdir(outDir+"/vendor", 0o755)); err != nil {
		return err
	}
	f.setenv("CARGO_HOME=" + f.inside("cargo"))
	args, flag := []string{"cargo", "vendor", outDir + "/vendor", "--respect-source-config"}, "--manifest-path"
	for _, file := range outermost(f.declared.find("Cargo.toml")) {
		args, flag = append(args, flag, path.Join(projectDir, file)), "--sync"
	}
	return f.online(ctx, args...)
}

// Compiled crates are not shared: compiling them runs their build scripts.
func useCargo(l *layer, src *source, env *Environment) error {
	env.visible = append(env.visible, l.dir)
	env.env = append(env.env, "CARGO_HOME="+privatePath+"/cargo", "CARGO_NET_OFFLINE=true")
	text, err := toml.Marshal(map[string]map[string]map[string]string{"source": {
		"crates-io": {"replace-with": "fetched"},
		"fetched":   {"directory": filepath.Join(l.dir, "vendor")},
	}})
	return errors.Join(err, writeFile(src.root, privateDir+"/cargo/config.toml", string(text)))
}
