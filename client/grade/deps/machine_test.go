package deps

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

var settingVariable = regexp.MustCompile(`(?i)^(PIP_|UV_|NPM_|CARGO_|MAVEN_|NETRC|XDG_|GOPROXY|GOENV)`)

// setMachine leaves only the given settings: files in the home directory, and variables that begin with $.
func (c *class) setMachine(settings files) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); settingVariable.MatchString(name) {
			c.Setenv(name, "") // restores it at the end
			os.Unsetenv(name)
		}
	}
	c.setHome(nil)
	for name, text := range settings {
		text = strings.ReplaceAll(text, "{home}", c.home)
		if variable, ok := strings.CutPrefix(name, "$"); ok {
			c.Setenv(variable, text)
		} else {
			c.setHome(files{name: text})
		}
	}
}

// sourcesFor describes the sources of a registry, or the error.
func sourcesFor(ctx context.Context, url string) (text string) {
	for _, r := range registries(ctx, []string{url}, []string{"m.test"}) {
		if r.URLs[0] != url {
			continue
		}
		list, err := r.Sources()
		if err != nil {
			return err.Error()
		}
		for _, s := range list {
			text += strings.TrimSpace(fmt.Sprint(s.Scope, " ", s.URL, " ", s.Authorization))
			text += map[bool]string{true: "|", false: ";"}[s.Optional]
		}
		break
	}
	return text
}

func TestSettingsOfTheMachine(t *testing.T) {
	const (
		netrc    = "# mine\nmachine other.test login x password y\nmachine m.test\n login a\n password \"b\"\nmachine"
		loggedIn = "https://m.test/r/ Basic YTpi;"
		pipConf  = ".config/pip/pip.conf"
		cargo    = "[source.crates-io]\nreplace-with = 'own'\n[registries.own]\nindex = 'sparse+https://m.test/r/'"
	)
	pip := func(netrc string) files {
		return files{pipConf: "[global]\nquiet = 1\nindex-url = https://m.test/r/", ".netrc": netrc}
	}
	npm := func(lines string) files {
		return files{".npmrc": "registry = https://m.test/r\n" + lines, "$WORD": "b"}
	}
	maven := func(password string) files {
		return files{"$PATH": "", "$WORD": "b", ".m2/settings.xml": `<?xml version="1.0" encoding="ISO-8859-1"?><settings>
			<servers><server><id>m</id><username>a</username><password>` + password + `</password></server></servers>
			<mirrors><mirror><id>x</id><mirrorOf>*, !central</mirrorOf><url>https://x.test</url></mirror>
			<mirror><id>m</id><mirrorOf>external:*</mirrorOf><url>https://m.test/r/</url></mirror></mirrors></settings>`}
	}
	for name, c := range map[string]struct {
		registry string
		settings files
		want     string
	}{
		"downloads":            {"https://m.test/r/", files{".netrc": netrc}, "https://m.test/r/;"},
		"downloads with name":  {"https://a@m.test/r/", files{".netrc": netrc}, loggedIn},
		"downloads with login": {"https://a:b@m.test/r/", nil, loggedIn},
		"go": {
			goURL, files{"$GOPROXY": "a.test|https://m.test/r/,off,c.test", ".netrc": netrc}, "https://a.test|" + loggedIn,
		},
		"pip, comment":    {pypiURL, pip("# a mirror\nmachine m.test login a password b\n"), loggedIn},
		"pip, default":    {pypiURL, pip("default login a password b\n"), loggedIn},
		"pip, public":     {pypiURL, with(pip("default login a password b\n"), files{"$PIP_INDEX_URL": pypiURL}), pypiURL + ";"},
		"pip, malformed":  {pypiURL, files{pipConf: "index-url = https://a:secret@m.test"}, "config list`, and correct them"},
		"pip, no cert":    {pypiURL, files{pipConf: "[global]\ncert = {home}/gone.pem"}, "gone.pem"},
		"npm, token":      {npmURL, npm("//m.test/r:_authToken=${WORD} ; until June"), "https://m.test/r/ Bearer b;"},
		"npm, password":   {npmURL, npm("//m.test/:username=a\n//m.test/:_password=Yg=="), loggedIn},
		"npm, scope":      {npmURL, npm("@c:registry=https://c.test\n//c.test/:_authToken=secret"), ";@c https://c.test/;"},
		"npm, malformed":  {npmURL, files{".npmrc": "registry = m.test"}, "config list`, and correct them"},
		"maven":           {mavenURL, maven("${env.WORD}"), loggedIn},
		"maven, plugins":  {pluginsURL, maven("b"), "https://m.test/r/ Basic YTpi|" + pluginsURL + ";"},
		"maven, unset":    {mavenURL, maven("${env.NO_WORD}"), "${env.NO_WORD} has no value; set that variable"},
		"maven, cipher":   {mavenURL, maven("{secretsecretsecret=}"), "write ${env.NAME}, and set that variable"},
		"maven, no XML":   {mavenURL, maven("a&secret"), "settings.xml:2: this is no valid XML in UTF-8"},
		"cargo, variable": {cratesURL, files{".cargo/config": cargo, "$CARGO_REGISTRIES_OWN_TOKEN": "Basic YTpi"}, loggedIn},
		"cargo, file": {
			cratesURL, files{".cargo/config.toml": cargo, ".cargo/credentials.toml": "registries.own.token = 'Basic YTpi'"}, loggedIn,
		},
		"cargo, malformed": {cratesURL, files{".cargo/config.toml": "a = secret"}, "config.toml:1: these settings cannot be read"},
	} {
		t.Run(name, func(t *testing.T) {
			if program := (files{pypiURL: "pip3", npmURL: "npm"})[c.registry]; program != "" {
				testenv.Long(t)
				testenv.Need(t, program)
			}
			// The go command would start a process that writes to the home directory after the test.
			(&class{TB: t}).setMachine(with(files{".config/go/telemetry/mode": "off"}, c.settings))
			if got := sourcesFor(t.Context(), c.registry); !strings.HasSuffix(got, c.want) || strings.Contains(got, "secret") {
				t.Errorf("%q; want %q at its end", got, c.want)
			}
		})
	}
}

