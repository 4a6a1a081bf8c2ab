// Package sandbox runs programs that other people wrote, so that one that hangs,
// forks without end, floods its output, fills the disk, looks for the answers or
// dies costs only itself.
//
//	func main() {
//		sandbox.Early() // first: this program also starts the programs in its sandboxes
//		…
//	}
//
//	policy := &sandbox.Policy{Mode: sandbox.Auto, Work: dir}
//	end, err := sandbox.Execute(ctx, sandbox.Step{Policy: policy, Args: []string{"make"}, Log: "build.log", Timeout: time.Minute})
//
// A program sees an allow-list: its own directories, system libraries and compilers.
// There are two ways to keep it to that, and Check refuses a system that has neither:
//
//   - bubblewrap, where there are namespaces, for root and for ordinary users: files,
//     processes and network of its own.
//   - a user of its own, for root of a container without namespaces. Landlock restricts
//     the files, and the ports that it can connect to.
//
// How a program starts (contain_linux.go): a shell joins the cgroup and becomes bwrap,
// which starts this program once more. That one (enter_linux.go) gives up its rights and
// becomes the program. Without namespaces the shell starts it directly. A filter
// (filter_linux.go) denies system calls, and a watcher (watch_linux.go) ends the sandbox
// when it exceeds a limit that no cgroup keeps.
//
// Nodes share a private network with the test driver that starts them. A
// step with OwnNetwork has one for itself, in which an Outlet can lead back to this process.
package sandbox
