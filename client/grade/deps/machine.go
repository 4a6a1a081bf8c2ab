package deps

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/jdx/go-netrc"
	"golang.org/x/net/http/httpproxy"

	"paxbank/client/grade/deps/downloadproxy"
)

const (
	askTimeout = time.Minute
	// replyLife spares most submissions the asking, and still notices a token that is replaced during a grading.
	replyLife = time.Minute
)

type reply struct {
	text string
	at   time.Time
}

// replies has a reply for each command and environment.
var replies sync.Map

// ask runs a tool that says how this machine is set up. The error has none of its output, which may quote a login.
func ask(ctx context.Context, command ...string) (string, error) {
	key := fmt.Sprintf("%q %q", command, os.Environ())
	if known, ok := replies.Load(key); ok && time.Since(known.(reply).at) < replyLife {
		return known.(reply).text, nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = string(filepath.Separator)           // the working directory may be a submission, with settings of its own
	cmd.Env = append(cmd.Environ(), "PIP_QUIET=0") // a quiet pip lists no settings
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if err != nil {
		return "", err
	}
	text := strings.TrimSpace(string(out))
	replies.Store(key, reply{text, time.Now()})
	return text, nil
}

// unreadable is the error for a tool that cannot say its settings. command shows staff why.
func unreadable(command string, err error) error {
	return fmt.Errorf("the settings of this machine cannot be read (%w); run `%s`, and correct them", err, command)
}

// inHome returns the path of a file in the home directory, or "" if there is none.
func inHome(name string) string {
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	return filepath.Join(home, name)
}

// readSettings returns the text of a file, or "" if it does not exist.
func readSettings(file string) (string, error) {
	if rest, ok := strings.CutPrefix(file, "~/"); ok {
		file = inHome(rest)
	}
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("the settings of this machine cannot be read: %w", err)
	}
	return string(text), nil
}

func netrcFile() string { return cmp.Or(os.Getenv("NETRC"), inHome(".netrc")) }

// netrcLogin returns the name and the password that ~/.netrc has for the server of a source, or "" for both.
func netrcLogin(s downloadproxy.Source) (name, password string, err error) {
	text, err := readSettings(netrcFile())
	if err != nil {
		return "", "", err
	}
	file, err := netrc.ParseString(text + "\ndefault") // it needs a word after every "machine"
	if err != nil {
		return "", "", fmt.Errorf("%s: %w", netrcFile(), err)
	}
	entry := cmp.Or(file.Machine(s.URL.Host), file.Machine(s.URL.Hostname()))
	if entry == nil {
		return "", "", nil
	}
	return unquote(entry.Get("login")), unquote(entry.Get("password")), nil
}

// unquote reads a word that may stand in quotes, as in ~/.netrc or as Python prints it.
func unquote(word string) string {
	if len(word) < 2 || word[0] != word[len(word)-1] || word[0] != '"' && word[0] != '\'' {
		return word
	}
	return strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\"`, `"`, `\n`, "\n", `\t`, "\t").Replace(word[1 : len(word)-1])
}

// mirror is what the settings of a tool say about one server.
type mirror struct {
	url           string
	authorization string // in place of the login in url or ~/.netrc
	// authorities has certificates in PEM, and authorityPath is a file or directory with more.
	authorities, authorityPath string
	identity                   string // the certificate of the client and its key, in PEM
	insecure                   bool
	proxy, noProxy             string
	// setting names where url is set, and the others where a login and a certificate are.
	setting, loginSetting, certificateSetting string
}

func (m mirror) source() (downloadproxy.Source, error) {
	s, err := downloadproxy.ParseSource(m.url)
	if err != nil {
		return s, fmt.Errorf("%s: %w", m.setting, err)
	}
	s.LoginSetting = cmp.Or(m.loginSetting, "~/.netrc")
	s.CertificateSetting = cmp.Or(m.certificateSetting, s.CertificateSetting)
	if m.proxy != "" {
		noProxy := cmp.Or(m.noProxy, httpproxy.FromEnvironment().NoProxy)
		s.Proxy = (&httpproxy.Config{HTTPProxy: m.proxy, HTTPSProxy: m.proxy, NoProxy: noProxy}).ProxyFunc()
	}
	if s.TLS, err = m.tlsConfig(); err != nil {
		return s, fmt.Errorf("%s: %w", s.CertificateSetting, err)
	}
	// A login for a public registry is a person's account, and public packages need none.
	if !isPublicRegistry(m.url) {
		s.Authorization = cmp.Or(m.authorization, s.Authorization)
	}
	return s, nil
}

// sources returns the source of a mirror, with the login of ~/.netrc if it has no other.
func (m mirror) sources() ([]downloadproxy.Source, error) {
	s, err := m.source()
	if err != nil {
		return nil, err
	}
	if s.Authorization == "" && !isPublicRegistry(m.url) {
		name, password, err := netrcLogin(s)
		if err != nil {
			return nil, err
		}
		if password != "" {
			s.Authorization = downloadproxy.Basic(name, password)
		}
	}
	return []downloadproxy.Source{s}, nil
}

func (m mirror) tlsConfig() (*tls.Config, error) {
	config := &tls.Config{RootCAs: machineRoots(), InsecureSkipVerify: m.insecure}
	config.RootCAs.AppendCertsFromPEM([]byte(m.authorities))
	if m.authorityPath != "" && !addRoots(config.RootCAs, m.authorityPath) {
		return nil, fmt.Errorf("no certificate can be read from %s", m.authorityPath)
	}
	if m.identity != "" {
		pair, err := tls.X509KeyPair([]byte(m.identity), []byte(m.identity))
		if err != nil {
			return nil, fmt.Errorf("the certificate of the client: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// machineRoots returns the certificates that the system trusts, or that the environment names for some tool.
func machineRoots() *x509.CertPool {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	added := map[string]bool{"": true, os.Getenv("SSL_CERT_FILE"): true}
	for _, name := range certificateVariables {
		if file := os.Getenv(name); !added[file] {
			added[file] = addRoots(roots, file)
		}
	}
	return roots
}

// addRoots adds the certificates of a file or directory, and reports whether it has any.
func addRoots(roots *x509.CertPool, path string) (found bool) {
	inside, _ := filepath.Glob(filepath.Join(path, "*")) // a file has none
	for _, file := range append(inside, path) {
		text, _ := readSettings(file) // a directory has no text
		found = roots.AppendCertsFromPEM([]byte(text)) || found
	}
	return found
}
