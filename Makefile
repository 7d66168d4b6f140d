# Shortcuts. docs/internals/testing.md describes the checks.

.PHONY: help build test test-extended test-full changed verify verify-deep deep sweep search tlc race lint fuzz differential differential-transactions mutants bench vuln ci release clean
.DEFAULT_GOAL := help

DEEP = go run ./internal/selftest/deep

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  make %-26s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: ## compile the published modules
	go build work

test: ## run the quick tests
	go test ./...

test-extended: ## also the long runs, and the tests of the test equipment and the repository
	go test -tags extended ./...

test-full: ## run all of those with all cases, and the slow tests too
	TENET_FULL=1 go test -tags extended -count=1 ./...

changed: ## test the changed packages and their dependents
	.ci/run changed

verify: ## run all checks for each protocol, with small bounds
	go run ./cmd/tenet verify

verify-deep: ## the same with large bounds: hours, and 10 GB of temporary files
	go run ./cmd/tenet verify --deep

deep: ## run every recorded check, with its long runs shortened: hours
	$(DEEP)

sweep: ## run the checks that are due for 20 minutes, and record their results
	.ci/run sweep

search: ## share an hour among the random searches, and record their effort
	.ci/run search

tlc: ## compare the Go engine with TLC on every model: needs Java
	$(DEEP) -only '^(tlc|engine)/'

race: ## run the tests of concurrent code under the race detector
	.ci/run race

lint: ## gofmt, go vet, staticcheck, golangci-lint and actionlint, in pinned versions
	.ci/run lint

fuzz: ## run each fuzz target for a few seconds
	$(DEEP) -only '^fuzz/'

differential: ## compare every engine with brute force and Porcupine: 200,000 histories a model, 20 minutes
	$(DEEP) -full -only '^long/histories$$'

differential-transactions: ## compare the transaction checkers and their proofs with brute force: an hour
	$(DEEP) -full -only '^long/(transactions|causal-histories)$$'

mutants: ## inject bugs and show which checks find each: make mutants OF=twopc
	go run ./cmd/tenet mutants $(or $(OF),twopc)

bench: ## run the benchmarks of history checking, Raft and the failure detector, 10 minutes
	cd bench && go test -run '^$$' -bench . -benchtime 1x -timeout 30m .
	bench/raft/run.sh
	bench/detector/run.sh

vuln: ## look for known vulnerabilities (needs the network)
	.ci/run vuln

ci: ## all that must pass before a change is merged
	.ci/run

release: ## build tenet and tenet-kv for Linux, macOS and Windows into bin/release
	.ci/release

clean: ## remove the installed tools, the built release and Go's cached test results
	rm -rf .tools bin/release
	go clean -testcache
