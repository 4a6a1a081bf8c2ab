# make            build bin/paxbank and bin/paxbank-server
# make install    install paxbank and paxbank-server; PREFIX=~/.local, DESTDIR=
# make test       the quick suite; TESTFLAGS=-count=1 without the cache, TESTFLAGS=-race
# make test-all   all tests, and then the race detector where goroutines share memory; ONLY=usual, seldom or race
# make race       all tests afresh, every package with the race detector
# make sim        the simulator: SEEDS=n FIRST=n FOR=10m, or SEED=n V=1 to repeat one; SHAPE=3x3 FAULTS=rift,crash
# make sim-grade  the simulator of grading: SEEDS=n FIRST=n, or SEED=n to repeat one
# make sim-consoles  its part for describe and the logs of consoles: SEEDS=20
# make mutants    planted bugs, each hunted by the simulator: FIRST=n, SEEDS=n at most, MUTANTS='undo|fence'
# make outside    planted bugs in real nodes, hunted by paxbank: MUTANTS='undo|fence', FOR=5m of explore
# make lint       gofmt, vet, staticcheck, buf lint, actionlint, generated code up to date (needs npm)
# make lint-examples  vet and staticcheck for the example banks that are modules of their own
# make audit      known vulnerabilities in what the programs use (needs the network)
# make notice     write NOTICE, the licences of what the programs contain
# make e2e        ./run.sh on every test set, both kinds of fault, two runs at once
# make fuzz       every fuzz target for FUZZTIME each
# make bench      Go benchmarks; BENCH=Apply for some of them
# make bench-once  every benchmark once at its smallest size, to see that it works
# make peers      the reference server beside two banks on Raft libraries: CLIENTS=1,64 FOR=2s REPEAT=3
# make profile    profiles of nodes and client under load, into results/profile
# make release    bin/release, archives of paxbank for Linux, macOS and Windows; VERSION=x renames them
# make gradescope bin/gradescope.zip, an autograder; SUITE=suite.yaml and more in examples/gradescope/README.md
# make proto      regenerate proto/ (needs npm, but no protoc)
# make site       bin/site, the page that runs the bank in a browser (needs only Go)
# make viewer     bundle the programs of report.html and of the site (needs npm)
# make clean      remove what make has built in bin/; results stay
# make help       print this

GO        ?= go
# Tools live in a module of their own, so that they do not weigh on go.mod.
TOOL       = $(GO) tool -modfile=internal/tools/go.mod
# Its makers publish buf on npm. To compile it would take longer than all of paxbank.
BUF        = internal/tools/node_modules/.bin/buf
SOURCES    = client docs examples internal proto server site adapter testsets
PREFIX    ?= /usr/local
TESTFLAGS ?=
TIMEOUT   ?= 15m
SEEDS     ?= 200
FIRST     ?= 1
SEED      ?=
FAULTS    ?=
MUTANTS   ?=
SHAPE     ?=
FOR       ?=
V         ?=
CLIENTS   ?=
REPEAT    ?=
FUZZTIME  ?= 30s
BENCH     ?= .
SUITE     ?= examples/gradescope/suite.yaml
BUNDLE_ARCH ?= amd64
GO_TARBALL ?=
VERSION   ?=
# Only from the command line: a variable of the environment must not weaken the sandbox.
SANDBOX    =
# Neither may one leave out tests.
AFTER_QUICK =
ONLY        =

setting = $(shell GO='$(GO)'; . internal/tools/env.sh; echo "$$$(1)")
export GOFLAGS := $(call setting,GOFLAGS)
export CGO_ENABLED := $(if $(filter -race,$(TESTFLAGS)),1,$(call setting,CGO_ENABLED))

.DEFAULT_GOAL := build
.PHONY: build install test test-all race sim sim-grade sim-consoles mutants outside fuzz bench bench-once peers profile release gradescope lint lint-examples deadcode audit notice proto proto-check viewer viewer-check site e2e clean help

build:
	@GO='$(GO)' bash internal/tools/build.sh

