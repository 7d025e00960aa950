# mirnode: the commands that people and CI use. `make help` lists them.

GO            ?= go
GOLANGCI_LINT := .tools/golangci-lint-v2.15.0
FUZZTIME      ?= 20s
PREFIX        ?= /usr/local
VERSION       ?= $(shell scripts/version)
# gin's MessagePack, which no route uses, is a quarter of a first build.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -tags=nomsgpack
RELEASE       := CGO_ENABLED=0 $(GO) build -trimpath -ldflags "-X mirnode/internal/version.release=$(VERSION)"
# Tests run without any network but loopback. Only those that install packages stay outside.
ISOLATED      := scripts/loopback-only
WITH_PROGRAM  := TEST_PROGRAM=$(CURDIR)/bin/test/mir

.PHONY: help check test test-program test-mutants test-deploy deps build install deb dist lint fuzz bench simulate soak mutants clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z]+:.*## / { printf "  %-8s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

check: lint ## run the linters and the quick tests (under two minutes with a warm cache)
	$(ISOLATED) $(GO) test -short -vet=off ./...

# The mutants keep every processor busy, so they run after the tests that wait for real time.
test: test-program ## install what the tests need, then run them all, with the race detector where it helps
	$(WITH_PROGRAM) $(ISOLATED) $(GO) test -race -vet=off -p 3 -timeout 20m $$($(GO) list ./... | grep -Ev '/(mutants|test/deploy)$$')
	@$(MAKE) --no-print-directory --jobs 2 --keep-going --old-file test-program test-mutants test-deploy

test-program: deps
	CGO_ENABLED=0 $(GO) build -trimpath -o bin/test/mir ./cmd/mir

test-mutants: test-program
	$(WITH_PROGRAM) $(ISOLATED) $(GO) test -vet=off -timeout 20m ./conformance/mutants

test-deploy: test-program
	$(WITH_PROGRAM) $(GO) test -vet=off -timeout 20m ./test/deploy

deps: ## install the real parts that the tests run: bind9, unbound, Chromium, a C compiler for the race detector
	@scripts/test-deps

build: ## build the program into bin/mir
	$(RELEASE) -v -o bin/mir ./cmd/mir

install: ## put the program into PREFIX/bin (/usr/local)
	$(RELEASE) -v -o $(DESTDIR)$(PREFIX)/bin/mir ./cmd/mir

deb: build ## make the Debian package for this machine, in dist
	deploy/deb bin/mir $(VERSION) $$($(GO) env GOARCH) dist

dist: ## make packages for Linux, tarballs also for macOS and Windows, and their checksums, in dist (some ten minutes)
	deploy/dist $(VERSION) env $(RELEASE)

lint: deps $(GOLANGCI_LINT) ## gofmt, vet, staticcheck and the linters of .golangci.yml; Biome and tsc for JavaScript
	$(GOLANGCI_LINT) run ./...
	test/browser/node_modules/.bin/biome ci --colors=off --error-on-warnings --no-errors-on-unmatched
	test/browser/node_modules/.bin/tsc -p test/browser

$(GOLANGCI_LINT):
	@mkdir -p .tools
	GOBIN=$(CURDIR)/.tools GOFLAGS= $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0
	@mv .tools/golangci-lint $@

fuzz: ## run every fuzz target for FUZZTIME (20s)
	@scripts/fuzz $(FUZZTIME)

bench: ## measure the speeds in docs/performance.md (some fifteen minutes)
	$(GO) run ./cmd/mir bench

simulate: ## simulate gossip among a thousand nodes at 5 and 20 records/s (about a minute)
	$(GO) run ./cmd/mir bench simulate

soak: deps ## play a thousand faults of machines, disks, clocks and operators (over an hour; goes on where it was stopped)
	$(ISOLATED) $(GO) test -count=1 -timeout 0 -run '^TestSoak$$' -v ./test/federation -soak-faults 1000 -soak-state "$(CURDIR)/.soak.json"
	$(ISOLATED) $(GO) test -count=1 -timeout 0 -run SoakOnPostgres -v ./test/federation -soak-faults 200 -soak-state "$(CURDIR)/.soak-postgres.json"
	$(ISOLATED) $(GO) test -count=1 -timeout 0 ./store -thorough -rapid.checks 300
	$(ISOLATED) $(GO) test -count=1 -timeout 0 -run RandomLogs ./gossip/mirror -rapid.checks 300
	$(ISOLATED) $(GO) test -count=1 -timeout 0 -run 'UnderFire|OnPostgres' ./node -kills 200 -suite
	@rm -f .soak.json .soak-postgres.json

mutants: deps ## run the whole conformance suite against every mutant and write the matrix to bin/mutants.json (takes long: a whole run for each)
	$(ISOLATED) $(GO) run ./conformance/mutants/matrix

clean: ## remove what make built
	rm -rf bin dist .tools
