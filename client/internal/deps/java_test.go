package deps

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/sandbox"
	"paxbank/internal/testenv"
)

// xmlOf returns the elements of a coordinate.
func xmlOf(text string) string {
	c, _ := parseCoordinate(text)
	return fmt.Sprintf("<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>", c.group, c.name, c.version)
}

// needs returns the dependencies of a POM. Further elements may follow each coordinate after a blank.
func needs(coordinates ...string) string {
	list := ""
	for _, text := range coordinates {
		c, more, _ := strings.Cut(text, " ")
		list += "<dependency>" + xmlOf(c) + more + "</dependency>"
	}
	return "<dependencies>" + list + "</dependencies>"
}

func pomOf(coordinate, content string) string {
	return "<project><modelVersion>4.0.0</modelVersion>" + xmlOf(coordinate) + content + "</project>"
}

// published returns the files of a registry, from the content of POMs by their coordinates.
func published(t testing.TB, poms files) files {
	served := files{}
	for text, content := range poms {
		c, _ := parseCoordinate(text)
		served["/"+c.as("pom", "").file()], served["/"+c.as("jar", "").file()] = pomOf(text, content), testenv.Zip(t, files{"answer": "42"})
		list := "/" + c.dir() + "/" + metadataFile
		served[list] = strings.TrimSuffix(served[list], "</versions></versioning></metadata>")
		if served[list] == "" {
			served[list] = "<metadata><versioning><versions>"
		}
		served[list] += "<version>" + c.version + "</version></versions></versioning></metadata>"
	}
	return served
}

// mirror makes a registry that of this machine.
func (c *class) mirror(served files, dir string) {
	home := c.TempDir()
	c.Setenv("HOME", home)
	testenv.WriteFiles(c, home, files{".m2/settings.xml": "<settings><mirrors><mirror><mirrorOf>*</mirrorOf><url>" + c.registry(served, dir) + "</url></mirror></mirrors></settings>"})
}

