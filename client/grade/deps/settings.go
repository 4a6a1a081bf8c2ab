package deps

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"paxbank/client/support/sandbox"
)

const (
	// privateDir, in the copy of a submission, has the settings and caches of its package managers.
	privateDir = ".paxbank"
	// privatePath is that directory in the value of a variable.
	privatePath = sandbox.WorkPlace + "/" + privateDir
)

// Environment is what programs need to find their dependencies.
type Environment struct {
	// Env is for all programs, WritableEnv for those that may write to their copy, and ReadOnlyEnv for the others.
	Env, WritableEnv, ReadOnlyEnv []string
	// Visible are the directories of the store to which the copy has links.
	Visible []string
	// Problems say which declared dependencies are not available. The programs may do without them.
	Problems []string
	// Notes say what was changed in the copy.
	Notes []string
	// Unfetched is a file that declares packages which are not installed, if nothing was ever fetched for the submission.
	Unfetched string
	// SelfContained: the project declares nothing that Fetch would install.
	SelfContained bool
}

// Apply adds the environment to the policy of a node or console.
func (e *Environment) Apply(p *sandbox.Policy) {
	p.Visible, p.Env = slices.Concat(p.Visible, e.Visible), slices.Concat(p.Env, e.Env)
	if p.WorkReadOnly {
		p.Env = append(p.Env, e.ReadOnlyEnv...)
	} else {
		p.Env = append(p.Env, e.WritableEnv...)
	}
}

// suiteValue returns the value that the suite gives to a variable, or "".
func (s *Supplier) suiteValue(name string) (value string) {
	for _, v := range s.Policy.Env {
		if rest, ok := strings.CutPrefix(v, name+"="); ok {
			value = rest
		}
	}
	return value
}

// list returns a variable with the parts that are not empty.
func list(name, separator string, parts ...string) string {
	return name + "=" + strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

// unlessSet returns the variables that the suite does not set. It may bring a cache of its own.
func (s *Supplier) unlessSet(variables ...string) []string {
	return slices.DeleteFunc(variables, func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return s.suiteValue(name) != ""
	})
}

// homes are the places of the package managers. HOME would not do, since that of a node is not the copy.
func (s *Supplier) homes() []string {
	return s.unlessSet(
		"CARGO_HOME="+privatePath+"/cargo", "GRADLE_USER_HOME="+privatePath+"/gradle", "npm_config_cache="+privatePath+"/npm",
		"PYTHONUSERBASE="+privatePath+"/python", "POETRY_VIRTUALENVS_IN_PROJECT=true",
	)
}

// Path returns the variable PATH of programs, with a directory in front unless that is "". It has the
// programs that pip and go install.
func (s *Supplier) Path(first string) string {
	return list("PATH", string(os.PathListSeparator),
		first, privatePath+"/python/bin", s.Policy.Path(), sandbox.WorkPlace+"/go/bin", privatePath+"/stand-ins")
}

// trustPassword protects nothing, but Java reads no certificates from a store without one.
const trustPassword = "changeit"

// certificateVariables name a file with the certificates that the usual programs trust.
var certificateVariables = []string{
	"SSL_CERT_FILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE", "PIP_CERT", "NODE_EXTRA_CA_CERTS",
	"CARGO_HTTP_CAINFO", "GIT_SSL_CAINFO", "npm_config_cafile",
}

// proxySettings lead the usual programs to the download proxy.
func (s *Supplier) proxySettings() []string {
	var env []string
	for _, name := range []string{"HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy", "YARN_HTTP_PROXY", "YARN_HTTPS_PROXY"} {
		env = append(env, name+"=http://"+s.outlet.Addr().String())
	}
	for _, name := range certificateVariables {
		env = append(env, name+"="+privatePath+"/gate.pem")
	}
	// A build may run tests, whose gRPC would ask the proxy even for the loopback.
	return append(env, "no_grpc_proxy=localhost,127.0.0.1,::1", "GOPROXY="+goURL, "GOSUMDB=off", "GOTOOLCHAIN=local")
}

