package deps

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/BurntSushi/toml"

	"paxbank/client/grade/deps/downloadproxy"
)

// cargoFile is Cargo's config.toml or credentials.toml. Only a nightly Cargo can say its settings.
type cargoFile struct {
	Source map[string]struct {
		ReplaceWith string `toml:"replace-with"`
		Registry    string
	}
	Registries map[string]struct{ Index, Token string }
	HTTP       struct{ CAInfo, Proxy string }
}

func cargoIndex() ([]downloadproxy.Source, error) {
	home := cmp.Or(os.Getenv("CARGO_HOME"), inHome(".cargo"))
	var settings, credentials cargoFile
	if err := cmp.Or(settings.read(home, "config"), credentials.read(home, "credentials")); err != nil {
		return nil, err
	}
	m := mirror{
		url: cratesURL, authorityPath: settings.HTTP.CAInfo,
		proxy:   cmp.Or(os.Getenv("CARGO_HTTP_PROXY"), settings.HTTP.Proxy),
		setting: "Cargo's config.toml", loginSetting: "Cargo's credentials.toml", certificateSetting: "Cargo's `http.cainfo`",
	}
	if m.authorityPath != "" && !filepath.IsAbs(m.authorityPath) {
		m.authorityPath = filepath.Join(home, "..", m.authorityPath)
	}
	name := "crates-io"
	for range settings.Source { // replacements may form a chain
		name = cmp.Or(settings.Source[name].ReplaceWith, name)
	}
	if name == "crates-io" {
		return m.sources()
	}
	index := cmp.Or(settings.Source[name].Registry, cargoVariable(name, "INDEX"), settings.Registries[name].Index)
	var isSparse bool
	if m.url, isSparse = strings.CutPrefix(index, "sparse+"); !isSparse {
		return nil, fmt.Errorf("cargo's mirror %q is no sparse index: give it a URL that begins with sparse+", name)
	}
	for other, registry := range settings.Registries {
		if registry.Index == index { // a source has the token of the registry with its URL
			name = other
		}
	}
	stored := cmp.Or(credentials.Registries[name].Token, settings.Registries[name].Token)
	m.authorization = cmp.Or(cargoVariable(name, "TOKEN"), stored)
	return m.sources()
}

func cargoVariable(registry, key string) string {
	return os.Getenv("CARGO_REGISTRIES_" + strings.ToUpper(strings.ReplaceAll(registry, "-", "_")) + "_" + key)
}

// read prefers the name without an extension, as Cargo does.
func (f *cargoFile) read(home, name string) error {
	file := filepath.Join(home, name)
	if !exists(file) {
		file += ".toml"
	}
	return readTOML(file, f)
}

// readTOML decodes a file of settings, if it exists.
func readTOML(file string, to any) error {
	text, err := readSettings(file)
	if err != nil {
		return err
	}
	if _, err := toml.Decode(text, to); err != nil { // the error may quote a token
		malformed, _ := errors.AsType[toml.ParseError](err)
		return fmt.Errorf("%s:%d: these settings cannot be read", file, max(malformed.Position.Line, 1))
	}
	return nil
}