// resolving returns a class whose Java files are fetched, and never built.
func resolving(t testing.TB, served files) *class {
	maven := t.TempDir()
	testenv.WriteFiles(t, maven, files{"lib/maven-core-3.x.jar": testenv.Zip(t, files{"org/apache/maven/messages/build.properties": "version=3.8.7\n"}), "bin/mvn": ""})
	if err := os.Chmod(filepath.Join(maven, "bin/mvn"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", filepath.Join(maven, "bin"))
	c := &class{TB: t, store: filepath.Join(t.TempDir(), "store"), policy: sandbox.Policy{Mode: sandbox.None}}
	c.mirror(served, "")
	return c
}

// provide returns the environment of a project, and the names of the files that its build gets besides POMs.
func (c *class) provide(project files, missed ...string) (env Environment, names string) {
	c.Helper()
	dir := c.TempDir()
	testenv.WriteFiles(c, dir, project)
	env, err := Provide(c.Context(), Request{
		Store: c.store, Work: dir, Missed: missed, Fetch: true, Policy: c.policy, Timeout: time.Minute, Log: filepath.Join(c.TempDir(), "log"), Progress: func(string) {},
	})
	if err != nil {
		c.Fatal(err)
	}
	var found []string
	_ = filepath.WalkDir(env.repository, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && filepath.Ext(d.Name()) != ".pom" && d.Name() != metadataFile {
			found = append(found, strings.TrimSuffix(d.Name(), ".jar"))
		}
		return err
	})
	slices.Sort(found)
	return env, strings.Join(found, " ")
}

func TestWhatAPOMNeeds(t *testing.T) {
	served := published(t, files{
		"x:parent:1":      "<properties><v>2</v></properties><dependencyManagement>" + needs("x:bom:1 <type>pom</type><scope>import</scope>") + "</dependencyManagement>",
		"x:bom:1":         "<dependencyManagement>" + needs("x:managed:3", "x:deep:5", "x:unused:1") + "</dependencyManagement>",
		"x:lib:2":         needs("x:deep:4", "x:ranged:[1,2)", "x:unused:1 <scope>test</scope>", "x:unused:1 <optional>true</optional>", "x:lib:2"),
		"x:managed:3":     "<distributionManagement><relocation><artifactId>moved</artifactId></relocation></distributionManagement>",
		"x:generator:1.5": "<prerequisites><maven>3.9.0</maven></prerequisites>",
		"x:protoc:7":      "<packaging>pom</packaging>",
		"x:moved:3":       "", "x:deep:4": "", "x:deep:5": "", "x:unused:1": "", "x:ranged:1.9": "", "x:ranged:1.10": "", "x:ranged:2": "",
		"x:generator:1": "", "x:generator:2-beta": "", "x:processor:1": "", "x:profiled:1": "",
	})
	served["/x/protoc/7/protoc-7-"+platform+".exe"] = "program"
	delete(served, "/x/processor/1/processor-1.pom")
	c := resolving(t, served)
	project := func(name string) files {
		return files{"lab1/pom.xml": "<project>", "pom.xml": pomOf("bank:"+name+":1", "<parent>"+xmlOf("x:parent:1")+"</parent>"+needs("x:lib:${v}", "x:managed", "x:withdrawn:1", "x:../../etc:1")+
			"<profiles><profile>"+needs("x:profiled:1")+"</profile></profiles><repositories><repository><url>http://127.0.0.1:1/</url></repository></repositories>"+
			"<build><plugins><plugin>"+xmlOf("x:generator")+"<configuration><tool> x:protoc:7 </tool><paths><path>"+xmlOf("x:processor:1")+"</path></paths></configuration></plugin></plugins></build>")}
	}
	want := "deep-4 deep-5 generator-1 lib-2 managed-3 moved-3 processor-1 profiled-1 protoc-7-" + platform + ".exe ranged-1.10"
	if env, got := c.provide(project("ann")); got != want || len(env.Problems) != 1 || env.Lacks("src/A.java") || !env.Lacks("lab1/A.java") {
		t.Errorf("%s, %q\nwant %s", got, env.Problems, want)
	}
	c.requests.Store(0)
	if _, got := c.provide(project("bob")); got != want || c.requests.Load() > 0 {
		t.Errorf("the second submission made %d requests for %s", c.requests.Load(), got)
	}
	if _, got := c.provide(files{"pom.xml": pomOf("bank:cy:1", needs("x:deep:4"))}); got != "deep-4" {
		t.Errorf("a submission gets what classmates have declared: %s", got)
	}
	// The store remembers that a file was absent, but not against a build that needs it.
	c.requests.Store(0)
	if env, _ := c.provide(project("bob"), "x:withdrawn:1"); c.requests.Load() == 0 || !strings.Contains(fmt.Sprint(env.Problems), "does not have x:withdrawn:1") {
		t.Errorf("%d requests, %q", c.requests.Load(), env.Problems)
	}
}

func TestRegistryThatWasDown(t *testing.T) {
	defer func(d time.Duration) { retryPause = d }(retryPause)
	retryPause = 0
	c, project := resolving(t, nil), files{"pom.xml": pomOf("bank:ann:1", needs("x:lib:1"))}
	testenv.WriteFiles(t, os.Getenv("HOME"), files{".m2/settings.xml": "<settings><mirrors><mirror><mirrorOf>central</mirrorOf><url>none://registry</url></mirror></mirrors></settings>"})
	if env, _ := c.provide(project); !strings.Contains(fmt.Sprint(env.Problems), "cannot be reached") {
		t.Errorf("problems %q", env.Problems)
	}
	c.mirror(published(t, files{"x:lib:1": ""}), "")
	if env, got := c.provide(project); got != "lib-1" || env.Problems != nil {
		t.Errorf("%s, %q", got, env.Problems)
	}
}

func TestWhatGradleNeeds(t *testing.T) {
	served := published(t, files{
		"x.tool:x.tool.gradle.plugin:1": "<packaging>pom</packaging>" + needs("x:tool:1"), "x:bom:1": "<packaging>pom</packaging><dependencyManagement>" + needs("x:managed:3") + "</dependencyManagement>",
		"x:modern:1": "<!-- do_not_remove: published-with-gradle-metadata -->",
		"x:tool:1":   "", "x:managed:3": "", "x:groovy:2": "", "x:kotlin:3": "", "x:property:4": "", "x:map:1": "", "x:catalog:5": "", "x:variant:1": "", "x:any:1.2": "", "x:any:2.0": "",
	})
	served["/x/modern/1/modern-1.module"] = `{"variants": [{"attributes": {"org.gradle.usage": "java-api"}, "files": [{"url": "../../../x/any/2.0/any-2.0.jar"}],
		"dependencies": [{"group": "x", "module": "variant", "version": {"requires": "1"}}]}]}`
	_, got := resolving(t, served).provide(files{
		"build.gradle": "plugins { id 'x.tool' version '1' }\ndef v = '2'\ndependencies {\n implementation \"x:groovy:${v}\", 'x:any:1.+', platform('x:bom:1'), 'x:managed'\n" +
			" api group: 'x', name: 'map', version: '1'\n // api 'x:any:2.0'\n}",
		"node/build.gradle.kts": "val v = \"3\"\ndependencies { api(\"x:kotlin:$v\"); api(\"x:property:${property(\"p\")}\"); api(\"x:modern:1\") }", "gradle.properties": "p=4",
		"gradle/libs.versions.toml": "[versions]\nc = '5'\n[libraries]\nc = {module = 'x:catalog', version.ref = 'c'}",
	})
	if want := "any-1.2 catalog-5 groovy-2 kotlin-3 managed-3 map-1 modern-1 modern-1.module property-4 tool-1 variant-1"; got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

func TestMissed(t *testing.T) {
	env := Environment{repository: t.TempDir()}
	testenv.WriteFiles(t, env.repository, files{"x/plugin/1/plugin-1.pom": ""})
	for output, want := range (files{
		"[ERROR] Failed to execute goal x:plugin:1:test (default) on project a: Could not resolve dependencies for project bank:a:jar:1.0: " +
			"The following artifacts could not be resolved: x:a:jar:1, x:b:exe:linux-x86_64:2.0.Final: Cannot access central in offline mode": "x:a:1:jar x:b:2.0.Final:exe:linux-x86_64",
		"[\x1b[1;31mERROR\x1b[m] Missing:\n[\x1b[1;31mERROR\x1b[m] 1) x:provider:jar:2.12.4\n": "x:provider:2.12.4:jar",
		"[ERROR] No plugin found for prefix 'exec' in the current project":                     "org.apache.maven.plugins:maven-exec-plugin:+ org.codehaus.mojo:exec-maven-plugin:+",
		"   > Could not find x:a:1.2.\n   > Could not find any matches for x:b:1.+ as no":      "x:a:1.2 x:b:1.+",
		"> Could not find tool-3-linux.exe (x:tool:3).":                                        "x:tool:3 x:tool:3:exe:linux",
		"Plugin [id: 'x.y', version: '0.9'] was not found":                                     "x.y:x.y.gradle.plugin:0.9",
		"Could not find x:..:1. Could not find ../x:a:1 or x:a:1/../b or x:a:1-SNAPSHOT":       "",
		"[ERROR] 1) x:a:jar:debian\n> Could not find x:b:v3-rev1.":                             "x:a:debian:jar x:b:v3-rev1",
		"listening on x:a:1": "",
	}) {
		if got := strings.Join(env.Missed(output), " "); got != want {
			t.Errorf("%s\n%s, want %s", output, got, want)
		}
	}
}

func TestMaven(t *testing.T) {
	c := newClass(t, "mvn")
	const debian, plugin = "/usr/share/maven-repo", apacheGroup + ":maven-dependency-plugin:3.5.0"
	if _, err := os.Stat(debian + "/org/apache/maven/plugins/maven-dependency-plugin"); err != nil {
		testenv.Missing(t, "Maven's dependency plugin", "apt-get install libmaven-dependency-plugin-java junit4")
	}
	c.mirror(published(t, files{"x:answer:1": "", "x:late:1": ""}), debian)
	project := files{
		"pom.xml": pomOf("bank:bank:1", "<packaging>pom</packaging>"+needs("x:answer:[1,)")+"<build><plugins><plugin>"+xmlOf(plugin)+"</plugin></plugins></build>"),
		"mvnw":    "exit 1",
	}
	// Only the running plugin asks for x:late, as Surefire does for its provider.
	c.expect(project, "./mvnw -q dependency:copy-dependencies dependency:copy -Dartifact=x:late:1; ls target/dependency", "answer-1.jar\nlate-1.jar", "")
}

func TestStoreOfTheLastRelease(t *testing.T) {
	store, work := t.TempDir(), t.TempDir()
	testenv.WriteFiles(t, store, files{"maven-0123/repository/x/lib/1/lib-1.jar": "library", "maven-4567/repository/x/tool/1/tool-1.exe": ""})
	testenv.WriteFiles(t, work, files{"pom.xml": pomOf("bank:ann:1", needs("x:lib:1"))})
	if _, err := Provide(t.Context(), Request{Store: store, Work: work}); err != nil || testenv.ReadFile(t, work, privateDir, ".m2/repository/x/lib/1/lib-1.jar") != "library" {
		t.Error(err)
	}
	// The protobuf plugin copies it and makes the copy executable, which fails for a link.
	if info, err := os.Lstat(filepath.Join(work, privateDir, ".m2/repository/x/tool/1/tool-1.exe")); err != nil || !info.Mode().IsRegular() {
		t.Errorf("%v, %v", info, err)
	}
}

// BenchmarkSecondJavaFetch fetches the Java starter from the registry of this machine, and then a project of
// another name with the same dependencies. That must download nothing.
func BenchmarkSecondJavaFetch(b *testing.B) {
	pom := testenv.ReadFile(b, testenv.ModuleRoot(b), "examples/starter-java/pom.xml")
	var asked [2]int
	for b.Loop() {
		store := b.TempDir()
		for i := range asked {
			dir, log := b.TempDir(), filepath.Join(b.TempDir(), "log")
			testenv.WriteFiles(b, dir, files{"pom.xml": strings.ReplaceAll(pom, ">bank<", fmt.Sprintf(">bank%d<", i))})
			env, err := Provide(b.Context(), Request{Store: store, Work: dir, Fetch: true, Timeout: 10 * time.Minute, Log: log, Progress: func(string) {}})
			if err != nil || env.Problems != nil {
				b.Fatal(err, env.Problems)
			}
			text, _ := os.ReadFile(log) // a line for each request, and no file without any
			asked[i] += strings.Count(string(text), "\n")
		}
	}
	b.ReportMetric(float64(asked[0])/float64(b.N), "requests/first")
	b.ReportMetric(float64(asked[1])/float64(b.N), "requests/second")
}

// Gradle is optional even where all other programs are required.
func TestGradle(t *testing.T) {
	if _, err := exec.LookPath("gradle"); err != nil {
		t.Skip(err)
	}
	c := newClass(t)
	c.mirror(published(t, files{"x:answer:1": needs("x:inner:[1,2)"), "x:inner:1.5": "", "x:computed:1": ""}), "")
	c.expect(files{"gradlew": "exit 1", "build.gradle": `plugins { id 'java' }
		repositories { mavenCentral() }
		dependencies { implementation 'x:answer:1', ['x', 'computed', '1'].join(':') }
		tasks.register('libraries', Copy) { from configurations.runtimeClasspath; into 'lib' }`,
	}, "./gradlew -q libraries; ls lib", "answer-1.jar\ncomputed-1.jar\ninner-1.5.jar", "")
}

func TestRegistryWithoutMavensOldLibrary(t *testing.T) {
	c := resolving(t, nil)
	testenv.WriteFiles(t, string(installedMaven()), files{"lib/plexus-utils.jar": ""})
	if _, got := c.provide(files{"pom.xml": pomOf("bank:ann:1", "")}); got != "plexus-utils-1.1" {
		t.Errorf("the build gets %q", got)
	}
}
