package deps

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// pom has the parts of a pom.xml that say what to download. Encoding it drops all others, such as
// repositories and the executions of plugins.
type pom struct {
	XMLName xml.Name `xml:"project"`
	Model   string   `xml:"modelVersion"`
	artifact
	Parent     *artifact `xml:"parent"`
	Packaging  string    `xml:"packaging,omitempty"`
	Modules    []string  `xml:"modules>module"`
	Properties struct {
		All []property `xml:",any"`
	} `xml:"properties"`
	Managed        []dependency `xml:"dependencyManagement>dependencies>dependency"`
	Dependencies   []dependency `xml:"dependencies>dependency"`
	Extensions     []artifact   `xml:"build>extensions>extension"`
	Plugins        []plugin     `xml:"build>plugins>plugin"`
	ManagedPlugins []artifact   `xml:"build>pluginManagement>plugins>plugin"`
}

type property struct {
	XMLName xml.Name
	Value   string `xml:",chardata"`
}

type artifact struct {
	Group   string `xml:"groupId,omitempty"`
	Name    string `xml:"artifactId"`
	Version string `xml:"version,omitempty"`
}

type dependency struct {
	artifact
	Type       string     `xml:"type,omitempty"`
	Classifier string     `xml:"classifier,omitempty"`
	Scope      string     `xml:"scope,omitempty"`
	Exclusions []artifact `xml:"exclusions>exclusion"`
}

type plugin struct {
	artifact
	// The protobuf plugin downloads these programs when it runs.
	Protoc    string `xml:"configuration>protocArtifact,omitempty"`
	Generator string `xml:"configuration>pluginArtifact,omitempty"`
}

func decodeXML(text string, to any) error {
	d := xml.NewDecoder(strings.NewReader(strings.ToValidUTF8(text, "?")))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // coordinates are ASCII
	return d.Decode(to)
}

func declareMaven(src *source) (declaration, error) {
	d := declaration{}
	for _, file := range src.find("pom.xml") {
		var p, above pom
		if err := decodeXML(src.read(file), &p); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		// Maven runs the extensions of a parent, so one from the registry must be a known one.
		_ = decodeXML(src.read(path.Join(path.Dir(file), "../pom.xml")), &above) // there may be none
		if p.Parent != nil && *p.Parent != above.artifact && (p.Parent.Group != "org.springframework.boot" || p.Parent.Name != "spring-boot-starter-parent") {
			return nil, fmt.Errorf("%s has a parent that is not in the directory above it", file)
		}
		p.keepDownloadsOnly()
		text, err := xml.Marshal(p)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		d[file] = string(text)
	}
	return d, nil
}

// keepDownloadsOnly turns what Maven would run into what it only downloads.
func (p *pom) keepDownloadsOnly() {
	p.Modules = slices.DeleteFunc(p.Modules, func(dir string) bool { return !filepath.IsLocal(dir) })
	p.Dependencies = slices.DeleteFunc(p.Dependencies, func(d dependency) bool { return d.Scope == "system" })
	for i, plug := range p.Plugins {
		for _, program := range []string{plug.Protoc, plug.Generator} {
			if f := strings.Split(strings.TrimSpace(program), ":"); len(f) == 5 {
				p.Dependencies = append(p.Dependencies, dependency{artifact: artifact{f[0], f[1], f[2]}, Type: f[3], Classifier: f[4]})
			}
		}
		p.Plugins[i] = plugin{artifact: plug.artifact}
	}
	for _, extension := range p.Extensions {
		if !slices.ContainsFunc(p.Plugins, func(plug plugin) bool { return plug.Name == extension.Name }) {
			p.Plugins = append(p.Plugins, plugin{artifact: extension})
		}
	}
	p.Extensions = nil
}

type mavenSettings struct {
	XMLName xml.Name      `xml:"settings"`
	Mirrors []mavenMirror `xml:"mirrors>mirror"`
}

type mavenMirror struct {
	ID  string `xml:"id"`
	Of  string `xml:"mirrorOf"`
	URL string `xml:"url"`
}

// dependencyPlugin has a fixed version, so that the project cannot choose the code that runs.
const dependencyPlugin = "org.apache.maven.plugins:maven-dependency-plugin:3.5.0"

func fetchMaven(ctx context.Context, f *fetcher) error {
	var settings mavenSettings
	home, _ := os.UserHomeDir() // without one there are no settings
	if text, err := os.ReadFile(filepath.Join(home, ".m2/settings.xml")); err == nil {
		if err := decodeXML(string(text), &settings); err != nil {
			return fmt.Errorf("the settings of Maven: %w", err)
		}
	}
	// Repositories that dependencies name are not asked.
	settings.Mirrors = append(settings.Mirrors, mavenMirror{"none", "*,!central", fileURL(f.inside("none"))})
	text, err := xml.Marshal(settings)
	if err = errors.Join(err, writeFile(f.work, "settings.xml", string(text))); err != nil {
		return err
	}
	// What the extension os-maven-plugin would have set.
	system := strings.Replace(runtime.GOOS, "darwin", "osx", 1) + "-" + cmp.Or(map[string]string{"amd64": "x86_64", "arm64": "aarch_64"}[runtime.GOARCH], runtime.GOARCH)
	for _, file := range outermost(f.declared.find("pom.xml")) {
		if err := f.online(ctx, "mvn", "--batch-mode", "--quiet", "--settings", "settings.xml", "--file", path.Join(projectDir, file),
			"-Dmaven.repo.local="+f.inside(outDir+"/repository"), "-Dos.detected.classifier="+system, dependencyPlugin+":go-offline"); err != nil {
			return err
		}
	}
	// Offline, Maven rejects files that these attribute to a mirror which it does not know.
	return fs.WalkDir(f.work.FS(), outDir, func(name string, _ fs.DirEntry, err error) error {
		if base := path.Base(name); base == "_remote.repositories" || base == "resolver-status.properties" || path.Ext(base) == ".lastUpdated" {
			return f.work.Remove(name)
		}
		return err
	})
}

func useMaven(l *layer, src *source, env *Environment) error {
	env.env = append(env.env, "MAVEN_OPTS=-Duser.home="+privatePath)
	return errors.Join(l.copyTo(src, "repository", privateDir+"/.m2/repository"),
		writeFile(src.root, privateDir+"/.m2/settings.xml", "<settings><offline>true</offline></settings>\n"))
}
