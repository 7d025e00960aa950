# The long versions of the tests (docs/design/testing.md, "The parts of the soak"). The Makefile includes this file.

# Unlike the other targets, `make soak` keeps its files on a real disk, unless a part says otherwise.
SOAK_FLAGS    := -vet=off -count=1 -timeout 0
SOAK_TEST      = $(BOTH_TIERS) CGO_ENABLED=0 $(ISOLATED) $(GO) test $(SOAK_FLAGS)
# $(call sized,SAMPLE,WHOLE) chooses the size of a part of the soak. A sample should take at most about half an hour.
sized          = $(if $(FULL),$(2),$(1))
# $(call in_halves,FLAGS) plays stories of test/walk in two processes, because each uses only one processor.
in_halves      = printf '1\n2\n' | $(IN_MEMORY) xargs -n 1 -P 2 env $(SOAK_TEST) -v ./test/walk -epilogue $(1) -half
# How many random stories `make soak-walk` plays, from SEED on.
WALKS         ?= $(call sized,100,200)
BUSY_SOAKS    := soak-links soak-sockets soak-mutants soak-programs soak-browsers soak-race soak-storage soak-restarts \
	soak-damage soak-kills soak-stories soak-key-ends soak-pairs soak-walk soak-windows soak-issuers soak-publishing \
	soak-odd-records soak-repetitions
# The packages with tests that take only a sample outside the soak. The browsers have a part of their own, and
# only one test of the deployment takes a sample.
SAMPLING       = $(filter-out ./test/browser $(DEPLOYMENT),$(sort $(patsubst %/,%,$(dir \
	$(shell grep -rlE --include='*_test.go' 'testtier\.(Soak|Sized)' .)))))
DAMAGE_TESTS  := RandomDamage|DamageOnTheWay

.PHONY: soak soak-others soak-faults soak-postgres $(BUSY_SOAKS)

# The faults mostly wait, so they run beside the other parts, which keep the processors busy and take turns.
soak: deps test-program ## run the long versions of the tests, and inject faults (several hours); FULL=1 takes no samples
	@$(MAKE) --no-print-directory --jobs 3 --keep-going --old-file deps --old-file test-program soak-faults soak-postgres soak-others

soak-others:
	@MAKEFLAGS= $(MAKE) --no-print-directory --keep-going --old-file deps --old-file test-program $(BUSY_SOAKS)

# An interrupted run of the faults resumes from its file. A finished one removes it, or the next would play no fault.
soak-faults: deps test-program
	$(SOAK_TEST) -run '^TestSoak$$' -v ./test/federation -soak-faults $(call sized,150,1000) \
		-soak-seed $(TEST_SEED) -soak-state "$(CURDIR)/.soak.json"
	@rm -f .soak.json

soak-postgres: deps test-program
	$(SOAK_TEST) -run SoakOnPostgres -v ./test/federation -soak-faults $(call sized,40,200) \
		-soak-seed $(TEST_SEED) -soak-state "$(CURDIR)/.soak-postgres.json"
	@rm -f .soak-postgres.json

soak-links: deps test-program
	$(SOAK_TEST) -run OutagesOnBadLinks -v ./test/federation -soak-outages 10 -soak-seed $(TEST_SEED)

# These tests copy and repair thousands of small stores, so a real disk would add nothing but time.
soak-damage:
	$(IN_MEMORY) $(SOAK_TEST) -run '$(DAMAGE_TESTS)' ./store -thorough

soak-storage: deps test-program
	$(SOAK_TEST) -skip '$(DAMAGE_TESTS)' ./store -thorough -rapid.checks 300
	$(IN_MEMORY) $(SOAK_TEST) -run RandomLogs ./gossip/mirror -rapid.checks 300

soak-kills: deps test-program
	$(SOAK_TEST) -run 'UnderFire|OnPostgres' ./node -kills $(call sized,40,200) -suite
	$(SOAK_TEST) -v -run ABackupUnderWrites ./node -backed-up $(call sized,100000,1000000)
	$(SOAK_TEST) -v -run ABackupUnderWrites ./node -backed-up $(call sized,100000,1000000) -pooled

# The test decides which writes reach the stores, so a real disk would add nothing but time.
soak-restarts: deps test-program
	$(IN_MEMORY) $(SOAK_TEST) ./test/restart $(call sized,-points 20,-every-point)

