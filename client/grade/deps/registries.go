package deps

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/deps/downloadproxy"
)

// The public registries. Builds ask for these, whichever mirror the machine has.
const (
	goURL        = "https://proxy.golang.org"
	npmURL       = "https://registry.npmjs.org"
	yarnURL      = "https://registry.yarnpkg.com"
	pypiURL      = "https://pypi.org/simple"
	pypiFilesURL = "https://files.pythonhosted.org/packages"
	mavenURL     = "https://repo.maven.apache.org/maven2"
	pluginsURL   = "https://plugins.gradle.org/m2"
	cratesURL    = "https://index.crates.io"
)

func isPublicRegistry(address string) bool {
	public := []string{goURL, npmURL, yarnURL, pypiURL, pypiFilesURL, mavenURL, pluginsURL, cratesURL}
	return slices.Contains(public, strings.Replace(strings.TrimSuffix(address, "/"), "http://", "https://", 1))
}

// maxExtraIndexes is how many values of pip's extra-index-url are used.
const maxExtraIndexes = 4

// extraIndexURL is the name by which builds know one of them.
func extraIndexURL(i int) string { return fmt.Sprintf("https://extra-index-%d.invalid/simple", i+1) }

type sources = func() ([]downloadproxy.Source, error)

// registries returns all that builds may download from. The machine's settings are read when a build needs them.
func registries(ctx context.Context, downloads, logins []string) []downloadproxy.Registry {
	asking := func(read func(context.Context) ([]downloadproxy.Source, error)) sources {
		return func() ([]downloadproxy.Source, error) {
			list, err := read(ctx)
			return withNamedLogins(list, logins), err
		}
	}
	all := []downloadproxy.Registry{
		{Protocol: downloadproxy.Go, URLs: []string{goURL}, Sources: asking(goProxies)},
		{Protocol: downloadproxy.Npm, URLs: []string{npmURL, yarnURL}, Sources: asking(npmRegistries)},
		{Protocol: downloadproxy.Maven, URLs: []string{mavenURL, "https://repo1.maven.org/maven2"}, Sources: asking(mavenCentral)},
		{Protocol: downloadproxy.Maven, URLs: []string{pluginsURL}, Sources: asking(gradlePlugins)},
		{Protocol: downloadproxy.Cargo, URLs: []string{cratesURL}, Sources: asking(func(context.Context) ([]downloadproxy.Source, error) { return cargoIndex() })},
	}
	indexes, indexURLs := sync.OnceValues(asking(pythonIndexes)), []string{pypiURL}
	for i := range maxExtraIndexes {
		indexURLs = append(indexURLs, extraIndexURL(i))
	}
	for i, name := range indexURLs {
		one := func() ([]downloadproxy.Source, error) {
			list, err := indexes()
			return list[min(i, len(list)):min(i+1, len(list))], err
		}
		all = append(all, downloadproxy.Registry{Protocol: downloadproxy.PyPI, URLs: []string{name}, Sources: one})
	}
	files := asking(func(ctx context.Context) ([]downloadproxy.Source, error) { return pypiFiles(ctx, indexes) })
	all = append(all, downloadproxy.Registry{
		Protocol: downloadproxy.Files, URLs: []string{pypiFilesURL}, Sources: files, Indexes: indexURLs,
	})
	for _, address := range downloads {
		itself := func() ([]downloadproxy.Source, error) { return downloadSource(address) }
		all = append(all, downloadproxy.Registry{Protocol: downloadproxy.Other, URLs: []string{address}, Sources: itself})
	}
	return all
}

// withNamedLogins leaves a login only to the mirrors whose host the suite names. The machine's logins are a person's
// own, and may read more than students should.
func withNamedLogins(mirrors []downloadproxy.Source, hosts []string) []downloadproxy.Source {
	for i := range mirrors {
		m := &mirrors[i]
		hasCertificate := m.TLS != nil && m.TLS.Certificates != nil
		isNamed := slices.ContainsFunc(hosts, func(host string) bool { return strings.EqualFold(host, m.URL.Hostname()) })
		if isNamed || m.Authorization == "" && !hasCertificate {
			continue
		}
		line := fmt.Sprintf("`logins: [%s]`", strings.Join(append(slices.Clone(hosts), m.URL.Hostname()), ", "))
		m.Anonymous, m.LoginSetting = true, "if builds may read all that your login there can, put this line into the suite: "+line
		if hasCertificate {
			m.TLS.Certificates = nil
			m.CertificateSetting += ", or send yours with " + line + " in the suite"
		}
	}
	return mirrors
}

// extraIndexes returns the further indexes of pip that a build gets.
func (s *Supplier) extraIndexes() (urls []string) {
	for i := range maxExtraIndexes {
		url := extraIndexURL(i)
		if s.proxy.Recorded(url) || s.copy.usesPython() && s.proxy.Offers(url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// CheckDownload says what is wrong with a URL that a suite names for builds.
func CheckDownload(url string) error {
	normal, err := downloadproxy.Normal(url)
	if err == nil && strings.Contains(normal, "?") {
		return errors.New("it has a query")
	}
	return err
}

// downloadSource returns the source for a URL of `downloads`. ~/.netrc has a person's own logins, so it gives only the
// password for a name that staff have written into the URL.
func downloadSource(address string) ([]downloadproxy.Source, error) {
	const loginSetting = "the suite's `downloads`, as https://NAME@HOST/ with the password in ~/.netrc"
	source, err := mirror{url: address, setting: "downloads", loginSetting: loginSetting}.source()
	if err != nil {
		return nil, err
	}
	u, _ := url.Parse(strings.TrimSpace(address)) // it is that of a source
	if _, hasPassword := u.User.Password(); u.User.Username() == "" || hasPassword {
		return []downloadproxy.Source{source}, nil
	}
	name, password, err := netrcLogin(source)
	if name == u.User.Username() {
		source.Authorization = downloadproxy.Basic(name, password)
	}
	return []downloadproxy.Source{source}, err
}

// goProxyEntry matches an entry of GOPROXY, and the separator after it.
var goProxyEntry = regexp.MustCompile(`([^,|\s]+)\s*([,|]?)`)

func goProxies(ctx context.Context) (list []downloadproxy.Source, err error) {
	configured, err := ask(ctx, "go", "env", "GOPROXY")
	if err != nil {
		return nil, unreadable("go env GOPROXY", err)
	}
	for _, m := range goProxyEntry.FindAllStringSubmatch(configured, -1) {
		address, separator := m[1], m[2]
		if address == "direct" || address == "off" { // both end the list. direct would be any host that a module names.
			break
		}
		if !strings.Contains(address, "://") {
			address = "https://" + address
		}
		proxy, err := mirror{url: address, setting: "GOPROXY"}.sources()
		if err != nil {
			return nil, err
		}
		proxy[0].Optional = separator == "|"
		list = append(list, proxy...)
	}
	if list == nil {
		return nil, errors.New("GOPROXY names no proxy before direct, which is not used: set it to the URL of a module proxy")
	}
	return list, nil
}
