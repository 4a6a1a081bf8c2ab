package deps

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/BurntSushi/toml"

	"paxbank/client/internal/gate"
)

// The public registries. Builds ask for these, whichever mirror the machine has.
const (
	goURL        = "https://proxy.golang.org"
	npmURL       = "https://registry.npmjs.org"
	pypiURL      = "https://pypi.org/simple"
	pypiFilesURL = "https://files.pythonhosted.org/packages"
	mavenURL     = "https://repo.maven.apache.org/maven2"
	pluginsURL   = "https://plugins.gradle.org/m2"
	cratesURL    = "https://index.crates.io"
)

// maxExtraIndexes is how many values of pip's extra-index-url are used.
const maxExtraIndexes = 4

// extraIndexURL is the name by which builds know one of them.
func extraIndexURL(i int) string { return fmt.Sprintf("https://extra-index-%d.invalid/simple", i+1) }

type sources = func() ([]gate.Source, error)

// registries returns all that builds may download from. The machine's settings are read when a build needs them.
func registries(ctx context.Context, downloads []string) []gate.Registry {
	indexes := sync.OnceValue(func() []string { return pipIndexes(ctx) })
	index := func(i int) sources {
		return func() ([]gate.Source, error) {
			return parseSources(indexes()[min(i, len(indexes())):min(i+1, len(indexes()))]...)
		}
	}
	pypiFiles := func() ([]gate.Source, error) {
		if !slices.ContainsFunc(indexes(), func(index string) bool { return strings.TrimSuffix(index, "/") == pypiURL }) {
			return nil, nil // a mirror names its own files
		}
		return parseSources(pypiFilesURL)
	}
	goSources := func() ([]gate.Source, error) { return goProxies(ctx) }
	npmSources := func() ([]gate.Source, error) { return npmRegistry(ctx) }
	all := []gate.Registry{
		{Protocol: gate.Go, URLs: []string{goURL}, Sources: goSources},
		{Protocol: gate.Npm, URLs: []string{npmURL, "https://registry.yarnpkg.com"}, Sources: npmSources},
		{Protocol: gate.PyPI, URLs: []string{pypiURL}, Sources: index(0)},
		{Protocol: gate.Files, URLs: []string{pypiFilesURL}, Sources: pypiFiles},
		{Protocol: gate.Maven, URLs: []string{mavenURL, "https://repo1.maven.org/maven2"}, Sources: mavenCentral},
		{Protocol: gate.Maven, URLs: []string{pluginsURL}, Sources: gradlePlugins},
		{Protocol: gate.Cargo, URLs: []string{cratesURL}, Sources: cargoIndex},
	}
	for i := range maxExtraIndexes {
		all = append(all, gate.Registry{Protocol: gate.PyPI, URLs: []string{extraIndexURL(i)}, Sources: index(i + 1)})
	}
	for _, url := range downloads {
		itself := func() ([]gate.Source, error) {
			source, err := gate.ParseSource(url) // without ~/.netrc, which has a person's own logins
			return []gate.Source{source}, err
		}
		all = append(all, gate.Registry{Protocol: gate.Other, URLs: []string{url}, Sources: itself})
	}
	return all
}

