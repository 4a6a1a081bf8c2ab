package deps

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/deps/downloadproxy"
)

// pipSettings has the lines of `pip config list`.
type pipSettings map[string]string

func askPip(ctx context.Context) (pipSettings, error) {
	text, err := ask(ctx, "python3", "-m", "pip", "config", "list")
	if lacksPip(err) {
		text, err = ask(ctx, "pip3", "config", "list")
	}
	if err != nil && !lacksPip(err) {
		return nil, unreadable("python3 -m pip config list", err)
	}
	settings := pipSettings{}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		settings[key] = strings.TrimSpace(unquote(value))
	}
	if err != nil && settings.get("index-url") == "" {
		// The pip of a virtual environment would read these.
		for _, file := range []string{inConfigHome("pip/pip.conf"), inHome(".pip/pip.conf"), "/etc/pip.conf"} {
			if exists(file) {
				return nil, fmt.Errorf("%s cannot be read without pip; install pip, or set PIP_INDEX_URL", file)
			}
		}
	}
	return settings, nil
}

func lacksPip(err error) bool {
	exit, ran := errors.AsType[*exec.ExitError](err)
	return errors.Is(err, exec.ErrNotFound) || ran && bytes.Contains(exit.Stderr, []byte("No module named pip"))
}

func inConfigHome(name string) string {
	return filepath.Join(cmp.Or(os.Getenv("XDG_CONFIG_HOME"), inHome(".config")), name)
}

// get returns the value that `pip install` uses.
func (p pipSettings) get(key string) string {
	variable := "PIP_" + strings.ToUpper(strings.ReplaceAll(key, "-", "_"))
	return cmp.Or(os.Getenv(variable), p["install."+key], p["global."+key])
}

// pythonIndexes returns the index of this machine, and then pip's further ones.
func pythonIndexes(ctx context.Context) (list []downloadproxy.Source, err error) {
	pip, err := askPip(ctx)
	if err != nil {
		return nil, err
	}
	index := cmp.Or(pip.get("index-url"), pip.get("pypi-url"))
	if index == "" {
		if index, err = uvIndex(); err != nil {
			return nil, err
		}
	}
	for _, address := range append([]string{cmp.Or(index, pypiURL)}, strings.Fields(pip.get("extra-index-url"))...) {
		source, err := pip.sources(ctx, address)
		if err != nil {
			return nil, err
		}
		list = append(list, source...)
	}
	return list, nil
}

// netrcByPython prints the Authorization for a host as pip finds it. Python reads forms that other programs do not.
const netrcByPython = `import base64, netrc, sys
name, account, password = netrc.netrc(sys.argv[1]).authenticators(sys.argv[2])
print("Basic", base64.b64encode(f"{name or account}:{password}".encode()).decode())`

func (p pipSettings) sources(ctx context.Context, address string) ([]downloadproxy.Source, error) {
	identity, err := readSettings(p.get("client-cert"))
	if err != nil {
		return nil, err
	}
	m := mirror{
		url: address, authorityPath: p.get("cert"), identity: identity, proxy: p.get("proxy"),
		setting: "pip's index-url", loginSetting: "pip's index-url or ~/.netrc", certificateSetting: "pip's `cert`",
	}
	if u, err := url.Parse(address); err == nil {
		trusted := strings.Fields(p.get("trusted-host"))
		m.insecure = slices.Contains(trusted, u.Host) || slices.Contains(trusted, u.Hostname())
		if _, hasPassword := u.User.Password(); !hasPassword && exists(netrcFile()) {
			m.authorization, _ = ask(ctx, "python3", "-c", netrcByPython, netrcFile(), u.Hostname()) // it may have none
		}
	}
	return m.sources()
}

// uvIndex returns the index that uv is set up for, or "". uv has no command that says so.
func uvIndex() (string, error) {
	if index := cmp.Or(os.Getenv("UV_DEFAULT_INDEX"), os.Getenv("UV_INDEX_URL")); index != "" {
		return index, nil
	}
	for _, file := range []string{os.Getenv("UV_CONFIG_FILE"), inConfigHome("uv/uv.toml"), "/etc/uv/uv.toml"} {
		var settings struct {
			IndexURL string `toml:"index-url"`
			Index    []struct {
				URL     string
				Default bool
			}
		}
		if err := readTOML(file, &settings); err != nil || settings.IndexURL != "" {
			return settings.IndexURL, err
		}
		for _, index := range settings.Index {
			if index.Default {
				return index.URL, nil
			}
		}
	}
	return "", nil
}

// pypiFiles returns PyPI's own file server, or nothing beside a mirror, which names its own files.
func pypiFiles(ctx context.Context, indexes sources) ([]downloadproxy.Source, error) {
	list, err := indexes()
	isPyPI := func(s downloadproxy.Source) bool { return isPublicRegistry(s.URL.String()) }
	if err != nil || !slices.ContainsFunc(list, isPyPI) {
		return nil, err
	}
	pip, err := askPip(ctx)
	if err != nil {
		return nil, err
	}
	return pip.sources(ctx, pypiFilesURL)
}
