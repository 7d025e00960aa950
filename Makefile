# mirnode: the commands that people and CI use. `make help` lists them.

GO            ?= go
GOLANGCI_LINT := .tools/golangci-lint-v2.15.0
GOVULNCHECK   := golang.org/x/vuln/cmd/govulncheck@v1.11.0
FUZZTIME      ?= 20s
PREFIX        ?= /usr/local
VERSION       ?= $(shell scripts/version)
# gin's MessagePack, which no route uses, is a quarter of a first build. With -trimpath everywhere, the linter, the
# tests and the program share their compiled packages.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -tags=nomsgpack -trimpath
# scripts/test-deps puts Node.js here if the system's is too old.
export PATH   := $(CURDIR)/.tools/node/bin:$(PATH)
# -s leaves out the tables that only a debugger needs. Stack traces and profiles keep their names.
RELEASE       := CGO_ENABLED=0 $(GO) build -trimpath -ldflags "-s -X mirnode/internal/base/version.release=$(VERSION)"
# Tests run without any network but loopback. Only those that install packages stay outside.
ISOLATED      := scripts/loopback-only
FIRST_TIER    := TEST_PROGRAM=$(CURDIR)/bin/test/mir TEST_SYSTEM=
BOTH_TIERS    := TEST_PROGRAM=$(CURDIR)/bin/test/mir TEST_SYSTEM=1
TEST_BUILD    := $(GO) mod download && CGO_ENABLED=0 $(GO) build -o bin/test/mir ./cmd/mir
IN_MEMORY      = TMPDIR=$(shell scripts/temp-folder)
PLAIN_TEST     = $(IN_MEMORY) CGO_ENABLED=0 $(ISOLATED) $(GO) test -vet=off -timeout 40m
# By default, a program with the race detector sleeps for a second before it exits.
RACE_TEST      = $(IN_MEMORY) GORACE=atexit_sleep_ms=0 $(ISOLATED) $(GO) test -race -vet=off -timeout 40m
# Unlike the other targets, `make soak` keeps its files on a real disk.
SOAK_FLAGS    := -vet=off -count=1 -timeout 0
# `make soak SEED=N` plays other faults.
SEED          ?= 1
SOAK_TEST      = $(BOTH_TIERS) CGO_ENABLED=0 $(ISOLATED) $(GO) test $(SOAK_FLAGS)
# `make test-system TEST_PICTURES=on` also takes pictures of every page, in bin/pictures.
TEST_PICTURES ?= off
# For `make repeat` and `make times`, which take their packages from PKG.
ROUNDS        ?= 10
MINUTES       ?= 30
CHOSEN_TEST    = $(BOTH_TIERS) $(IN_MEMORY) TEST_PICTURES=$(TEST_PICTURES) GORACE=atexit_sleep_ms=0 \
	$(if $(RACE),GOFLAGS='$(GOFLAGS) -race' CGO_ENABLED=1,CGO_ENABLED=0) $(ISOLATED)

# Packages start in the order in which they are named, so the lists begin with the slowest.
PACKAGES       = $(patsubst mirnode%,.%,$(shell $(GO) list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...))
APART         := ./conformance/mutants ./test/deploy
SLOWEST       := ./cmd/mir ./api ./node ./store ./test/federation ./gossip/mirror
RACE_FIRST    := ./api ./gossip/mirror ./assertions
# The race detector makes these packages take minutes, so `make test-system` uses it only for their quick tests.
BOTH_WAYS     := ./store ./node
# These tests repeat the store's tests or a deployment on PostgreSQL, or play random faults. Only `make soak` runs them.
ONLY_IN_SOAK  := ^Test(OnPostgres|Soak|SoakOnPostgres|OutagesOnBadLinks|ComposeOnPostgres)$$
# These tests fill a store or simulate many nodes. `make test` runs them, and only `make soak` adds the race detector.
BULK          := ^Test(NobodyChangesANewsroomsSentence|AnEarlierDenialStaysInTheFirstAnswer|NoNumberOfCodesHidesADenial|IdleNodesKeepHeadsFreshWithFewRequests)$$
# Only `make soak` uses the race detector for these packages. Most of them only compute, or drive other programs.
PLAIN_FIRST   := ./test/browser ./cmd/mir ./test/federation ./store/kv ./test/clients ./conformance/javascript
PLAIN          = $(PLAIN_FIRST) $(filter-out $(PLAIN_FIRST) $(APART),$(filter . ./test/% ./cmd/% ./conformance% ./bench% \
	./cluster ./client ./protocol ./translog ./verifier/internal/% ./assertions/proof ./iscc% ./pages% ./words ./gossip/planner \
	./gossip/sim ./internal/format/likeness ./internal/format/detail ./internal/format/keypoint \
	./internal/format/footage ./internal/format/sound,$(PACKAGES)))

