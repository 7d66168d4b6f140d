package main

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
)

// gate returns the checks that .ci/run runs whenever they are due. Their names
// begin with "gate/" and a section of that script.
//
// The sections are:
//
//	cross      a type check for Windows, macOS and 32-bit Linux
//	extended   the extended tests of a package
//	manual     the tenet commands in the pages
//	nested     the tests of a nested module
//	race       a package of .ci/race-packages under the race detector
//	verify     tenet verify, for one protocol or for whole nodes
//	databases  transactions on real databases (examples/transfer)
//	servers    real servers under faults, and their logs (examples/faults); pages in Chromium
//	deploy     the Kubernetes manifests
//	upgrade    rolling upgrades from the releases, and a move to names
//	install    go get of every module, and a dry run of go install, from outside
//	prove      the proofs of the rules
//	code       the proofs of the Go code
func (c *catalog) gate() []check {
	cross := check{name: "gate/cross", command: ".ci/cross", expect: `[1-9]\d* packages type-check`}
	cross.inputs = append(c.publishedCode(), files(".ci/cross"))
	manual := goTest("gate/manual", "./internal/selftest/docs")
	manual.inputs = append(manual.inputs, everything, markdown)

	return slices.Concat(
		[]check{cross},
		c.extendedTests(),
		[]check{manual},
		scheduled(inTurn, c.nestedTests()...),
		scheduled(inTurn, c.quickRaces()...),
		scheduled(inTurn, quickVerifyRuns()...),
		scheduled(inTurn, c.realServers()...),
		scheduled(inTurn, c.upgrades()...),
		scheduled(inTurn, c.quickInstallation()),
		scheduled(inTurn, c.checksOfProofs()...),
		proofs(),
	)
}

// extendedTests runs the tests that have the build tag extended, and not those
// beside them, which go test ./... has run.
func (c *catalog) extendedTests() []check {
	const goTest = "go test -tags extended -count=1 -timeout 0 "
	whole := &batch{read: passedPackages, command: func(members []check) string {
		return goTest + joined(members, "./")
	}}
	byName := &batch{read: passedPackages, command: func(members []check) string {
		var names []string
		for i := range members {
			extended, _ := c.testsIn(members[i].member)
			names = append(names, extended...)
		}
		return goTest + joined(members, "./") + " -run '^(" + strings.Join(names, "|") + ")$'"
	}}

	var wholePackages, mixedPackages []check
	for _, dir := range c.packages {
		inputs := []input{tests(dir)}
		if slices.Contains(pageReaders, dir) {
			inputs = append(inputs, markdown)
		}
		switch extended, quick := c.testsIn(dir); {
		case extended == nil:
		case quick == nil:
			wholePackages = append(wholePackages, whole.check("gate/extended/"+dir, dir, inputs...))
		default:
			mixedPackages = append(mixedPackages, byName.check("gate/extended/"+dir, dir, inputs...))
		}
	}
	return append(wholePackages, mixedPackages...)
}

// nestedTests runs the tests of each published module other than the root module.
func (c *catalog) nestedTests() (all []check) {
	for _, dir := range c.modules {
		if isPublished(dir) {
			command := "go test -C " + dir + " -tags extended -count=1 -timeout 0 ./..."
			all = append(all, check{name: "gate/nested/" + dir, command: command, expect: packagePassed, inputs: c.below(dir)})
		}
	}
	return all
}

// quickRaces runs the tests of the runtime under the race detector.
func (c *catalog) quickRaces() (all []check) {
	b := &batch{read: passedPackages, inconclusive: onlyTheDetectorCrashed}
	b.command = func(members []check) string {
		return "go test -tags extended -race -short -count=1 -timeout 0 " + joined(members, "./")
	}
	for _, dir := range c.raced {
		extended, quick := c.testsIn(dir)
		if slices.Contains(c.racedDeep, dir) || extended == nil && quick == nil {
			continue
		}
		inputs := []input{tests(dir), code(dir)}
		if dir != "." {
			// The parts of a package run concurrently only in the tests of the whole.
			inputs = append(inputs, c.codeBelow(dir+"/internal")...)
		}
		all = append(all, b.check("gate/race/"+dir, dir, inputs...))
	}
	return all
}

var (
	failedUnderRace = regexp.MustCompile(`--- FAIL|DATA RACE`)
	crashedDetector = regexp.MustCompile(`(?m)^ThreadSanitizer: CHECK failed`)
	failedPackage   = regexp.MustCompile(`(?m)^FAIL\t`)
	// All timers of a synctest bubble share one context of the detector, although two
	// threads can run them at once. That also ends in a signal, on the system stack.
	crashedInTimer = regexp.MustCompile(`(?m)\[running, synctest bubble \d+\]:\nruntime\.systemstack_switch.*\n.*\nruntime\.\(\*timer\)\.maybeRunChan`)
)

