package deps

import (
	"net/url"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/deps/downloadproxy"
)

// A build may test a server of its own, so requests for the loopback do not go to the download proxy. But a mirror may run on
// the loopback of the machine, and programs can exempt only a whole host. So a name of the loopback stays with the
// download proxy if the build may need a server of that name.

var (
	loopbackNames = []string{"localhost", "127.0.0.1", "0.0.0.0", "::1"}
	loopbackURL   = regexp.MustCompile(`//(localhost|127\.0\.0\.1|\[::1\])`)
)

// clients match the programs that may learn the URL of a mirror, from its index or from a project's files.
var clients = map[downloadproxy.Protocol]*regexp.Regexp{
	downloadproxy.PyPI:  regexp.MustCompile(`\b(pip[\d.]*|pipx|pipenv|uvx?|poetry|pdm|hatch|tox|setup\.py|-m build|PIP_\w+)\b`),
	downloadproxy.Npm:   regexp.MustCompile(`\b(npm|npx|yarn|pnpm|bun|npm_config_\w+)\b`),
	downloadproxy.Cargo: regexp.MustCompile(`\bcargo\b`),
	downloadproxy.Maven: regexp.MustCompile(`\b(gradlew?|sbt)\b`),
}

// ownHosts returns the names of the loopback that mean the build's own.
func (s *Supplier) ownHosts() []string {
	ofMachine := map[string]bool{}
	for _, download := range s.Downloads {
		if u, err := url.Parse(download); err == nil {
			ofMachine[u.Hostname()] = true
		}
	}
	for protocol, client := range clients {
		isUsed := client.MatchString(s.copy.build)
		if isUsed && s.imported && !s.Fetch {
			return nil // no record says which servers the imported indexes name
		}
		if !isUsed && !loopbackURL.MatchString(s.copy.build) {
			continue // without asking its tool
		}
		for _, server := range s.proxy.Servers(protocol) {
			if isUsed || strings.Contains(s.copy.build, "//"+server.Host+"/") {
				ofMachine[server.Hostname()] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(loopbackNames), func(name string) bool { return ofMachine[name] })
}