.PHONY: help demo check test test-system test-program test-plain test-race test-mutants test-deploy repeat times
.PHONY: deps build install deb dist npm lint vulncheck coverage fuzz bench simulate soak mutants clean
.PHONY: soak-others soak-faults soak-postgres soak-storage soak-programs soak-links soak-mutants soak-race soak-restarts soak-windows

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-11s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: build ## start three nodes on this machine, and show them at work
	@bin/mir cluster

check: lint ## run the linters and the quick tests (under two minutes with a warm cache)
	$(PLAIN_TEST) -short ./...

# The flags are those of test-plain, which can then reuse the results of packages that have no system tests.
test: ## run the tests that need only Go (five to eight minutes)
	$(TEST_BUILD)
	@$(FIRST_TIER) $(PLAIN_TEST) -p 4 -skip '$(ONLY_IN_SOAK)' $(SLOWEST) $(filter-out $(SLOWEST),$(PACKAGES))
	@echo
	@echo 'All tests that need only Go have passed. `make test-system` installs what the others need, and runs them:'
	@echo 'browsers, BIND, PostgreSQL, proxies, clients in other languages, the race detector, mutants, deployment'
	@echo 'and the long scenarios. `go test -v` gives the reason for each test that it skips.'

# The mutants keep every processor busy, so they run after the tests that wait for real time.
test-system: test-program ## install other programs, and run the tests that need them, the race detector and the long scenarios
	@$(MAKE) --no-print-directory --jobs 2 --keep-going --old-file test-program test-plain test-race
	@$(MAKE) --no-print-directory --jobs 2 --keep-going --old-file test-program test-mutants test-deploy

test-program: deps
	$(TEST_BUILD)

# The tests that wait for real programs must not starve each other. So only two packages run at a time, and clustertest
# bounds the tests of each.
test-plain: test-program
	$(BOTH_TIERS) TEST_PICTURES=$(TEST_PICTURES) $(PLAIN_TEST) -p 2 -skip '$(ONLY_IN_SOAK)' $(BOTH_WAYS) $(PLAIN)

test-race: test-program
	$(BOTH_TIERS) $(RACE_TEST) -p 2 -skip '$(BULK)' $(RACE_FIRST) \
		$(filter-out $(PLAIN) $(BOTH_WAYS) $(APART) $(RACE_FIRST),$(PACKAGES))
	$(BOTH_TIERS) $(RACE_TEST) -short $(BOTH_WAYS)

test-mutants: test-program
	$(BOTH_TIERS) $(PLAIN_TEST) ./conformance/mutants

test-deploy: test-program
	$(BOTH_TIERS) $(IN_MEMORY) CGO_ENABLED=0 $(GO) test -vet=off -timeout 40m -skip '$(ONLY_IN_SOAK)' ./test/deploy

repeat: test-program ## repeat the tests of PKG that match RUN on a busy machine, for ROUNDS (10) or MINUTES (30), and name those that fail
	$(CHOSEN_TEST) scripts/repeat-tests $(ROUNDS) $(MINUTES) '$(or $(value RUN),.)' $(PKG)

times: test-program ## print the processor time and the waiting time of each test of PKG, or of those in TESTS
	$(CHOSEN_TEST) scripts/test-times $(PKG) $(TESTS)

deps: ## install the programs that the system tests need: bind9, unbound, Chromium, a C compiler for the race detector
	@scripts/test-deps

build: ## build the program into bin/mir
	@echo 'Building bin/mir. The first build takes a few minutes.'
	@$(RELEASE) -o bin/mir ./cmd/mir

install: ## install the program into PREFIX/bin (/usr/local)
	$(RELEASE) -v -o $(DESTDIR)$(PREFIX)/bin/mir ./cmd/mir
	mkdir -p $(DESTDIR)$(PREFIX)/share/doc/mirnode
	GOOS= GOARCH= $(GO) run ./cmd/internal/notices >$(DESTDIR)$(PREFIX)/share/doc/mirnode/THIRD-PARTY-NOTICES.txt

deb: build ## build the Debian package for this machine, in dist
	deploy/deb bin/mir $(VERSION) $$($(GO) env GOARCH) dist

dist: ## build Linux packages, tarballs for Linux, macOS and Windows, and their checksums, in dist (about ten minutes)
	deploy/dist $(VERSION) env $(RELEASE)

npm: ## build the JavaScript package, in dist; needs only Node.js and npm
	mkdir -p dist
	cd pages/js && npm pack --pack-destination ../../dist

lint: deps $(GOLANGCI_LINT) ## gofmt, vet, staticcheck and the linters of .golangci.yml; Biome and tsc for JavaScript
	CGO_ENABLED=0 $(GOLANGCI_LINT) run ./...
	test/browser/node_modules/.bin/biome ci --colors=off --error-on-warnings --no-errors-on-unmatched
	test/browser/node_modules/.bin/tsc -p test/browser