# Some shells leave the ~ in PREFIX=~/.local to us.
BINDIR = $(DESTDIR)$(if $(filter ~%,$(firstword $(PREFIX))),$(patsubst ~%,$(HOME)%,$(PREFIX)),$(PREFIX))/bin
install: build
	mkdir -p "$(BINDIR)"
	install -m 755 bin/paxbank bin/paxbank-server "$(BINDIR)"

# By default, every program with the race detector waits for a second at its end.
export GORACE ?= atexit_sleep_ms=10

# These settings only save time. make lint runs all of vet. Without collections the compiler needs a third less, and
# so do tests with small heaps if they have few.
test test-all: export GOGC ?= 400
GO_TEST_FLAGS = -vet=off -timeout $(TIMEOUT) -toolexec 'env GOGC=off GOMEMLIMIT=1GiB'
LONG = -tags=pebblegozstd,long
# Many tests wait, so Go's default of one for each processor would leave a small machine idle.
SMALL_MACHINE = $(filter 1 2 3,$(shell getconf _NPROCESSORS_ONLN 2>/dev/null))
AT_ONCE = $(if $(SMALL_MACHINE),-p 4 -parallel 4)
# Four programs keep such a machine busy. A second thread in each would only spin, which costs a tenth.
ONE_THREAD = $(if $(SMALL_MACHINE),GOMAXPROCS=1)

# Whole programs, examples and tools have mostly long tests. Linking those only to skip them would take time.
ONLY_LONG = (client/e2e|examples|site|internal/gen|server/sim/cmd)/
# These test the tools of development, and the rules of the source.
ONLY_LONG := $(ONLY_LONG)|(internal/(arch|testenv|testenv/suite)|server/sim/mutants|client/report/gradescopetest)$$
# The program of client/judge tests these. Their few tests of unexported names would compile each a second time.
ONLY_LONG := $(ONLY_LONG)|client/judge/(diagnosis|statement|expect|onnodes|onconsole)$$
QUICK = $$($(GO) list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... | grep -vE '^paxbank/($(ONLY_LONG))')

test:
	@{ $(ONE_THREAD) $(GO) test $(GO_TEST_FLAGS) $(AT_ONCE) $(TESTFLAGS) $(QUICK); echo "go test ended with $$?"; } | bash internal/testenv/summary.sh

# With STRICT=1 a skip is a failure, unless package testenv allows it. AFTER_QUICK=FILE, the output of
# make test TESTFLAGS=-v, leaves out the tests that have passed whole there.
test-all:
	@mkdir -p bin
	@$(GO) run ./internal/testenv/suite $(if $(STRICT),-strict) -only '$(ONLY)' -after-quick '$(AFTER_QUICK)' -- \
		$(LONG) $(GO_TEST_FLAGS) $(TESTFLAGS)

# client/e2e/flood measures memory, which the race detector multiplies.
race:
	CGO_ENABLED=1 $(GO) test $(LONG) -race -count=1 -timeout $(TIMEOUT) $$($(GO) list ./... | grep -v /client/e2e/flood$$)

sim:
	$(GO) run ./server/sim/cmd/sim $(if $(SEED),-seed $(SEED),-seeds $(SEEDS) -first $(FIRST)) \
		$(if $(SHAPE),-shape $(SHAPE)) $(if $(FAULTS),-faults $(FAULTS)) $(if $(FOR),-for $(FOR)) $(if $(V),-v)

sim-grade:
	$(GO) test -vet=off -count=1 -timeout 0 -v -run '^TestHistories$$' ./client/grade \
		$(if $(SEED),-first $(SEED) -histories 1,-first $(FIRST) -histories $(SEEDS))

sim-consoles:
	$(GO) test -vet=off -count=1 -timeout 0 -v -run '^TestHistoriesOfConsoles$$' ./client/cli \
		$(if $(SEED),-first $(SEED) -histories 1,-first $(FIRST) -histories $(SEEDS))

