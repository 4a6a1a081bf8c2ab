package deps

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/deps/downloadproxy"
)

// mavenFiles has the settings of the user, and then those of the installation. Maven itself could say them only
// after it has downloaded a plugin.
type mavenFiles struct {
	Mirrors []mavenRepository `xml:"mirrors>mirror"`
	Servers []struct {
		ID       string `xml:"id"`
		Name     string `xml:"username"`
		Password string `xml:"password"`
		Headers  []struct {
			Name  string `xml:"name"`
			Value string `xml:"value"`
		} `xml:"configuration>httpHeaders>property"`
	} `xml:"servers>server"`
	Proxies []struct {
		Active   string `xml:"active"`
		Host     string `xml:"host"`
		Port     string `xml:"port"`
		Name     string `xml:"username"`
		Password string `xml:"password"`
		Except   string `xml:"nonProxyHosts"`
	} `xml:"proxies>proxy"`
	Profiles []struct {
		ID           string            `xml:"id"`
		ByDefault    string            `xml:"activation>activeByDefault"`
		Repositories []mavenRepository `xml:"repositories>repository"`
	} `xml:"profiles>profile"`
	Active []string `xml:"activeProfiles>activeProfile"`

	err error // of the first value that is needed and cannot be read
}

type mavenRepository struct {
	ID  string `xml:"id"`
	Of  string `xml:"mirrorOf"`
	URL string `xml:"url"`
}

func mavenCentral(ctx context.Context) ([]downloadproxy.Source, error) {
	return mavenMirror(ctx, mavenURL, "central", "*", "external:*")
}

// gradlePlugins asks Central first, as the portal itself sends most requests there.
func gradlePlugins(ctx context.Context) ([]downloadproxy.Source, error) {
	central, err := mavenCentral(ctx)
	if err != nil {
		return nil, err
	}
	central[0].Optional = true
	portal, err := mavenMirror(ctx, pluginsURL, "gradle-plugins")
	return append(central, portal...), err
}

// mavenMirror returns the mirror that Maven's settings have for one of the names, or else the public registry.
func mavenMirror(ctx context.Context, public string, names ...string) ([]downloadproxy.Source, error) {
	settings, err := readMavenFiles()
	if err != nil {
		return nil, err
	}
	const setting = "Maven's settings.xml"
	m := mirror{url: public, setting: setting, loginSetting: "a <server> of " + setting}
	if r, ok := settings.repository(names); ok {
		m.url, m.authorization = settings.value(r.URL), settings.authorization(r.ID)
	}
	m.proxy, m.noProxy = settings.proxy()
	if settings.err != nil {
		return nil, fmt.Errorf("%s: %w", setting, settings.err)
	}
	if strings.HasPrefix(m.url, "https:") && m.url != public {
		if m.authorities, err = javaAuthorities(ctx); err != nil {
			return nil, err
		}
	}
	return m.sources()
}

var settingsOption = regexp.MustCompile(`(?:^|\s)(?:-s|--settings)[\s=]+(\S+)`)