$(GOLANGCI_LINT):
	@mkdir -p .tools
	GOBIN=$(CURDIR)/.tools CGO_ENABLED=0 GOFLAGS=-trimpath $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0
	@mv .tools/golangci-lint $@

vulncheck: ## look for known vulnerabilities in the code that the program calls; needs the internet
	CGO_ENABLED=0 $(GO) run $(GOVULNCHECK) $(VULNFLAGS) -tags nomsgpack ./cmd/mir

coverage: ## show which code the first tier's tests of PKG (all packages) run, in bin/coverage.html
	$(TEST_BUILD)
	$(FIRST_TIER) $(PLAIN_TEST) -p 4 -skip '$(ONLY_IN_SOAK)' -coverprofile bin/coverage.out \
		-coverpkg "$$(echo $(or $(PKG),./...) | tr ' ' ,)" $(or $(PKG),./...)
	$(GO) tool cover -html bin/coverage.out -o bin/coverage.html
	@$(GO) tool cover -func bin/coverage.out | tail -n 1

fuzz: ## run every fuzz target for FUZZTIME (20s)
	@scripts/fuzz $(FUZZTIME)

bench: ## measure the speeds in docs/reference/performance.md (about 50 minutes); BENCH takes names and flags of `mir bench`
	scripts/with-postgres $(GO) run -tags nomsgpack,peers ./cmd/mir bench $(BENCH)

simulate: ## simulate gossip among a thousand nodes at 5 and 20 records/s (about a minute)
	$(GO) run ./cmd/mir bench simulate

# The faults mostly wait, so they run beside the other parts, which keep the processors busy and take turns.
soak: test-program ## run the long versions of the tests, and inject a thousand faults (several hours)
	@$(MAKE) --no-print-directory --jobs 3 --keep-going --old-file test-program soak-faults soak-postgres soak-others
	@rm -f .soak.json .soak-postgres.json

soak-others:
	@MAKEFLAGS= $(MAKE) --no-print-directory --keep-going --old-file test-program soak-links soak-mutants soak-programs soak-race soak-storage soak-restarts soak-windows

soak-faults: test-program
	$(SOAK_TEST) -run '^TestSoak$$' -v ./test/federation -soak-faults 1000 -soak-seed $(SEED) -soak-state "$(CURDIR)/.soak.json"

soak-postgres: test-program
	$(SOAK_TEST) -run SoakOnPostgres -v ./test/federation -soak-faults 200 -soak-seed $(SEED) -soak-state "$(CURDIR)/.soak-postgres.json"

soak-links: test-program
	$(SOAK_TEST) -run OutagesOnBadLinks -v ./test/federation -soak-outages 10 -soak-seed $(SEED)

soak-storage: test-program
	$(SOAK_TEST) ./store -thorough -rapid.checks 300
	$(SOAK_TEST) -run RandomLogs ./gossip/mirror -rapid.checks 300
	$(SOAK_TEST) -run 'UnderFire|OnPostgres' ./node -kills 200 -suite

# The test decides which writes reach the stores, so a real disk would add nothing but time.
soak-restarts: test-program
	$(IN_MEMORY) $(SOAK_TEST) ./test/restart -every-point -seed $(SEED)

soak-programs: test-program
	scripts/test-deps soak
	$(SOAK_TEST) -run 'TenOrdinaryYears|TenYearsOfShared' ./test/federation -decade-seeds 4
	$(SOAK_TEST) -run OutagesQualify ./internal/logs/outages -nodes 100 -days 60
	$(SOAK_TEST) -run NoLieChanges ./assertions/proof -newsrooms 1000
	$(SOAK_TEST) -run WordPress ./cmd/mir -wordpress
	$(BOTH_TIERS) CGO_ENABLED=0 $(GO) test $(SOAK_FLAGS) -run ComposeOnPostgres ./test/deploy

soak-windows: test-program
	GOOS=windows GOARCH=amd64 $(RELEASE) -o bin/test/mir.exe ./cmd/mir
	$(BOTH_TIERS) CGO_ENABLED=0 $(GO) test $(SOAK_FLAGS) -exec $(CURDIR)/scripts/with-wine ./test/windows -exe $(CURDIR)/bin/test/mir.exe

soak-mutants: test-program
	$(SOAK_TEST) ./conformance/mutants -all

soak-race: test-program
	$(BOTH_TIERS) GORACE=atexit_sleep_ms=0 $(ISOLATED) $(GO) test $(SOAK_FLAGS) -race -p 2 $(PLAIN) $(BOTH_WAYS) ./assertions ./internal/logs/logindex

mutants: deps ## run the whole conformance suite against every mutant and write the matrix to bin/mutants.json (slow: one full run per mutant)
	$(ISOLATED) $(GO) run ./conformance/mutants/matrix

clean: ## remove everything that make built
	rm -rf bin dist .tools
