package main

import (
	"fmt"
	"path"
	"strings"

	"github.com/tenet-go/tenet/internal/selftest/architecture"
)

// This file lists the checks that run Go tests, and need little else.

// readmeFuzzPackages are those that the README gives to go test -fuzz.
var readmeFuzzPackages = []string{"raft", "paxos", "twopc", "lock", "kv", "fuzz"}

// readmeCommands runs the README's commands that take longer than a test may. The
// check manual/commands runs the others.
func readmeCommands() []check {
	all := []check{
		script("readme/test", "go test -count=1 ./...", packagePassed),
		script("readme/verify", "tenet verify", `(?mi)^Result: (all checks that ran )?hold`).
			about("internal/protocols", "internal/harness/systems", "explore/evidence", "spec/..."),
	}
	for _, dir := range readmeFuzzPackages {
		command := "go test ./" + dir + " -run '^$' -fuzz . -fuzztime 30s " + emptyCorpus
		all = append(all, script("readme/fuzz/"+dir, command, fuzzerStarted))
	}
	for i := range all {
		all[i].alone = true // each uses all cores
	}
	return allIn(releaseTier, all...)
}

// moduleTests runs the quick tests of the modules that go test ./... leaves out.
// The benchmarks have checks of their own.
func (l list) moduleTests() (all []check) {
	for _, dir := range l.modules {
		if isUnder(dir, "bench") {
			continue
		}
		one := script("module/"+dir, "go test -C "+dir+" -vet=off -count=1 ./...", packagePassed)
		if dir == verifierDir {
			one.command += " -timeout 30m"
			one.needs = []string{"z3", "cvc5"}
		}
		all = append(all, one)
	}
	return allIn(releaseTier, all...)
}

// repositoryChecks are about the manual, and about what users install.
func repositoryChecks() []check {
	return []check{
		fullTest("manual/commands", "./internal/selftest/docs").
			about("docs/...", "README.md", "cmd/tenet", "internal/selftest/docs").in(releaseTier),
		fullTest("manual/last-release", "./internal/selftest/userdocs").
			about("cmd/tenet", "internal/selftest/userdocs").in(releaseTier),
		script("platform/typecheck", ".ci/cross", `[1-9]\d* packages type-check`).
			about("./...").in(releaseTier),
		script("install/pin", ".ci/tidy -release HEAD", "are the same at the pin").
			needing(committed).in(releaseTier),
		script("install/modules", ".ci/install", "installed from").
			needing(committed).in(releaseTier),
		// This is a part of install/modules that is short enough for the merge gate.
		script("install/resolve", ".ci/install -quick", "resolved from").
			needing(committed).about("go.mod", "go.work", ".ci/install", "kv/server/...").in(soakTier),
	}
}

// extendedTests runs the tests that have the build tag extended, and not those
// beside them, which readme/test and module/ run.
func (l list) extendedTests() (all []check) {
	for _, dir := range l.testedPackages() {
		names := l.tests[dir].extended
		if names == nil {
			continue
		}
		// The default timeout stays, so that the gate reports a hang as a failure.
		command := fmt.Sprintf("go test %s ./%s -run %s", goTestFlags, dir, exactly(names...))
		all = append(all, script("extended/"+dir, command, packagePassed).about(dir))
	}
	return allIn(releaseTier, all...)
}

// releasedDir has the tests of the releases' stored data, and of upgrades.
const releasedDir = "internal/selftest/released"

// upgrades runs the rolling upgrades from the last release.
func upgrades() []check {
	command := "go test " + goTestFlags + " -v -timeout 30m ./" + releasedDir + " -run TestRollingUpgrade -upgrade"
	one := script("upgrade/rolling", command, `--- PASS: TestRollingUpgrade/`)
	// These decide what a node stores, and what it sends to an older node.
	one = one.about(releasedDir, "internal/wire", "host/wal", "host/transport", "replicated/internal/frame", "replicated/internal/message")
	return allIn(releaseTier, one)
}

// races runs the tests of concurrent code under the race detector.
func (l list) races() (all []check) {
	const goTest = "go test " + goTestFlags + " -race -short"
	for _, dir := range l.racedServices {
		if l.tests[dir] == nil {
			continue
		}
		one := script("race/"+dir, goTest+" -timeout 30m ./"+dir, packagePassed).seeded(l.seed)
		all = append(all, one.about(dir).in(releaseIf(architecture.IsProduction(dir))))
	}

	for _, dir := range l.racedCheckers {
		if l.tests[dir] != nil {
			all = append(all, fullTest("race/"+dir, "-race -short ./%s", dir).seeded(l.seed).in(soakTier))
		}
	}

	for _, dir := range l.modules {
		if !inWorkspace(dir) {
			continue
		}
		one := script("race/"+dir, goTest+" -timeout 1h ./"+dir+"/...", packagePassed).seeded(l.seed)
		one.tier = releaseIf(architecture.IsProduction(dir))
		if dir == "examples/transfer" {
			one.command += " -databases"
			one.needs = []string{postgreSQL, mariaDB, "pgbouncer"}
		} else {
			one.near = []string{dir + "/..."}
		}
		all = append(all, one)
	}
	return all
}

