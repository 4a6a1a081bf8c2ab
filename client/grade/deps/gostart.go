package deps

import (
	"context"
	"os/exec"
	"path"
	"slices"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/sandbox"
)

// A start command such as `go run .` compiles what is not in Go's cache, and no run keeps that. So the cache of the
// built copy is filled once. This also covers a go.mod that only the build writes, and vendored modules.

var compilesGo = regexp.MustCompile(`\bgo +(run|build|install)\b`)

// goForNodesDir has the go command of programs that may not write to the copy.
const goForNodesDir = privateDir + "/go/bin"

// installGoForNodes writes that command. Go needs a cache that it may write to, so it gets one of links.
const installGoForNodes = `mkdir -p ` + goForNodesDir + ` && cd ` + goForNodesDir + ` &&
command -v go >program && go env GOCACHE >cache && go env GOMODCACHE >modules && cat >go <<'END' && chmod +x go
#!/bin/sh
here=${0%/*}
export GOCACHE="${TMPDIR:-/tmp}/go-build" GOMODCACHE="$(cat "$here/modules")"
{ mkdir "$GOCACHE" && cp -Rs "$(cat "$here/cache")"/?? "$GOCACHE"; } 2>/dev/null
exec "$(cat "$here/program")" "$@"
END`

// compileForStart fills the cache as the start command would. What fails here is left for that command to report.
func (s *Supplier) compileForStart(ctx context.Context) error {
	if _, err := exec.LookPath("go"); err != nil || !compilesGo.MatchString(s.copy.start) {
		return nil
	}
	s.Progress("compiling what the start command needs")
	built := newSource(s.copy.root, s.Build, s.Start)
	flags, env := built.goOptions()
	modules := built.projects("go.mod")
	var commands [][]string
	for _, module := range modules {
		dir := path.Dir(module)
		commands = append(commands, slices.Concat(
			[]string{"go", "-C", "./" + dir}, goCompile, flags, []string{"./..."}, importsOf(built, dir, modules, nil)))
	}
	if modules == nil {
		commands = append(commands, slices.Concat([]string{"go"}, goCompile, flags, importsOf(built, ".", nil, nil)))
	}
	for _, command := range append(commands, []string{"sh", "-c", installGoForNodes}) {
		o, err := s.inCopy(ctx, s.step(command), append(s.unlessSet("GOPROXY=off"), env...))
		if s.spent += o.Took; err != nil {
			return err
		}
	}
	s.Environment.ReadOnlyEnv = []string{s.Path(sandbox.WorkPlace + "/" + goForNodesDir)}
	return nil
}