func readMavenFiles() (*mavenFiles, error) {
	settings := &mavenFiles{}
	user := cmp.Or(optionIn(os.Getenv("MAVEN_ARGS"), settingsOption), inHome(".m2/settings.xml"))
	for _, file := range []string{user, installedMavenSettings()} {
		if !exists(file) {
			continue
		}
		text, err := readSettings(file)
		if err != nil {
			return nil, err
		}
		d := xml.NewDecoder(strings.NewReader(text))
		// Any declared encoding is read as UTF-8, which is right for URLs and names.
		d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
		if d.Decode(settings) != nil { // the error may quote a password
			line, _ := d.InputPos()
			return nil, fmt.Errorf("%s:%d: this is no valid XML in UTF-8", file, line)
		}
	}
	return settings, nil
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

// repository chooses as Maven does: a mirror of just the first name, then the first mirror that covers any of the
// names, and then a repository of an active profile.
func (s *mavenFiles) repository(names []string) (mavenRepository, bool) {
	for _, m := range s.Mirrors {
		if strings.TrimSpace(m.Of) == names[0] {
			return m, true
		}
	}
	for _, m := range s.Mirrors {
		of := strings.Split(strings.Join(strings.Fields(m.Of), ""), ",")
		covers := slices.ContainsFunc(names, func(name string) bool { return slices.Contains(of, name) })
		if covers && !slices.Contains(of, "!"+names[0]) {
			return m, true
		}
	}
	for _, profile := range s.Profiles {
		isActive := profile.ByDefault == "true" || slices.Contains(s.Active, profile.ID)
		for _, r := range profile.Repositories {
			if isActive && r.ID == names[0] {
				return r, true
			}
		}
	}
	return mavenRepository{}, false
}

func (s *mavenFiles) authorization(id string) string {
	for _, server := range s.Servers {
		if strings.TrimSpace(server.ID) != strings.TrimSpace(id) {
			continue
		}
		for _, header := range server.Headers {
			if strings.EqualFold(header.Name, "Authorization") {
				return s.value(header.Value)
			}
		}
		if server.Name+server.Password != "" {
			return downloadproxy.Basic(s.value(server.Name), s.value(server.Password))
		}
	}
	return ""
}

func (s *mavenFiles) proxy() (address, except string) {
	for _, p := range s.Proxies {
		if strings.TrimSpace(p.Active) == "false" {
			continue
		}
		u := url.URL{Scheme: "http", Host: net.JoinHostPort(s.value(p.Host), cmp.Or(s.value(p.Port), "8080"))}
		if p.Name != "" {
			u.User = url.UserPassword(s.value(p.Name), s.value(p.Password))
		}
		return u.String(), strings.ReplaceAll(s.value(p.Except), "|", ",")
	}
	return "", ""
}

var (
	mavenVariable  = regexp.MustCompile(`\$\{(?:env\.)?([\w.]+)\}`)
	mavenEncrypted = regexp.MustCompile(`(^|\s)\{[\w+/=\[\],. -]{16,}\}`)
)

// value fills in the variables of a text.
func (s *mavenFiles) value(text string) string {
	if mavenEncrypted.MatchString(text) {
		s.err = errors.New("an encrypted password cannot be read; write ${env.NAME}, and set that variable")
	}
	return mavenVariable.ReplaceAllStringFunc(strings.TrimSpace(text), func(use string) string {
		if use == "${user.home}" {
			return inHome("")
		}
		value, isSet := os.LookupEnv(optionIn(use, mavenVariable))
		if !isSet {
			s.err = fmt.Errorf("%s has no value; set that variable", use)
		}
		return value
	})
}

var (
	trustStoreOption    = regexp.MustCompile(`-Djavax\.net\.ssl\.trustStore=(\S+)`)
	trustPasswordOption = regexp.MustCompile(`-Djavax\.net\.ssl\.trustStorePassword=(\S+)`)
)

// optionIn returns the value that a pattern finds in a text, or "".
func optionIn(text string, option *regexp.Regexp) string {
	if m := option.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// javaAuthorities returns the certificates that Maven's Java trusts, in PEM.
func javaAuthorities(ctx context.Context) (string, error) {
	options := os.Getenv("MAVEN_OPTS") + " " + os.Getenv("JAVA_TOOL_OPTIONS")
	password := cmp.Or(optionIn(options, trustPasswordOption), trustPassword)
	keytool := []string{"keytool", "-list", "-rfc", "-storepass", password}
	store := optionIn(options, trustStoreOption)
	if store == "" {
		text, _ := ask(ctx, append(keytool, "-cacerts")...) // without them, a download says what it does not trust
		return text, nil
	}
	text, err := ask(ctx, append(keytool, "-keystore", store)...)
	if err != nil {
		return "", unreadable("keytool -list -keystore "+store, err)
	}
	return text, nil
}