// fullTests runs what the quick and the extended tests skip or sample.
func (l list) fullTests() (all []check) {
	for _, dir := range l.testedPackages() {
		if !l.tests[dir].sampled {
			continue
		}
		testsServices := architecture.IsProduction(dir) || isUnder(dir, "internal/harness")
		one := fullTest("full/"+dir, "./%s", dir).seeded(l.seed).in(releaseIf(testsServices))
		if dir == releasedDir { // the extended tests skip some of the stored data
			one = one.in(releaseTier).about(dir)
		}
		if dir == "kv/server/cmd/tenet-kv" { // without it, the test of real disks skips XFS
			one = one.needing("xfsprogs")
		}
		all = append(all, one)
	}
	return all
}

// longTests are tests whose length is a flag.
func (l list) longTests() (all []check) {
	for _, t := range []struct {
		name, dir, tests string
		flags            string // with the length and the seed as its arguments
		length, divisor  int
	}{
		{"histories", "linearizability", "Differential", "-histories %d -seed %d", 200_000, 40},
		{"transactions", "linearizability/transaction", "Differential", "-histories %d -seed %d", 20_000, 20},
		{"causal-histories", "linearizability/transaction/causal", "Differential", "-histories %d -seed %d", 100_000, 25},
		{"counter", "counter", "Once|Join|Negative", "-rapid.checks %d -rapid.seed %d", 100_000, 10},
		{"raft", "raft/rafttest", "TestWalk$", "-walk.events 8000 -walk.runs %d -walk.seed %d", 2_500, 50},
		{"multipaxos", "multipaxos", "TestSimulations", "-walk.runs %d -walk.seed %d", 400, 10},
		{"replicated", "internal/harness/services/ledger", "InProcess", "-scenario turmoil,operators -runs %d -first %d", 150, 25},
		{"lock", "internal/harness/services/lock", "InProcess", "-runs %d -first %d", 80, 5},
		{"kv", "internal/harness/services/kv", "InProcess", "-runs %d -first %d", 80, 5},
		{"cluster", "internal/harness/services/store", "InProcess", "-runs %d -first %d", 200, 40},
		{"kv-pebble", "kv/server/internal/pebblestore", ".", "-runs %d -seed %d", 400, 20},
	} {
		flags := fmt.Sprintf(t.flags, t.length/l.shorten(t.divisor), l.seed)
		all = append(all, fullTest("long/"+t.name, "./%s -run '%s' %s", t.dir, t.tests, flags))
	}

	// These would take too long with TENET_FULL=1.
	const goTest = "go test " + goTestFlags + " -v -timeout 0 "
	const scaling = goTest + "./internal/harness/services/store -run TestScaling -nodes "
	all = append(all,
		script("long/scaling-30", scaling+"3,10,30", testPassed),
		script("long/scaling-100", scaling+"3,100", testPassed),
		script("long/reductions", fmt.Sprint(goTest, "./mutants -run ReductionsFind -reductions ", l.shorten(20)), testPassed),
		fullTest("long/recovery", "./recovery -run SideBySide -trials %d -cpu 1", 11/l.shorten(3)),
		fullTest("long/multipaxos-leases", "./multipaxos -run WithLeases -leases"),
	)
	for i := range all {
		all[i] = all[i].seeded(l.seed)
	}
	return allIn(soakTier, all...)
}

// fuzzerStarted is what Go's fuzzer prints once it has run the seeds.
const fuzzerStarted = "now fuzzing with"

// emptyCorpus makes the fuzzer begin as it does for a new user. The corpus that Go
// keeps of earlier runs could take all of the time.
const emptyCorpus = `-args -test.fuzzcachedir "$(mktemp -d -p "${SCRATCH:-/tmp}")"`

// fuzzTargets runs each fuzz target. Go's fuzzer takes no seed: it saves a failing
// input under testdata, and its output says how to repeat that.
func (l list) fuzzTargets() (all []check) {
	for _, dir := range l.testedPackages() {
		for _, target := range l.tests[dir].fuzzTargets {
			// This target has a wrong protocol. A test runs it to see what it prints.
			if dir == "explore/fuzztest" && target == "FuzzWrongElection" {
				continue
			}

			one := check{name: "fuzz/" + path.Join(dir, target), expect: fuzzerStarted, alone: true}
			seconds := 120 / l.shorten(4)
			if strings.HasSuffix(target, "AgainstTLC") { // each input takes seconds
				one.needs = []string{tlcJar}
				seconds *= 10
			}
			one.command = fmt.Sprintf("go test %s ./%s -run '^$' -fuzz %s -fuzztime %ds %s", goTestFlags, dir, exactly(target), seconds, emptyCorpus)
			all = append(all, one)
		}
	}
	return allIn(soakTier, all...)
}
