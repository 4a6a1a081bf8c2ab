package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// paxbank deletes only what it has made. Before you add a removal below, ask who chooses its path, and what a user may
// have put there.

// removals lists each removal of a tree as "FILE: ARGUMENT", by the reason why the tree is paxbank's own. The list
// leaves out a variable that the same function gets from os.MkdirTemp.
var removals = map[string][]string{
	"os.MkdirTemp has made it, or a directory above it": {
		"client/bench/setup.go: s.temp",
		"client/cli/console_recording.go: l.dir",
		"client/console/operator/workspace.go: w.copyParent",
		"client/console/operator/workspace.go: w.plainDir",
		"client/support/toolchain/versions.go: dir",
		"client/grade/deps/golang.go: scratch",
		"client/grade/describe.go: o.class.scratch",
		"client/grade/grader.go: g.scratch",
		"client/grade/majority.go: j.Scratch",
		"client/grade/run.go: j.Scratch",
		"client/grade/workspace.go: w.temp",
		"client/grade/source.go: s.unpacked",
		"client/nodes/launch/launch.go: f.sockets",
		"client/support/sandbox/process.go: p.temp",
		"server/internal/outside/main.go: results",
	},
	"it is a temporary copy of a submission, or lies in or beside one": {
		"client/grade/build/bash.go: dir",
		"client/grade/build/build.go: c.Work",
		"client/grade/build/kept.go: c.Work",
		"client/grade/build/provide.go: target",
		"client/grade/build/python.go: dir",
		"client/grade/deps/supplier.go: privateDir",
		"client/grade/workspace.go: w.copy.Work",
	},
	"it lies in the directory of a run that this process has just made": {
		"client/bench/stopwatch/stopwatch.go: logs",
		"client/cli/run_results.go: f.dir",
		"client/console/operator/logs.go: from",
		"client/console/operator/workspace.go: w.options.Dir",
		"client/explore/confirm.go: o.Output",
		"client/explore/run.go: o.Dir",
		"client/explore/shrink/banks.go: dir",
		"client/explore/shrink/reduce.go: o.Dir",
		"client/harness/bank_dirs.go: from",
		"client/harness/console_ahead.go: ranAhead.result.logDir",
		"client/harness/console_copies.go: dirs.logs",
		"client/harness/console_observer.go: dir",
		"client/harness/nodes_copies.go: nodes.launcher.dirs.logs",
		"client/nodes/launch/launch.go: f.cfg.DataDir",
	},
	"it is a stored run, from which a person's files are copied first": {
		"client/cli/watch.go: runs",
		"client/grade/runner.go: j.Dir",
		"client/grade/store/folder.go: f.Path(dir)",
	},
	"it is a log or an unfinished result in a locked class": {
		"client/grade/build/build.go: step.Log",
		"client/grade/build/prepare.go: r.Log",
		"client/grade/disk/change.go: to",
		"client/grade/majority.go: dir",
		"client/grade/search.go: logs",
		"client/grade/workspace.go: w.copy.Logs",
		"client/grade/store/folder.go: f.Path(AsideDir)",
		"client/grade/store/folder.go: f.Path(name)",
	},
	"a file of paxbank's shows that it has made it": {
		"adapter/data.go: dir",
		"client/grade/store/lock.go: dir",
		"site/build/main.go: out",
	},
	"it is the argument of a function whose calls are listed": {
		"client/console/operator/workspace.go: dir",
		"client/grade/disk/change.go: dir",
	},
}

// findRemovals returns the calls of RemoveAll in a source file, as removals lists them.
func findRemovals(name string, src []byte) (found []string, err error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range file.Decls {
		var temporary []string
		ast.Inspect(declaration, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				if call, ok := n.Rhs[0].(*ast.CallExpr); ok && types.ExprString(call.Fun) == "os.MkdirTemp" {
					temporary = append(temporary, types.ExprString(n.Lhs[0]))
				}
			case *ast.CallExpr:
				removes := strings.HasSuffix(strings.ToLower(types.ExprString(n.Fun)), "removeall") && len(n.Args) == 1
				if removes && !slices.Contains(temporary, types.ExprString(n.Args[0])) {
					found = append(found, name+": "+types.ExprString(n.Args[0]))
				}
			}
			return true
		})
	}
	return found, nil
}