// settings returns the variables of a step, which asks ownHosts without the download proxy.
func (s *Supplier) settings(ownHosts []string) []string {
	// The download proxy itself waits for a busy registry, and tries a stalled download again.
	seconds := int(s.Timeout.Seconds())
	host, port, _ := net.SplitHostPort(s.outlet.Addr().String()) // it has both
	java := fmt.Sprintf("-Dhttp.proxyHost=%[1]s -Dhttp.proxyPort=%[2]s -Dhttps.proxyHost=%[1]s -Dhttps.proxyPort=%[2]s"+
		" -Djava.io.tmpdir=%[3]s/tmp"+
		" -Djavax.net.ssl.trustStore=%[3]s/gate.p12 -Djavax.net.ssl.trustStorePassword=%[4]s",
		host, port, privatePath, trustPassword)
	// Java exempts the loopback by itself. A list of hosts would have a |, which some start scripts take for a pipe.
	if len(ownHosts) < len(loopbackNames) {
		java += " -Dhttp.nonProxyHosts="
	}
	gradle := fmt.Sprintf("%s -Dorg.gradle.internal.http.socketTimeout=%d000", java, seconds)
	env := []string{
		s.Path(""), list("NO_PROXY", ",", ownHosts...), list("no_proxy", ",", ownHosts...),
		// JAVA_TOOL_OPTIONS would reach every JVM, but each then says so in the first line of `java -version`.
		list("MAVEN_OPTS", " ", java, quickJVM, noMavenPrefixes, "-Duser.home="+privatePath, s.suiteValue("MAVEN_OPTS")),
		list("GRADLE_OPTS", " ", gradle, s.suiteValue("GRADLE_OPTS")),
		list("JAVA_OPTS", " ", java, s.suiteValue("JAVA_OPTS")),
		list("PYTHONPATH", string(os.PathListSeparator), s.suiteValue("PYTHONPATH"), privatePath+"/"+targetSite),
	}
	for _, name := range []string{"PIP_DEFAULT_TIMEOUT", "UV_HTTP_TIMEOUT", "POETRY_REQUESTS_TIMEOUT", "CARGO_HTTP_TIMEOUT"} {
		env = append(env, fmt.Sprintf("%s=%d", name, seconds))
	}
	if s.stocked { // a setting of this machine's /etc would name its mirror
		env = append(env, "PIP_INDEX_URL="+pypiURL, "npm_config_registry="+npmURL)
		env = append(env, list("PIP_EXTRA_INDEX_URL", " ", s.extraIndexes()...))
	}
	if s.Policy.Mode != sandbox.None || os.Geteuid() != 0 { // else it could break them indeed
		env = append(env, breakPackages)
	}
	// Without a store, the suite may bring modules of its own.
	proxy := s.proxySettings()
	if !s.stocked {
		proxy = s.unlessSet(proxy...)
	}
	return slices.Concat(env, proxy, s.homes(), quiet, []string{"PIP_NO_CACHE_DIR=1", "CARGO_REGISTRIES_CRATES_IO_PROTOCOL=sparse"})
}

// quickJVM turns off the optimising compiler, which takes more time in a build than it saves.
const quickJVM = "-XX:TieredStopAtLevel=1"

// noMavenPrefixes keeps Maven from asking every repository that a POM names for an optional list of its contents.
const noMavenPrefixes = "-Daether.remoteRepositoryFilter.prefixes=false"

// breakPackages lets Debian's pip run outside of a virtual environment, where it installs for the user.
const breakPackages = "PIP_BREAK_SYSTEM_PACKAGES=1"

// quiet turns off the requests that are no downloads.
var quiet = []string{
	"npm_config_audit=false", "npm_config_fund=false", "npm_config_update_notifier=false", "PIP_DISABLE_PIP_VERSION_CHECK=1",
}