// onlyTheDetectorCrashed reports whether each package that failed was ended by a
// fault of the race detector itself, before any test had failed. See
// https://github.com/golang/go/issues/78156.
func onlyTheDetectorCrashed(output []byte) bool {
	crashes := len(crashedDetector.FindAll(output, -1)) + len(crashedInTimer.FindAll(output, -1))
	failures := len(failedPackage.FindAll(output, -1))
	return crashes > 0 && crashes == failures && !failedUnderRace.Match(output)
}

// quickVerifyRuns divides tenet verify into its protocols and the whole nodes.
func quickVerifyRuns() (all []check) {
	command := []input{source("cmd/tenet/verify.go"), code("explore/evidence")}
	for _, p := range allProtocols {
		inputs := slices.Concat(command, specsOf(testPackage(p)), []input{code(testPackage(p)), code(p.Folder())})
		for _, dir := range p.Packages {
			inputs = append(inputs, code(dir))
		}
		all = append(all, check{name: "gate/verify/" + p.Name, command: "tenet verify " + p.Name, expect: verified, inputs: inputs})
	}
	// On its own, cluster would also run the whole service contract, which the
	// searches cluster/ do. So it gets the company of the quickest protocol.
	cluster := check{name: "gate/verify/cluster", command: "tenet verify scale cluster", expect: verified}
	cluster.inputs = slices.Concat(command, []input{source("cmd/tenet/verify_cluster.go"), code("internal/harness/systems")})
	return append(all, cluster)
}

// realServers runs the tests that start other programs than Tenet's. Their own
// inputs are the tests, and the packages that deal with those programs.
func (c *catalog) realServers() []check {
	server := func(name string, inputs []input, needs ...string) check {
		inputs = append(slices.Clone(inputs), files(".ci/servers"))
		return check{name: "gate/" + name, command: ".ci/servers " + path.Base(name), expect: packagePassed, inputs: inputs, needs: needs}
	}
	sql := slices.Concat(c.below("examples/transfer"), c.codeBelow("twopc/sqltx"), c.codeBelow("twopc/coordinator"), c.codeBelow("internal/sqlserver"))
	faults := slices.Concat(c.below("examples/faults"), c.codeBelow("faulttest"), c.codeBelow("kv/server"), c.codeBelow("compat/raft"))
	kubernetes := append(c.below("internal/selftest/kubetest"), files("deploy"), code("examples/counter"), code("kv/server/cmd/tenet-kv"))
	// A test runs the commands of that page.
	kubernetes = append(kubernetes, files("docs/operate/kubernetes.md"), code("cmd/tenet"))
	// The pages are embedded, and so are no part of the code.
	page := []input{files("linearizability/page"), tests("linearizability/page"), files("internal/check/pageshell")}
	demo := []input{files("cmd/tenet/internal/demo"), tests("cmd/tenet/internal/demo")}
	logs := slices.Concat(c.below("examples/faults/internal/logs"), c.codeBelow("linearizability"), []input{code("cmd/tenet")})
	return []check{
		server("databases/postgresql", sql, needsLinux, needsPostgres, needsMariaDB, "pgbouncer"),
		server("databases/mysql", sql, needsLinux, needsPostgres, needsMariaDB, "pgbouncer", "micromamba"),
		server("databases/stories", sql, needsLinux, needsPostgres, needsMariaDB, "micromamba"),
		server("servers/faulttest", c.below("faulttest"), needsLinux),
		server("servers/page", page, "chromium"),
		server("servers/demo", demo, "chromium"),
		server("servers/examples", faults, needsLinux, needsPostgres, "redis-server", "chromium", "micromamba"),
		server("servers/logs", logs, needsLinux, needsPostgres, "redis-server", "sqlite3", "micromamba"),
		server("deploy", kubernetes, needsLinux, "openssl", "micromamba"),
	}
}

// upgrades runs the rolling upgrades from the releases.
func (c *catalog) upgrades() []check {
	const dir = "internal/selftest/released"
	one := check{
		name: "gate/upgrade", expect: `--- PASS: TestRollingUpgrade/`, inputs: []input{tests(dir)},
		command: "go test -tags extended -count=1 -v -timeout 0 -parallel 5 ./" + dir + " -run TestRollingUpgrade -upgrade",
	}
	// These decide what a node stores, and what it sends to an older node.
	for _, format := range []string{"internal/wire", "host/wal", "host/transport", "replicated/internal/frame", "replicated/internal/message"} {
		one.inputs = append(one.inputs, code(format))
	}
	return []check{one}
}

// pin is the input of the checks that build the nested modules without the
// workspace. That file names the pinned version, which go.mod's hash leaves out.
var pin = files("go.work")