// extraIndexes returns the further indexes of pip that a build gets.
func (s *Supplier) extraIndexes() (urls []string) {
	for i := range maxExtraIndexes {
		url := extraIndexURL(i)
		if s.gate.Recorded(url) || s.copy.usesPython() && s.gate.Offers(url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// CheckDownload says what is wrong with a URL that a suite names for builds.
func CheckDownload(url string) error {
	normal, err := gate.Normal(url)
	if err == nil && strings.Contains(normal, "?") {
		return errors.New("it has a query")
	}
	return err
}

func parseSources(urls ...string) (list []gate.Source, err error) {
	for _, url := range urls {
		source, err := gate.ParseSource(url)
		if err != nil {
			return nil, err
		}
		source.Authorization = cmp.Or(source.Authorization, netrcLogin(source.URL.Hostname()))
		list = append(list, source)
	}
	return list, nil
}

// setting asks a package manager how this machine is set up. It returns "" if nothing is set.
func setting(ctx context.Context, command ...string) string {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = string(filepath.Separator) // the working directory may be a submission, with settings of its own
	out, _ := cmd.Output()
	return strings.TrimSpace(string(out))
}

// inHome returns the path of a file in the home directory, or "" if there is none.
func inHome(name string) string {
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	return filepath.Join(home, name)
}

// netrcLogin returns the Authorization for a host from the file that go, pip and curl read, or "".
func netrcLogin(host string) string {
	text, _ := os.ReadFile(cmp.Or(os.Getenv("NETRC"), inHome(".netrc"))) // most machines have none
	words, entry := strings.Fields(string(text)), map[string]string{}
	for i := 0; i+1 < len(words) && words[i] != "default"; i += 2 {
		if words[i] == "machine" {
			clear(entry)
		}
		entry[words[i]] = words[i+1]
		if entry["machine"] == host && entry["login"] != "" && entry["password"] != "" {
			return gate.Basic(entry["login"], entry["password"])
		}
	}
	return ""
}

// machineRoots returns the certificates that the system or a package manager trusts.
func machineRoots() *x509.CertPool {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	for _, name := range []string{"NODE_EXTRA_CA_CERTS", "REQUESTS_CA_BUNDLE", "PIP_CERT", "CARGO_HTTP_CAINFO"} {
		if file := os.Getenv(name); file != os.Getenv("SSL_CERT_FILE") {
			text, _ := os.ReadFile(file) // most are not set
			roots.AppendCertsFromPEM(text)
		}
	}
	return roots
}

func goProxies(ctx context.Context) ([]gate.Source, error) {
	var urls []string
	configured := setting(ctx, "go", "env", "GOPROXY")
	for _, entry := range strings.FieldsFunc(configured, func(r rune) bool { return r == ',' || r == '|' }) {
		switch {
		case entry == "direct" || entry == "off": // direct would be any host that a module names
		case strings.Contains(entry, "://"):
			urls = append(urls, entry)
		default:
			urls = append(urls, "https://"+entry)
		}
	}
	if urls == nil {
		return nil, errors.New("GOPROXY names no proxy besides direct, which is not used: set it to the URL of a module proxy")
	}
	return parseSources(urls...)
}

func npmRegistry(ctx context.Context) ([]gate.Source, error) {
	text, _ := os.ReadFile(cmp.Or(os.Getenv("npm_config_userconfig"), os.Getenv("NPM_CONFIG_USERCONFIG"), inHome(".npmrc")))
	user := map[string]string{}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(line, "=")
		user[strings.TrimSpace(key)] = os.ExpandEnv(strings.Trim(strings.TrimSpace(value), `"`))
	}
	// npm refuses to show a URL with a login.
	list, err := parseSources(cmp.Or(os.Getenv("npm_config_registry"), os.Getenv("NPM_CONFIG_REGISTRY"), user["registry"],
		setting(ctx, "npm", "config", "get", "registry"), npmURL))
	if err != nil {
		return nil, err
	}
	// A login for the public registry is a person's account, and public packages need none.
	source := &list[0]
	if strings.HasPrefix(source.URL.String(), npmURL) {
		return list, nil
	}
	for _, scope := range []string{source.URL.Host, source.URL.Host + strings.TrimSuffix(source.URL.Path, "/")} {
		if token := user["//"+scope+"/:_authToken"]; token != "" {
			source.Authorization = "Bearer " + token
		} else if basic := user["//"+scope+"/:_auth"]; basic != "" {
			source.Authorization = "Basic " + basic
		}
	}
	return list, nil
}

// pipIndexes returns pip's index, and then its further ones.
func pipIndexes(ctx context.Context) []string {
	configured := map[string]string{}
	for line := range strings.Lines(setting(ctx, "python3", "-m", "pip", "config", "list")) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		configured[key] = strings.TrimSpace(strings.ReplaceAll(strings.Trim(value, `'"`), `\n`, " "))
	}
	value := func(variable, key string) string {
		return cmp.Or(os.Getenv(variable), configured["install."+key], configured["global."+key])
	}
	extra := strings.Fields(value("PIP_EXTRA_INDEX_URL", "extra-index-url"))
	return append([]string{cmp.Or(value("PIP_INDEX_URL", "index-url"), pypiURL)}, extra...)
}

func mavenCentral() ([]gate.Source, error) {
	return mavenMirror(mavenURL, "central", "*", "external:*")
}

// gradlePlugins asks Central first, as the portal itself sends most requests there.
func gradlePlugins() ([]gate.Source, error) {
	central, err := mavenCentral()
	portal, portalErr := mavenMirror(pluginsURL, "gradle-plugins")
	return append(central, portal...), errors.Join(err, portalErr)
}

// mavenMirror returns the mirror that Maven's settings have for one of the names, or else the public registry.
func mavenMirror(public string, names ...string) ([]gate.Source, error) {
	var settings struct { // of both files, the user's first
		Mirrors []struct {
			ID  string `xml:"id"`
			Of  string `xml:"mirrorOf"`
			URL string `xml:"url"`
		} `xml:"mirrors>mirror"`
		Servers []struct {
			ID       string `xml:"id"`
			Name     string `xml:"username"`
			Password string `xml:"password"`
		} `xml:"servers>server"`
	}
	for _, file := range []string{inHome(".m2/settings.xml"), installedMavenSettings()} {
		text, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		if err := decodeXML(text, &settings); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	for _, name := range names {
		for _, mirror := range settings.Mirrors {
			of := strings.Split(strings.Join(strings.Fields(mirror.Of), ""), ",")
			if !slices.Contains(of, name) || slices.Contains(of, "!"+names[0]) {
				continue
			}
			list, err := parseSources(mavenValue(mirror.URL))
			for _, server := range slices.Backward(settings.Servers) {
				if err == nil && server.ID == mirror.ID {
					list[0].Authorization = gate.Basic(mavenValue(server.Name), mavenValue(server.Password))
				}
			}
			return list, err
		}
	}
	return parseSources(public)
}

// decodeXML reads any declared encoding as UTF-8, which is right for URLs and names.
func decodeXML(text []byte, to any) error {
	d := xml.NewDecoder(bytes.NewReader(text))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	return d.Decode(to)
}

var mavenVariable = regexp.MustCompile(`\$\{env\.(\w+)\}`)

func mavenValue(text string) string {
	return mavenVariable.ReplaceAllStringFunc(strings.TrimSpace(text), func(use string) string {
		return os.Getenv(mavenVariable.FindStringSubmatch(use)[1])
	})
}

// installedMavenSettings returns the settings file of the installed Maven, or "".
func installedMavenSettings() string {
	program, _ := exec.LookPath("mvn")
	program, err := filepath.EvalSymlinks(program)
	if err != nil || !filepath.IsAbs(program) {
		return ""
	}
	return filepath.Join(program, "../../conf/settings.xml")
}

func cargoIndex() ([]gate.Source, error) {
	var settings struct {
		Source map[string]struct {
			ReplaceWith string `toml:"replace-with"`
			Registry    string
		}
		Registries map[string]struct{ Index string }
	}
	var credentials struct {
		Registries map[string]struct{ Token string }
	}
	home := cmp.Or(os.Getenv("CARGO_HOME"), inHome(".cargo"))
	for name, to := range map[string]any{"config.toml": &settings, "credentials.toml": &credentials} {
		_, err := toml.DecodeFile(filepath.Join(home, name), to)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf("cargo's %s cannot be read", name) // the error may quote a token
		}
	}
	name := "crates-io"
	for range settings.Source { // replacements may form a chain
		name = cmp.Or(settings.Source[name].ReplaceWith, name)
	}
	if name == "crates-io" {
		return parseSources(cratesURL)
	}
	url, isSparse := strings.CutPrefix(cmp.Or(settings.Source[name].Registry, settings.Registries[name].Index), "sparse+")
	if !isSparse {
		return nil, fmt.Errorf("cargo's mirror %q is no sparse index: give it a URL that begins with sparse+", name)
	}
	list, err := parseSources(url)
	if err == nil {
		list[0].Authorization = cmp.Or(credentials.Registries[name].Token, list[0].Authorization)
	}
	return list, err
}