func TestCertificateOfAMirror(t *testing.T) {
	testenv.Long(t)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"name": "answer 42"}`)
	}))
	defer server.Close()
	certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	pip, npm := "[global]\nindex-url = "+server.URL+"\n", "registry = "+server.URL+"\n"
	for _, row := range []struct{ registry, file, text, want string }{
		{pypiURL, ".config/pip/pip.conf", pip, "pip's `cert`"},
		{pypiURL, ".config/pip/pip.conf", pip + "cert = {home}/campus.pem", "answer 42"},
		{pypiURL, ".config/pip/pip.conf", pip + "trusted-host = 127.0.0.1", "answer 42"},
		{npmURL, ".npmrc", npm + "cafile = {home}/campus.pem", "answer 42"},
	} {
		c := newClass(t, "curl", "pip3", "npm")
		c.setMachine(files{row.file: row.text, "campus.pem": certificate})
		c.expect(c.try("ann", files{"a": ""}, true, "curl -s "+row.registry+"/answer/", ""), row.want, "")
	}
}

func TestToolsAreNotAskedInASubmission(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "npm")
	(&class{TB: t}).setMachine(files{".npmrc": "registry = https://m.test/"})
	submission := t.TempDir()
	testenv.WriteFiles(t, submission, files{"package.json": "{}", ".npmrc": "registry = https://student.test/"})
	t.Chdir(submission)
	if got := sourcesFor(t.Context(), npmURL); got != "https://m.test/;" {
		t.Error(got)
	}
}

func TestProxyOfAToolReplacesThatOfTheSystem(t *testing.T) {
	m := mirror{url: "https://m.test/r/"}
	if s, err := m.source(); err != nil || s.Proxy != nil {
		t.Errorf("a tool without a proxy does not leave the choice to the system (%v)", err)
	}
	m.proxy = "http://proxy.test:3128"
	for noProxy, want := range map[string]string{"other.test": m.proxy, "m.test": "<nil>"} {
		m.noProxy = noProxy
		s, err := m.source()
		if err != nil || s.Proxy == nil {
			t.Fatalf("the proxy of the tool is not used (%v)", err)
		}
		if got, err := s.Proxy(s.URL); err != nil || fmt.Sprint(got) != want {
			t.Errorf("with an exception for %s the proxy is %v (%v), want %s", noProxy, got, err, want)
		}
	}
}

func TestAMirrorGetsALoginOnlyIfTheSuiteNamesIt(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "invented" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		io.WriteString(w, `{"name": "answer 42"}`)
	}))
	defer server.Close()
	c := newClass(t, "curl", "npm")
	c.setMachine(files{".npmrc": "registry = " + server.URL, ".netrc": "machine 127.0.0.1 login staff password invented"})
	const build = "curl -s " + npmURL + "/answer"
	c.expect(c.try("ann", files{"a": ""}, true, build, ""), "`logins: [127.0.0.1]`", "")
	c.Logins = []string{"127.0.0.1"}
	c.expect(c.try("ann", files{"a": ""}, true, build, ""), "answer 42", "")
}