// offlineSettings returns the variables with which nodes and consoles find what is in the built copy.
func (s *Supplier) offlineSettings() []string {
	python := []string{s.suiteValue("PYTHONPATH"), privatePath + "/" + targetSite}
	// A start script may make a virtual environment, and expect pip to fill it.
	if makesVenv.MatchString(s.copy.start) {
		sites, _ := fs.Glob(s.copy.root.FS(), privateDir+"/python/lib/python*/site-packages") // the pattern is well-formed
		for _, site := range sites {
			python = append(python, sandbox.WorkPlace+"/"+site)
		}
	}
	return slices.Concat(s.homes(), quiet, []string{
		s.Path(""), list("PYTHONPATH", string(os.PathListSeparator), python...), breakPackages,
		list("MAVEN_OPTS", " ", "-Duser.home="+privatePath+"/offline", s.suiteValue("MAVEN_OPTS")),
		"npm_config_offline=true", "CARGO_NET_OFFLINE=true", "UV_OFFLINE=1",
	})
}

// mavenSettings has a mirror, so that one in the installation's settings does not take its place. Maven asks for
// hundreds of files one by one, so it talks to the download proxy without TLS, and leaves the checksums to it.
const mavenSettings = `<settings>
  %s
  <mirrors><mirror><id>central</id><mirrorOf>central</mirrorOf><url>http://repo.maven.apache.org/maven2</url></mirror></mirrors>
  <profiles><profile>
    <id>paxbank</id>
    <repositories><repository>` + mavenCentralSettings + `</repository></repositories>
    <pluginRepositories><pluginRepository>` + mavenCentralSettings + `</pluginRepository></pluginRepositories>
  </profile></profiles>
  <activeProfiles><activeProfile>paxbank</activeProfile></activeProfiles>
</settings>
`

const mavenCentralSettings = "<id>central</id><url>" + mavenURL + "</url>" +
	"<releases><checksumPolicy>ignore</checksumPolicy></releases><snapshots><enabled>false</enabled></snapshots>"

const gradleProperties = `org.gradle.daemon=false
org.gradle.welcome=never
org.gradle.java.installations.auto-download=false
`

// writeSettings writes the files that the variables name.
func (s *Supplier) writeSettings(root *os.Root) error {
	trust, err := pkcs12.Modern2023.WithIterations(1).EncodeTrustStore([]*x509.Certificate{s.certificate}, trustPassword)
	if err != nil {
		return err
	}
	host, port, _ := net.SplitHostPort(s.outlet.Addr().String()) // it has both
	proxies := ""
	for _, protocol := range []string{"http", "https"} {
		const proxy = "<proxy><id>%[1]s</id><protocol>%[1]s</protocol><host>%s</host><port>%s</port></proxy>"
		proxies += fmt.Sprintf(proxy, protocol, host, port)
	}
	const offline = "<offline>true</offline><localRepository>${user.home}/../.m2/repository</localRepository>"
	for name, text := range map[string]string{
		"gate.pem":                 string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.certificate.Raw})),
		"gate.p12":                 string(trust),
		".m2/settings.xml":         fmt.Sprintf(mavenSettings, "<proxies>"+proxies+"</proxies>"),
		"offline/.m2/settings.xml": fmt.Sprintf(mavenSettings, offline),
		"gradle/gradle.properties": gradleProperties,
		"stand-ins/python":         "#!/bin/sh\nexec python3 \"$@\"\n", // for a machine that has only python3
	} {
		err = errors.Join(err, writeFile(root, path.Join(privateDir, name), text))
	}
	return errors.Join(err, root.Mkdir(privateDir+"/tmp", 0o755), root.Chmod(privateDir+"/stand-ins/python", 0o755))
}

func writeFile(root *os.Root, name, text string) error {
	return errors.Join(root.MkdirAll(path.Dir(name), 0o755), root.WriteFile(name, []byte(text), 0o644))
}
