package main

import (
	"bytes"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// catalog makes the checks of a checkout.
type catalog struct {
	*tree
	// known are the recorded results. They name the tests that catch the injected bugs.
	known results
	// full selects the full length of the long runs.
	full bool
}

// checks returns all checks. The members of a batch are neighbors.
//
// The first part of a name is the kind of the check:
//
//	gate        the sections of .ci/run that have recorded results
//	full        a package's tests with TENET_FULL=1
//	race        the same under the race detector
//	model       one large model
//	large       Raft's code in a system that has no TLA+ model
//	rules, schedules, simulation
//	            the random checks of tenet verify --deep
//	cluster     simulations of whole nodes, and the service contract
//	processes   real processes under faults
//	long        differential tests and simulated clusters
//	fuzz        one fuzz target
//	tlc, engine TLC, or the Go engine, on one model
//	proof       tests of the prover and the code verifier, and proofs that
//	            must fail without a guard, or with a bug
//	mutants     one injected bug that is kept as a patch
//	syntax      mutants of the syntax tree
//	corpus      the checkers on public specifications and histories
//	browser     the pictures of counterexamples, in Chromium
//	cross       compilation for other systems
//	emulated    some tests under Wine or qemu-aarch64
//	install     installation from outside
//	peers       the benchmarks, and etcd's clients and tests
func (c *catalog) checks() ([]check, error) {
	all, err := models.Read(os.DirFS(filepath.Join(c.root, "spec")))
	if err != nil {
		return nil, err
	}
	bugs, err := c.injectedBugs()
	if err != nil {
		return nil, err
	}
	searches := slices.Concat(
		c.fullTests(),
		c.races(),
		c.verifyRuns(),
		c.clusterRuns(),
		c.longTests(),
		c.randomOutsideTests(),
		[]check{c.verifierTest(), c.etcdRaftFaults()},
		c.fuzzTargets(),
		emulatedSystems(),
	)
	return slices.Concat(
		c.gate(),
		largeModels(),
		largeRaft(),
		[]check{goTest("long/wal-spec", "./host/wal -run AllBehaviors -large")},
		c.tlcModels(all),
		engineModels(all),
		c.outsideTests(),
		c.cvc5Replays(),
		bugs,
		c.syntaxMutants(),
		c.otherSystems(),
		c.installation(),
		c.benchmarks(),
		scheduled(search, searches...),
	), nil
}

// shorten returns the divisor that makes a long run short: n, or 1 for
// the full length.
func (c *catalog) shorten(n int) int {
	if c.full {
		return 1
	}
	return n
}

const (
	// passed is what go test -v prints for a test that was not skipped.
	passed = `(?m)^--- PASS`
	// packagePassed is what go test prints for a package whose tests have passed.
	packagePassed = `(?m)^ok `
	// fullGoTest runs all cases of the tests of all tiers.
	fullGoTest = "TENET_FULL=1 go test -tags extended -count=1 -v -timeout 0 "
)

// pageReaders are the packages whose tests read pages that they do not name.
var pageReaders = []string{"internal/selftest/docs", "internal/selftest/deep", "internal/protocols", "cmd/tenet/internal/limits", "mutants"}

// fullTests runs what the quick tier skips or samples.
func (c *catalog) fullTests() (all []check) {
	for _, dir := range c.sampled {
		one := goTest("full/"+dir, "./"+dir)
		if slices.Contains(pageReaders, dir) {
			one.inputs = append(one.inputs, markdown)
		}
		all = append(all, one)
	}
	return all
}

// races runs under the race detector what gate/race leaves out:
// the checkers, the deep tests of the other packages, and the nested
// modules.
func (c *catalog) races() (all []check) {
	for _, dir := range c.raced {
		if slices.Contains(c.sampled, dir) || slices.Contains(c.racedDeep, dir) {
			all = append(all, check{
				name: "race/" + dir, command: fullGoTest + "-race -short ./" + dir,
				expect: passed, inputs: []input{tests(dir)},
			})
		}
	}
	for _, dir := range c.modules {
		one := check{
			name: "race/" + dir, command: "go test -C " + dir + " -tags extended -race -short -count=1 -timeout 0 -v ./...",
			expect: passed, inputs: c.testsBelow(dir),
		}
		if dir == "examples/transfer" {
			one.command, one.needs = one.command+" -databases", []string{needsPostgres, needsMariaDB, "pgbouncer"}
		}
		if !isBenchmark(dir) && dir != verifierDir { // the verifier has one goroutine
			all = append(all, one)
		}
	}
	return all
}

func verify(name, flags string) string {
	return fmt.Sprintf("tenet verify --deep --only '^%s$'%s", name, flags)
}

// testPackage is where a protocol defines its checks.
func testPackage(p *evidence.Protocol) string { return path.Join(p.Folder(), p.Name+"test") }

// protocolInputs stand for the command tenet, which imports all protocols.
func protocolInputs(p *evidence.Protocol) []input {
	return []input{code(testPackage(p)), source("cmd/tenet/verify.go"), source("cmd/tenet/explore.go")}
}

var allProtocols = protocols.All()

// specsOf returns what a package uses if it imports package spec, which embeds
// all specs. A protocol's test package uses only its own.
func specsOf(dir string) []input {
	for _, p := range allProtocols {
		if testPackage(p) == dir {
			return []input{files("spec/spec.go"), files("spec/" + p.Specification.Folder), files("spec/" + p.Specification.Library)}
		}
	}
	return []input{code("spec")}
}

// held is the summary of tenet verify if no selected check was left out.
const held = "the selected checks hold"

// verified is its summary without -only.
const verified = `(?mi)^Result: (all checks that ran )?hold`

// largeModels checks specification, code and refinement of the models that
// tenet verify leaves out by default.
func largeModels() (all []check) {
	for _, p := range allProtocols {
		quick, inputs := p.Checks(evidence.Options{}), protocolInputs(p)
		for _, name := range p.Checks(evidence.Options{Deep: true}) {
			if !slices.Contains(quick, name) {
				all = append(all, check{
					name: "model/" + name, command: verify(name, ""), expect: held,
					inputs: inputs, coreOnly: true,
				})
			}
		}
		for _, m := range p.Models {
			command := "tenet explore " + p.Name + " --model " + m.Name
			if m.Huge {
				command += " --reduce"
			}
			if m.Huge || m.CodeOnly && !m.Quick && !m.Reduced { // tenet verify does not search these
				all = append(all, check{
					name: "model/" + p.Name + "/" + m.Name, command: command, expect: "HOLDS",
					inputs: inputs, coreOnly: true,
				})
			}
		}
	}
	return all
}

// largeRaft searches Raft's code in systems that the specification has no
// model of.
func largeRaft() (all []check) {
	for _, l := range rafttest.Large {
		name := strings.ReplaceAll(l.Config.Name, " ", "_")
		all = append(all, check{
			name:     "large/raft/" + name,
			command:  fmt.Sprintf("go test -tags extended -count=1 -v ./raft/rafttest -run 'TestLarge$' -large '^%s$' -timeout 0", regexp.QuoteMeta(l.Config.Name)),
			expect:   "--- PASS: TestLarge/",
			inputs:   []input{tests("raft/rafttest")},
			coreOnly: true,
		})
	}
	return all
}

// verifyRuns are the long random runs of tenet verify --deep.
func (c *catalog) verifyRuns() (all []check) {
	for _, run := range []struct {
		kind    string
		divisor int
	}{{"rules", 40}, {"schedules", 100}, {"simulation", 40}, {"processes", 120}} {
		for _, p := range allProtocols {
			if name := p.Name + "/" + run.kind; slices.Contains(p.Checks(evidence.Options{Deep: true}), name) {
				flags := fmt.Sprintf(" --seed $TENET_SEED --shorten %d", c.shorten(run.divisor))
				all = append(all, check{
					name: run.kind + "/" + p.Name, command: verify(name, flags), expect: held,
					inputs: protocolInputs(p), coreOnly: !startsNodes(name),
				})
			}
		}
	}
	return all
}

// startsNodes reports whether a check of tenet verify, such as "raft/rules", runs
// more than a protocol's core.
func startsNodes(name string) bool {
	// The simulation of bft runs its package group on simulated hosts too.
	return path.Base(name) == "processes" || name == "bft/simulation"
}

// services has the package that each simulated system is about. The simulator
// imports them all, so this only tells which system is closest to a change.
var services = map[string]string{
	"replicated": "replicated", "persistent": "replicated", "lock": "lock/client", "kv": "kv/client", "coordinator": "twopc/coordinator",
	"shard": "kv/shard/client", "kv-cluster": "kv/cluster", "placement": "kv/cluster",
	"counter": "counter/group", "counters": "counter/named/group", "detector": "detector/group", "gossip": "detector/gossip", "register": "paxos/group",
	"causal": "kv/causal/group", "eventual": "kv/eventual/group",
	"paxoscommit": "twopc/paxoscommit/group", "benor": "benor/group", "bft": "bft/group",
}

// clusterRuns simulate whole nodes with each service.
func (c *catalog) clusterRuns() (all []check) {
	for _, s := range systems.All() {
		name, flags := "cluster/"+s.Name, fmt.Sprintf(" --seed $TENET_SEED --shorten %d", c.shorten(20))
		inputs := []input{code("internal/harness/systems"), files("cmd/tenet/verify.go"), files("cmd/tenet/verify_cluster.go")}
		if service, known := services[s.Name]; known {
			inputs = append(inputs, code(service))
		}
		all = append(all, check{name: name, command: verify(name, flags), expect: held, inputs: inputs})
	}
	return all
}

// longTests are tests whose length is a flag.
func (c *catalog) longTests() (all []check) {
	for _, t := range []struct {
		name, dir, tests string
		flags            string // with the length as its argument
		length, divisor  int
	}{
		{"histories", "linearizability", "Differential", "-histories %d -seed $TENET_SEED", 200_000, 40},
		{"transactions", "linearizability/transaction", "Differential", "-histories %d -seed $TENET_SEED", 20_000, 20},
		{"causal-histories", "linearizability/transaction/causal", "Differential", "-histories %d -seed $TENET_SEED", 100_000, 25},
		{"counter", "counter", "Once|Join|Negative", "-rapid.checks %d -rapid.seed $TENET_SEED", 100_000, 10},
		{"raft", "raft/rafttest", "TestWalk$", "-walk.events 8000 -walk.runs %d -walk.seed $TENET_SEED", 2_500, 50},
		{"multipaxos", "multipaxos", "TestSimulations", "-walk.runs %d -walk.seed $TENET_SEED", 400, 10},
		{"replicated", "internal/harness/services/ledger", "InProcess", "-scenario turmoil,operators -runs %d -first $TENET_SEED", 150, 25},
		{"lock", "internal/harness/services/lock", "InProcess", "-runs %d -first $TENET_SEED", 80, 5},
		{"kv", "internal/harness/services/kv", "InProcess", "-runs %d -first $TENET_SEED", 80, 5},
		{"cluster", "internal/harness/services/store", "InProcess", "-runs %d -first $TENET_SEED", 200, 40},
		{"recovery", "recovery", "SideBySide", "-trials %d -cpu 1", 11, 3},
	} {
		flags := fmt.Sprintf(t.flags, t.length/c.shorten(t.divisor))
		all = append(all, check{
			name: "long/" + t.name, expect: passed, inputs: []input{tests(t.dir)},
			command: fmt.Sprintf(fullGoTest+"./%s -run '%s' %s", t.dir, t.tests, flags),
		})
	}
	all = append(all, check{
		name: "long/kv-pebble", expect: passed, inputs: []input{tests("kv/server/internal/pebblestore")},
		command: fmt.Sprintf("TENET_FULL=1 go test -C kv/server -tags extended -count=1 -v -timeout 0 ./internal/pebblestore -runs %d -seed $TENET_SEED", 400/c.shorten(20)),
	})
	for _, sizes := range []string{"3,10,30", "3,100"} {
		all = append(all, check{
			name: "long/scaling-" + sizes[strings.LastIndex(sizes, ",")+1:], expect: passed, inputs: []input{tests("internal/harness/services/store")},
			command: "go test -tags extended -count=1 -v -timeout 0 ./internal/harness/services/store -run TestScaling -nodes " + sizes,
		})
	}
	reductions := check{
		name: "long/reductions", expect: passed, inputs: []input{tests("mutants")},
		command: fmt.Sprintf("go test -tags extended -count=1 -v ./mutants -run ReductionsFind -reductions %d -timeout 0", c.shorten(20)),
	}
	return append(all, reductions, goTest("long/multipaxos-leases", "./multipaxos -run WithLeases -leases"))
}

// goTest returns a check that runs go test. Its inputs are the packages among
// the arguments.
func goTest(name, args string, needs ...string) check {
	one := check{name: name, command: fullGoTest + args, expect: passed, needs: needs}
	for arg := range strings.FieldsSeq(args) {
		if strings.HasPrefix(arg, "./") {
			one.inputs = append(one.inputs, tests(path.Clean(arg)))
		}
	}
	return one
}

// outsideTests are tests that need other software or data than Go.
func (c *catalog) outsideTests() []check {
	return []check{
		goTest("tlc/exit-codes", "./cmd/tenet -run 'AreTLCs|TestSpecCheckDistributed|TestBothEngines' -tlc", needsTLC),
		goTest("tlc/driver", "./tla/tlc ./tla/modules ./tla/graph -run 'TestCheck|TLC'", needsTLC),
		goTest("tlc/temporal", "./tla -run TestTemporalProperties -temporal.tlc", needsTLC),
		dumpedGraph("raft", "MCRestriction"),
		dumpedGraph("twopc", "MCOneParticipant"),
		defaultModels(),
		knownMistakes(),
		weakenedInvariants(),
		goTest("proof/paxos", "./spec/paxos/proof", "z3"),
		ruleProofs("proof/cvc5", "TestSecondOpinion/cvc5", "cvc5"),
		ruleProofs("proof/weakened", "TestGuardsAreNeeded"),
		goTest("browser/pictures", "./explore/picture -run TestBrowser -browser", "chromium"),
		c.publicHistories(),
		goTest("corpus/examples", "./tla -run TestExamples", "$TENET_TLA_EXAMPLES"),
		publicProofs("corpus/proofs", "TestCorpusProved", "$TENET_TLA_EXAMPLES"),
		publicProofs("corpus/inference", "TestCorpusInferred"),
	}
}

// randomOutsideTests are those among such tests that also generate input.
func (c *catalog) randomOutsideTests() []check {
	generated := fmt.Sprintf("./tla/difftest -run ByTLC -tlc -tlc-every %d -tlc-seed $TENET_SEED", c.shorten(20))
	return []check{
		goTest("tlc/generated", generated, needsTLC),
		goTest("proof/solver", "./tla/smt ./tla/smt/internal/opinion", "z3", "cvc5"),
		goTest("corpus/syntax", "./tla/syntax ./tla/semantic ./tla/config", "$TENET_TLA_EXAMPLES", "$TENET_SANY_CORPUS"),
	}
}

// defaultModels runs TLC on each spec as a user does, without flags.
func defaultModels() check {
	one := goTest("tlc/defaults", "./spec -run TestTLCChecksTheDefaultModels -deep", needsTLC)
	// The other tests of the package depend on everything.
	one.inputs = []input{source("spec/default_test.go"), code("spec")}
	return one
}

// knownMistakes makes the edits that the READMEs of the specs suggest, under both engines.
func knownMistakes() check {
	one := goTest("tlc/mistakes", "./spec -run TestMistakesFail -deep", needsTLC)
	// The other tests of the package depend on everything.
	one.inputs = []input{source("spec/mistakes_test.go"), source("spec/mistakes_table_test.go"), code("spec")}
	return one
}

// dumpedGraph compares a core with the state graph that TLC finds for a model.
func dumpedGraph(core, model string) check {
	args := fmt.Sprintf("./%s/%[1]stest -run TestCodeRefinesSpec -models '^%s$' -dumped .", core, model)
	one := goTest("tlc/graph-"+core, args, needsTLC)
	one.coreOnly = true
	return one
}

// ruleProofInputs are those of the tests in spec/proof_test.go. The other tests of
// that package read the patches of every protocol, and so depend on everything.
var ruleProofInputs = []input{source("spec/proof_test.go")}

// ruleProofs runs a test of the proofs of the rules.
func ruleProofs(name, test string, needs ...string) check {
	one := goTest(name, "./spec -run "+test+" -deep", needs...)
	one.inputs = ruleProofInputs
	return one
}

// publicProofs runs a test that gives endive's benchmarks to tenet spec prove.
func publicProofs(name, test string, needs ...string) check {
	one := goTest(name, "./cmd/tenet/internal/lemmas -run "+test+" -corpus", append(needs, "$TENET_ENDIVE", "z3")...)
	one.inputs = append(one.inputs, source("cmd/tenet/spec_prove.go"), source("cmd/tenet/spec_prove_report.go"), source("cmd/tenet/spec_infer.go"))
	return one
}

const verifierDir = "internal/verifier"

const testVerifier = "go test -C " + verifierDir + " . -count=1 -v -timeout 0 "

// verifierTest compares the verifier with compiled code, on random programs.
func (c *catalog) verifierTest() check {
	flags := fmt.Sprintf("-programs %d -steps %d", 2000/c.shorten(20), 100/c.shorten(20))
	return check{
		name: "proof/verifier", command: testVerifier + "-run AgreeWithCompiledCode " + flags,
		expect: passed, needs: []string{"z3"},
		inputs: []input{tests(verifierDir)}, coreOnly: true,
	}
}

// publicHistories runs the tests that read the public histories.
func (c *catalog) publicHistories() check {
	var dirs []string
	for _, name := range c.names {
		if strings.HasSuffix(name, "_test.go") && bytes.Contains(c.content[name], []byte(modulePath+`/internal/selftest/histories"`)) {
			dirs = appendNew(dirs, "./"+path.Dir(name))
		}
	}
	one := goTest("corpus/histories", strings.Join(dirs, " ")+" -run 'TestIndex|Recorded|AWDIT' -skip RecordedCommands", "$TENET_HISTORIES")
	// Each package ends with its time, and not with "[no tests to run]".
	one.expect = fmt.Sprintf(`(?ms)(^ok +\t\S+\t[\d.]+s$.*){%d}`, len(dirs))
	return one
}

// otherSystems compiles what gate/cross type-checks.
func (c *catalog) otherSystems() (all []check) {
	inputs := append(c.publishedCode(), files(".ci/cross"))
	for _, target := range []string{"windows/amd64", "darwin/arm64", "linux/386"} {
		all = append(all, check{name: "cross/" + target, command: ".ci/cross -compile " + target, expect: `[1-9]\d* packages compile`, inputs: inputs})
	}
	return all
}

// emulatedSystems runs the tests of the code that calls the operating system, on
// other systems. Those tests race real threads and timers, so they are searches.
func emulatedSystems() (all []check) {
	inputs := []input{files(".ci/emulate")}
	for _, dir := range []string{".", "host/disk", "host/wal", "host/transport", "internal/loopback", "bft/group"} {
		inputs = append(inputs, tests(dir))
	}
	for _, system := range []struct {
		target string
		needs  []string
	}{
		{"windows/amd64", []string{needsLinux, "wine", "wine64", "binutils-mingw-w64-x86-64"}},
		{"linux/arm64", []string{needsLinux, "qemu-user"}},
	} {
		all = append(all, check{
			name: "emulated/" + system.target, command: ".ci/emulate " + system.target,
			expect: "the tests pass", needs: system.needs, inputs: inputs,
		})
	}
	return all
}

// installation compiles what gate/install resolves.
func (c *catalog) installation() []check {
	inputs := append(c.publishedCode(), files(".ci/install"), pin)
	return []check{{name: "install/modules", command: ".ci/install", expect: "installed from", inputs: inputs, needs: []string{needsCommitted}}}
}
