package deps

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/support/sandbox"
)

// Limits of the downloads of one submission. Spring Boot with gRPC takes 300 MB in 1,400 files.
const (
	maxBytes    = 2 << 30
	maxRequests = 50_000
)

// proxyDir, in the store, is the store of the proxies.
const proxyDir = "gate"

// Request asks for the dependencies of one submission.
type Request struct {
	// Store is the absolute path of the store, or "". Processes may share it.
	Store string
	// Scratch is a local directory that programs can enter, and that lasts for the whole class.
	Scratch string
	// Owners are the names under which the store remembers what the submission has got.
	Owners []string
	// Build and Start are texts with the commands that build the submission, and that start it.
	Build, Start string
	// PythonPackages are requirements for a Python project that declares none.
	PythonPackages []string
	// Downloads are URLs that builds may fetch besides those of the registries.
	Downloads []string
	// Logins are the hosts of the mirrors at which builds download with this machine's login.
	Logins []string
	// Fetch permits downloads. Without it, a build gets only what was fetched for the submission before.
	Fetch  bool
	Policy sandbox.Policy
	// Timeout limits all downloads together, and again all steps other than the build.
	Timeout  time.Duration
	Log      string
	Progress func(string)
}

// Supplier provides the dependencies of one submission, for one copy after another.
type Supplier struct {
	Request
	// Environment is that of the last copy.
	Environment Environment

	proxy       *downloadproxy.Proxy // nil if builds have the machine's network
	outlet      *sandbox.Outlet
	certificate *x509.Certificate
	log         *lazyFile
	// stocked: the download proxy may have something for the submission. Otherwise it only notes what builds ask for.
	stocked  bool
	imported bool // the store has files of an earlier release
	copy     *source
	// buildEnv has the variables of the build, and installEnv those of the other steps.
	buildEnv, installEnv []string
	spent                time.Duration // by the steps other than the build, in this copy
}