# ROTATE=KEY hunts only the two textbook bugs that KEY selects. CI gives its commit.
HUNT = $(if $(FOR),-for $(FOR)) $(if $(MUTANTS),-run '$(MUTANTS)') $(if $(ROTATE),-rotate '$(ROTATE)')

# A planted bug may live twice as long as a campaign of CI, not just as a short make sim.
mutants:
	$(GO) run ./server/sim/cmd/mutants -first $(FIRST) -seeds $(if $(filter file,$(origin SEEDS)),4000,$(SEEDS)) \
		$(HUNT)

outside:
	$(GO) run ./server/internal/outside $(HUNT)

# go test -fuzz takes one target of one package at a time.
fuzz:
	@set -e; for pkg in $$($(GO) list ./...); do \
		targets=$$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); \
		for target in $$targets; do \
			echo "== $$pkg $$target"; \
			$(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$pkg; \
		done; \
	done

bench:
	$(GO) test -run '^$$' -bench '$(BENCH)' -benchmem ./...

# Nobody reads the figures, so packages run side by side, which go test does not do for benchmarks.
bench-once:
	grep -rl --include='*_test.go' '^func Benchmark' $(addprefix ./,$(SOURCES)) | sed 's,/[^/]*$$,,' | sort -u | \
		PAXBANK_SMALLEST=1 xargs -P 3 -n 1 $(GO) test -vet=off -run '^$$' -bench . -benchtime 1x

# The two banks are modules of their own, which no other target builds.
peers: build
	$(GO) build -C examples/peers/hashicorp-raft -o ../../../bin/peer-hashicorp-raft .
	$(GO) build -C examples/peers/dragonboat -o ../../../bin/peer-dragonboat .
	$(GO) build -C examples/peers/common -o ../../../bin/peer-table ./table
	@bin/peer-table $(if $(CLIENTS),-clients $(CLIENTS)) $(if $(FOR),-duration $(FOR)) $(if $(REPEAT),-repeat $(REPEAT))

profile: build
	bin/paxbank bench --duration 10s --profile results/profile

release:
	$(GO) run ./internal/gen/release -o bin/release $(if $(VERSION),-version $(VERSION))

gradescope:
	$(GO) run ./examples/gradescope -o bin/gradescope.zip -suite $(SUITE) -arch $(BUNDLE_ARCH) $(if $(GO_TARBALL),-go $(GO_TARBALL)) \
		$(if $(SANDBOX),-sandbox $(SANDBOX)) $(if $(MINUTES),-minutes $(MINUTES)) $(if $(FETCH),-fetch=$(FETCH))

lint: proto-check viewer-check deadcode
	@files=$$(gofmt -l $(SOURCES)); \
		if [ -n "$$files" ]; then echo "not gofmt'ed (run: gofmt -w FILE):"; echo "$$files"; exit 1; fi
	$(GO) mod tidy -diff
	$(GO) vet ./...
	$(GO) vet -C examples/starter-go ./...
	$(TOOL) staticcheck ./...
	$(GO) vet -C internal/tools ./crossvet
	cd internal/tools && $(GO) tool staticcheck ./crossvet
	$(BUF) lint
	$(TOOL) actionlint

# Apart from lint, because each of them brings a library for consensus that has to be compiled and analysed.
lint-examples:
	staticcheck=$$($(TOOL) -n staticcheck) && for module in examples/raft-bank examples/peers/*/; do \
		(cd "$$module" && $(GO) vet ./... && "$$staticcheck" ./...) || exit; \
	done

# Functions that no program needs to reach: helpers of tests, what only the page's WebAssembly calls, and the
# exported names of adapter, which other modules use. A function for one system belongs in a file for that system.
TEST_HELPERS = client/e2e|client/nodes/fakebank|client/[a-z/]+/[a-z]+test|internal/(arch|gen|testenv|viewer/browser)
MAY_BE_UNREACHED = ^($(TEST_HELPERS)|site/(page|world))/|^adapter/.*: ([A-Z][A-Za-z]*\.)?[A-Z][A-Za-z]*$$

deadcode:
	@all=$$(GOOS=linux "$$($(TOOL) -n deadcode)" ./...) || exit; \
		dead=$$(echo "$$all" | grep -vE '$(MAY_BE_UNREACHED)'); \
		if [ -n "$$dead" ]; then echo "no program calls these; delete them, or move them to a test:"; echo "$$dead"; exit 1; fi

audit:
	@GO="$(GO)" .ci/audit

notice:
	$(GO) run ./internal/gen/notice > NOTICE.new && mv NOTICE.new NOTICE

$(BUF): internal/tools/package-lock.json
	npm ci --prefix internal/tools --no-audit --no-fund
	@touch $@

# examples/starter-go is a module of its own, with a copy of the code that it needs.
STARTER = examples/starter-go
proto: $(BUF)
	$(BUF) generate
	$(BUF) generate $(STARTER)/proto --template buf.gen.yaml -o $(STARTER)
	cp $(foreach name,bank control inspect,proto/paxbank/v1/$(name).pb.go proto/paxbank/v1/$(name)_grpc.pb.go) $(STARTER)/proto/paxbank/v1/
	$(GO) test ./client/cli/starter -run TestArchive -update

proto-check: $(BUF)
	@tmp=$$(mktemp -d) && trap 'rm -rf "$$tmp"' EXIT && $(BUF) generate -o "$$tmp" && \
		$(BUF) generate $(STARTER)/proto --template buf.gen.yaml -o "$$tmp/$(STARTER)" && \
		for dir in proto/paxbank/v1 proto/peerpb $(STARTER)/proto/peer; do for f in $$dir/*.pb.go "$$tmp"/$$dir/*.pb.go; do \
			name=$$dir/$$(basename "$$f"); \
			cmp -s "$$name" "$$tmp/$$name" || { echo "$$name is not what make proto generates (run: make proto)"; exit 1; }; \
		done; done

# The bundles are part of the repository, like generated protobuf code.
BUNDLE = $(TOOL) esbuild --bundle --minify --charset=ascii --format=iife --target=chrome100,firefox113,safari16.4 \
	--legal-comments=inline --log-level=warning
bundles = $(BUNDLE) --entry-names=viewer --outdir=$(1)internal/viewer/dist internal/viewer/src/main.ts internal/viewer/src/style.css && \
	$(BUNDLE) --entry-names=charts --outdir=$(1)internal/viewer/dist internal/viewer/charts/main.ts internal/viewer/charts/style.css && \
	$(BUNDLE) --outdir=$(1)site/dist site=site/src/main.ts site=site/src/site.css worker=site/src/worker.ts sw=site/src/sw.ts && \
	cp $(UPLOT)/LICENSE $(1)internal/viewer/dist/uplot.LICENSE

UPLOT = internal/viewer/node_modules/uplot
$(UPLOT): internal/viewer/package-lock.json
	npm ci --prefix internal/viewer --no-audit --no-fund
	@touch $@

viewer: $(UPLOT)
	$(call bundles,)

viewer-check: $(UPLOT)
	@tmp=$$(mktemp -d) && trap 'rm -rf "$$tmp"' EXIT && $(call bundles,"$$tmp"/) && \
		for f in internal/viewer/dist/* site/dist/*; do \
			cmp -s "$$f" "$$tmp/$$f" || { echo "$$f is not what make viewer builds (run: make viewer)"; exit 1; }; \
		done

site:
	$(GO) run ./site/build -o bin/site

e2e:
	.ci/e2e

BUILT = paxbank paxbank-server peer-hashicorp-raft peer-dragonboat peer-table gradescope.zip release site \
	test-all.json test-container.json test-quick.log .build.*
clean:
	rm -rf $(addprefix bin/,$(BUILT))
	@rmdir bin 2>/dev/null || true

# The comment at the head of this file.
help:
	@sed -n '/^#/!q; s/^# //p' $(firstword $(MAKEFILE_LIST))
