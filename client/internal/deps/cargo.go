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

func declareCargo(src *source) []declaration {
	d := declaration{}
	for _, file := range src.projectFiles("Cargo.toml") {
		dir := path.Dir(file)
		lock := src.read(path.Join(dir, "Cargo.lock"))
		manifest, err := cargoManifest(src.read(file), lock)
		if err != nil {
			src.skip(file, err)
			continue
		}
		d[file], d[path.Join(dir, "src/lib.rs")] = manifest, ""
		if lock != "" {
			d[path.Join(dir, "Cargo.lock")] = lock
		}
	}
	return only(d)
}

// cargoManifest returns a manifest with only what says which crates it needs.
func cargoManifest(original, lock string) (string, error) {
	var manifest map[string]any
	if err := decodeTOML(original, &manifest); err != nil {
		return "", err
	}
	maps.DeleteFunc(manifest, func(table string, _ any) bool { return !slices.Contains(cargoTables, table) })
	if p, ok := manifest["package"].(map[string]any); ok { // these refer to files that are left out
		delete(p, "default-run")
		delete(p, "links")
	}
	text, err := toml.Marshal(manifest)
	if err == nil && (otherSource.Match(text) || strings.ContainsAny(strings.ReplaceAll(lock, defaultCargoSource, ""), `:\`)) {
		err = errors.New("it has a dependency from git or another registry")
	}
	return string(text), err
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
	// A workspace includes its members. Any other crate is a project of its own, and may be an abandoned one.
	manifests := f.declared.find("Cargo.toml")
	for _, file := range manifests {
		if slices.ContainsFunc(manifests, func(above string) bool {
			return above != file && within(file, path.Dir(above)) && strings.Contains(f.declared[above], "[workspace")
		}) {
			continue
		}
		if err := f.online(ctx, "cargo", "vendor", outDir+"/vendor", "--respect-source-config", "--no-delete", "--versioned-dirs", "--manifest-path", path.Join(projectDir, file)); err != nil {
			f.skip(file, err)
		}
	}
	return nil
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