// Open returns a supplier, which has to be closed. An error is a fault of this machine.
func Open(ctx context.Context, r Request) (*Supplier, error) {
	r.Fetch = r.Fetch && r.Store != ""
	s := &Supplier{Request: r, log: &lazyFile{name: r.Log}}
	config := downloadproxy.Config{
		Owners: r.Owners, Fetch: r.Fetch, Registries: registries(ctx, r.Downloads, r.Logins), Log: s.log,
		Limits: downloadproxy.Limits{Bytes: maxBytes, Requests: maxRequests, Time: r.Timeout},
	}
	if r.Fetch {
		if err := makeStore(r.Store); err != nil {
			return nil, err
		}
	}
	imported, err := importReleased(ctx, r.Store, r.Progress)
	if err != nil {
		return nil, fmt.Errorf("importing the dependencies that an earlier release has stored in %s: %w", r.Store, err)
	}
	if r.Store != "" {
		CloseStore(r.Store) // the grader warns of what stays open
		config.Store = filepath.Join(r.Store, proxyDir)
	}
	g, err := downloadproxy.Open(ctx, config)
	if err != nil {
		return nil, err
	}
	s.imported, s.stocked = imported, r.Fetch || imported || g.Recorded("")
	if r.Policy.Mode == sandbox.None && !s.stocked {
		return s, g.Close()
	}
	s.proxy = g
	s.outlet, err = r.Policy.NewOutlet()
	if err == nil {
		s.certificate, err = g.Serve(s.outlet)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close ends the download proxy, and stores what the submission has got.
func (s *Supplier) Close() (err error) {
	if s.proxy != nil {
		err = s.proxy.Close()
	}
	if s.outlet != nil {
		err = errors.Join(err, s.outlet.Close())
	}
	s.copy.close()
	return err
}

// Prepare makes a fresh copy ready for its build.
func (s *Supplier) Prepare(ctx context.Context, work string) error {
	s.copy.close()
	root, err := os.OpenRoot(work)
	if err != nil {
		return err
	}
	s.copy, s.Environment, s.buildEnv, s.spent = newSource(root, s.Build, s.Start), Environment{}, nil, 0
	s.Environment.SelfContained = !s.declaresDependencies()
	if s.proxy == nil {
		s.Environment.Unfetched = s.lacksPython(ctx)
		return nil
	}
	s.proxy.ForgetMisses()
	if err := errors.Join(root.RemoveAll(privateDir), s.writeSettings(root), s.replaceWrappers()); err != nil {
		return err
	}
	s.buildEnv, s.installEnv = s.settings(s.ownHosts()), s.settings(nil)
	s.tolerateMissingSums()
	if !s.stocked {
		s.Environment.Unfetched = s.lacksPython(ctx)
		return nil
	}
	if err := errors.Join(s.provideGo(ctx), s.useImportedCrates()); err != nil {
		return err
	}
	s.providePython(ctx)
	offline := strings.Join(offlineCommand.FindAllString(s.copy.build, maxProjects), "\n")
	if !installsForNode.MatchString(s.copy.build) || installsForNode.MatchString(offline) {
		s.provideNpm(ctx)
	}
	s.provideFor(ctx, offline)
	return ctx.Err()
}

// Complete provides what the programs of a built copy need besides. Environment is ready after it.
func (s *Supplier) Complete(ctx context.Context) error {
	if !s.stocked {
		if s.Environment.Unfetched != "" && s.Build != "" { // which may have installed them from its own files
			s.Environment.Unfetched = s.lacksPython(ctx)
		}
		s.Environment.Unfetched = cmp.Or(s.Environment.Unfetched, s.copy.lacksNpm())
		return s.compileForStart(ctx)
	}
	if installsForNode.MatchString(s.copy.build) {
		s.provideNpm(ctx)
	}
	if file := s.copy.lacksNpm(); file != "" && s.Environment.Problems == nil {
		s.problem(file, "its node_modules lacks some of them")
	}
	s.provideFor(ctx, s.copy.start)
	s.Environment.Env = append(s.Environment.Env, s.offlineSettings()...)
	return errors.Join(s.compileForStart(ctx), ctx.Err())
}

// Outcome is what became of a build.
type Outcome struct {
	sandbox.End
	// Took is its time without that of downloads.
	Took time.Duration
	// Misses are the URLs that it finally did not get, also if it has succeeded.
	Misses []downloadproxy.Miss
}

// Run runs the build in the copy. The step needs only Args, Log and Timeout, and may have Env.
func (s *Supplier) Run(ctx context.Context, step sandbox.Step) (Outcome, error) {
	return s.inCopy(ctx, step, s.buildEnv)
}

func (s *Supplier) inCopy(ctx context.Context, step sandbox.Step, env []string) (Outcome, error) {
	policy := s.Policy
	policy.Work = s.copy.root.Name()
	s.Environment.Apply(&policy)
	step.Policy, step.Env = &policy, slices.Concat(env, step.Env)
	return s.execute(ctx, step)
}

func (s *Supplier) execute(ctx context.Context, step sandbox.Step) (Outcome, error) {
	step.OwnNetwork, step.Outlet = true, s.outlet
	step.Excused = func() time.Duration { return 0 }
	if s.proxy != nil {
		step.Excused = s.proxy.Waited
	}
	start, excused := time.Now(), step.Excused()
	defer s.watchWheels(step.Log)()
	end, err := sandbox.Execute(ctx, step)
	o := Outcome{End: end, Took: max(time.Since(start)-(step.Excused()-excused), 0)}
	if s.proxy != nil {
		o.Misses = s.proxy.TakeMisses(end.Cause != sandbox.Succeeded)
	}
	return o, err
}

// Misses returns the URLs that the steps of the last copy finally did not get: Prepare, Run and Complete together.
func (s *Supplier) Misses() []downloadproxy.Miss {
	if s.proxy == nil {
		return nil
	}
	return s.proxy.Misses()
}

// Renew gives a failed build fresh indexes, and reports whether any has changed.
func (s *Supplier) Renew() bool { return s.proxy != nil && s.proxy.Renew() }

// HasNews reports whether the registries now give a better answer than an earlier build of the submission got.
func (s *Supplier) HasNews() bool { return s.proxy != nil && s.proxy.HasNews() }

// step returns a step other than the build. It may run a project's code, so all share one time limit.
func (s *Supplier) step(args []string) sandbox.Step {
	return sandbox.Step{Args: args, Log: s.Log, Timeout: max(s.Timeout-s.spent, time.Nanosecond)}
}

// install runs a package manager in the copy, and returns why it has failed, or "".
func (s *Supplier) install(ctx context.Context, args ...string) (why string) {
	o, err := s.inCopy(ctx, s.step(args), s.installEnv)
	s.spent += o.Took
	switch {
	case err != nil:
		return err.Error()
	case o.Cause == sandbox.Succeeded:
		return ""
	case s.renewForInstalling():
		return s.install(ctx, args...) // once: Renew finds nothing old the second time
	}
	if miss := Lacked(o.Misses); miss != nil {
		return miss.Error()
	}
	return s.seeLog(o)
}

// renewForInstalling is Renew after a failed installation. A project may do without that, and then has to keep its
// versions when it is graded again.
func (s *Supplier) renewForInstalling() bool {
	if s.proxy.Repeats() {
		return s.proxy.RenewUnused()
	}
	return s.proxy.Renew()
}

func (s *Supplier) seeLog(o Outcome) string {
	return fmt.Sprintf("%s (see %s)", o.Result, filepath.Base(s.Log))
}

// Lacked returns the miss that best explains a failure, or nil if the build may have got all that there is.
func Lacked(misses []downloadproxy.Miss) *downloadproxy.Miss {
	for _, reason := range []downloadproxy.Reason{downloadproxy.NotStored, downloadproxy.Failed, downloadproxy.OverLimit, downloadproxy.Refused} {
		at := slices.IndexFunc(misses, func(m downloadproxy.Miss) bool { return m.Reason == reason })
		if at >= 0 {
			return &misses[at]
		}
	}
	return nil
}

// problem notes that the dependencies of a file are not all there, unless why is "".
func (s *Supplier) problem(file, why string) {
	if why != "" {
		s.Environment.Problems = append(s.Environment.Problems, "the dependencies of "+file+" are incomplete: "+why)
	}
}

// lazyFile appends to a file, which exists only once there is something to say.
type lazyFile struct{ name string }

func (l *lazyFile) Write(text []byte) (int, error) {
	f, err := os.OpenFile(l.name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	return f.Write(text)
}