soak-stories: deps
	$(call in_halves,-run '^TestStories$$' -rest 2m)
	TEST_SOAK=1 $(IN_MEMORY) $(SOAK_TEST) -v -run OnlyTheOriginalSigns ./test/walk -share 1h
	$(IN_MEMORY) $(SOAK_TEST) -v -run 'EachFault|StaysQuiet' ./test/walk -lasts 35m -alone 26h

soak-issuers:
	$(SOAK_TEST) -run ManyIssuers ./internal/serving/services/issuers
	$(IN_MEMORY) $(SOAK_TEST) -v -run ManyIssuers ./test/federation -named-issuers 20000 -relayed-issuers 8000

soak-odd-records:
	$(IN_MEMORY) $(SOAK_TEST) -run OddRecords ./test/federation -odd-logs $(call sized,100,500)

# These tests work on clones, so they see only what has been committed.
soak-publishing: all-modules
	$(SOAK_TEST) -v -run Publishing ./test/publishing

soak-key-ends:
	$(call in_halves,-run EveryKeyEnd -table)

soak-pairs:
	$(call in_halves,-run EveryPair -pairs)

soak-walk:
	$(call in_halves,-run RandomStories -seeds $(WALKS))
	$(IN_MEMORY) $(SOAK_TEST) -v -run EventsCountOnce ./test/walk -seeds 30

# With --program, which real sockets need, the suite puts all cases into a single cluster.
soak-sockets: deps test-program
	TEST_SOAK=1 TEST_SOCKETS=real $(SOAK_TEST) -p 1 -skip '$(ONLY_IN_SOAK)' ./test/conformance ./test/federation
	TEST_SOAK=1 $(MAKE) --no-print-directory repeat PKG=./test/federation RUN='TenOrdinaryYears|TenYearsOfShared' ROUNDS=4 SEED= FROM=$(TEST_SEED)

soak-programs: deps test-program
	scripts/test-deps soak
	$(SOAK_TEST) -run EveryBenchmark ./cmd/internal/bench
	$(IN_MEMORY) $(SOAK_TEST) -run NoReadGrows ./test/federation
	$(SOAK_TEST) -run OutagesQualify ./internal/serving/logs/outages $(call sized,-nodes 40 -days 30,-nodes 100 -days 60)
	$(SOAK_TEST) -run 'NoLieChanges|NeverContradicts' ./assertions/proof -newsrooms 1000
	$(SOAK_TEST) -run 'WordPress|AFakeIsTold' ./cmd/mir -wordpress
	$(BOTH_TIERS) CGO_ENABLED=0 $(NO_SETTINGS) $(GO) test $(SOAK_FLAGS) -v -run ComposeOnPostgres ./test/deploy

soak-repetitions: deps test-program
	TEST_SOAK=1 $(IN_MEMORY) $(SOAK_TEST) -p 2 -skip '$(ONLY_IN_SOAK)' $(SAMPLING)
	TEST_SOAK=1 $(IN_MEMORY) $(SOAK_TEST) -run AnArchiveHas $(DEPLOYMENT)

soak-browsers: deps test-program
	scripts/test-deps soak
	TEST_SOAK=1 $(SOAK_TEST) ./test/browser

soak-windows: deps test-program
	GOOS=windows GOARCH=amd64 $(RELEASE) -o bin/test/mir.exe ./cmd/mir
	$(BOTH_TIERS) CGO_ENABLED=0 $(NO_SETTINGS) $(GO) test $(SOAK_FLAGS) -exec "'$(CURDIR)/scripts/with-wine'" \
		./test/windows -exe "$(CURDIR)/bin/test/mir.exe"

soak-mutants: deps test-program
	$(IN_MEMORY) $(SOAK_TEST) -v -run EachMutantIsCaught ./conformance/mutants -all
	TEST_SOCKETS=real $(SOAK_TEST) -v -run EachMutantIsCaught ./conformance/mutants $(call sized,,-all)

soak-race: deps test-program
	$(BOTH_TIERS) TEST_SAMPLE=$(call sized,20,1) TEST_SOAK=$(FULL) $(WITH_RACE) $(ISOLATED) $(GO) test $(SOAK_FLAGS) -race -p 2 \
		$(filter-out ./conformance/mutants $(DEPLOYMENT),$(PACKAGES))