// quickInstallation resolves the published modules as a user would.
func (c *catalog) quickInstallation() check {
	one := check{name: "gate/install", command: ".ci/install -quick", expect: "resolved from", needs: []string{needsCommitted}}
	one.inputs = []input{files(".ci/install"), files("go.mod"), pin}
	for _, dir := range c.modules {
		if isPublished(dir) {
			// A nested module may come to use what its pin lacks.
			one.inputs = append(one.inputs, files(dir+"/go.mod"))
			one.inputs = append(one.inputs, c.codeBelow(dir)...)
		}
	}
	return one
}

// proofs returns the proofs of the rules and of the Go code.
func proofs() []check {
	all := []check{ruleProofs("gate/prove", "'TestCertificatesAreCurrent|TestSecondOpinion/z3'", "z3")}
	all[0].expect = `(?s)--- PASS: TestCertificatesAreCurrent .*--- PASS: TestSecondOpinion/z3 `
	all[0].isProof = true

	// A proof uses one core, so two run at a time.
	b := &batch{read: passedSubtests("TestProofs"), command: func(members []check) string {
		prove := testVerifier + "-run 'TestProofs$' -proofs -core"
		return fmt.Sprintf("echo %s | xargs -P 2 -n 1 %s", joined(members, ""), prove)
	}}
	for _, core := range proof.Proved {
		one := b.check("gate/code/proof/"+core, core, codeProofInputs(core)...)
		one.inputs = append(one.inputs, files(verifierDir+"/proofs_test.go"), files(verifierDir+"/cases_test.go"))
		one.inputs = append(one.inputs, files(verifierDir+"/testdata/assumptions/"+core+".txt"))
		one.needs = []string{"z3"}
		one.isProof = true
		all = append(all, one)
	}
	return all
}

// codeProofInputs returns what the proof of a package depends on.
func codeProofInputs(core string) []input {
	protocol, _, _ := strings.Cut(core, "/")
	inputs := []input{code(core)}
	if protocol != "machine" { // machine is no protocol, and has no spec
		inputs = append(inputs, files("spec/"+protocol), files("spec/abstract"))
	}
	return append(inputs, code(verifierDir))
}

// checksOfProofs lints and tests the verifier and the proofs, and evaluates the
// theorems in runs of the code.
func (c *catalog) checksOfProofs() []check {
	verifier := check{name: "gate/code/verifier", command: ".ci/run module " + verifierDir, expect: packagePassed, needs: []string{"z3", "cvc5"}}
	verifier.inputs = slices.Concat(c.below(verifierDir), lintInputs)
	lint := check{name: "gate/code/lint", command: ".ci/run lint-proofs", expect: "passed in", inputs: lintInputs}
	for _, name := range c.names {
		if bytes.HasPrefix(c.content[name], []byte("//go:build proof")) && !strings.Contains(name, "/testdata/") {
			lint.parameters += string(c.content[name]) // linters read comments too
		}
	}

	var theorems []check
	for _, core := range proof.Proved {
		// The verifier's tests load each proof, and apply its patches.
		verifier.inputs = append(verifier.inputs, code(core), files(core+"/testdata/proof"))
		if !strings.HasPrefix(core, "machine/") { // machine is no protocol, and has no injected bugs of its own
			verifier.inputs = append(verifier.inputs, files(proof.BugsOf(core)))
		}

		dir := core
		if strings.HasPrefix(core, "twopc/coordinator/") {
			dir = "twopc/coordinator" // its decisions need running nodes
		}
		theorems = append(theorems, check{
			name:    "gate/code/theorems/" + core,
			command: "go test -tags proof,extended -count=1 -v -timeout 0 -run 'TestTheoremsHoldInRuns|TestRunsRefute' ./" + dir,
			expect:  `(?m)^--- PASS: TestTheoremsHoldInRuns`,
			inputs:  []input{tests(dir), code(dir), code(core)},
		})
	}

	// The proof of kv assumes a contract of its storage, and one storage is in another module.
	const pebble = "kv/server/internal/pebblestore"
	theorems = append(theorems, check{
		name:    "gate/code/theorems/" + pebble,
		command: "go test -tags proof,extended -count=1 -v -timeout 0 -run TestTheoremsHoldInRuns ./" + pebble,
		expect:  `(?m)^--- PASS: TestTheoremsHoldInRuns`,
		inputs:  []input{tests(pebble), code(pebble), code("kv")},
	})
	return append(theorems, verifier, lint)
}

// lintInputs decide how a module is linted.
var lintInputs = []input{files(".ci/lint.sh"), files(".ci/tidy"), files(".golangci.yml"), files("staticcheck.conf")}

// isPublished reports whether a directory belongs to a published module.
func isPublished(dir string) bool {
	return !isBenchmark(dir) && !strings.HasPrefix(dir+"/", verifierDir+"/")
}

// publishedCode returns all packages of the published modules.
func (c *catalog) publishedCode() (all []input) {
	for _, dir := range c.packages {
		if isPublished(dir) {
			all = append(all, code(dir))
		}
	}
	return all
}
