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
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/internal/protocols/models"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// check is one command of the deep tier.
type check struct {
	// name is the kind of the check, a slash, and its subject.
	name string
	// command is a line of bash for the root of the checkout. It gets its seed
	// as $TENET_SEED.
	command string
	// expect is a regular expression that the output must match, so that a
	// command that checks nothing fails.
	expect string
	// longer, if set, is an environment variable with its value, for a second run
	// if the first succeeds but ends before the expected output.
	longer string
	// needs are programs, the constants below, and environment variables as $NAME.
	needs []string
	// inputs are what the command runs or reads, without their dependencies.
	inputs []input
	// parameters is anything else that the result depends on.
	parameters string
	// interpret, if set, replaces the verdict by exit code and expect.
	interpret func(c *check, output []byte, err error) (outcome, string)
	// cutoff, if set, is the time after which the command is interrupted.
	cutoff time.Duration
	// once means that the result depends on nothing but the inputs. While it is
	// current, only -only runs the check again.
	once bool
}

// catalog makes the checks of a checkout.
type catalog struct {
	*tree
	// full selects the full length of the long runs.
	full bool
}

// checks returns all checks. Those that share compiled code are adjacent, so
// that a slice compiles little.
func (c *catalog) checks() ([]check, error) {
	all, err := models.Read(os.DirFS(filepath.Join(c.root, "spec")))
	if err != nil {
		return nil, err
	}
	injected, err := c.mutants()
	if err != nil {
		return nil, err
	}
	return slices.Concat(
		c.fullTests(), c.races(), largeModels(), largeRaft(), c.verifyRuns(), c.clusterRuns(), c.longTests(),
		c.tlcModels(all), engineModels(all), c.outsideTests(), c.codeProofs(), injected, c.fuzzTargets(), otherSystems(), installation(), c.benchmarks(),
	), nil
}

// shorten returns the divisor that makes a long run fit a slice: n, or 1 for
// the full length.
func (c *catalog) shorten(n int) int {
	if c.full {
		return 1
	}
	return n
}

// passed is what go test -v prints for a test that was not skipped.
const passed = `(?m)^--- PASS`

// fullTests runs what the quick tier skips or samples.
func (c *catalog) fullTests() (all []check) {
	for _, dir := range c.sampled {
		one := goTest("full/"+dir, "./"+dir)
		if dir == "internal/docs" || dir == "internal/limits" { // their deep tests read pages
			one.inputs = append(one.inputs, markdown)
		}
		all = append(all, one)
	}
	return all
}

// races runs under the race detector what the section race of .ci/run leaves
// out: the checkers, the deep tests of the other packages, and the nested
// modules.
func (c *catalog) races() (all []check) {
	for _, dir := range c.raced {
		if slices.Contains(c.sampled, dir) || slices.Contains(c.racedDeep, dir) {
			all = append(all, check{
				name: "race/" + dir, command: "TENET_FULL=1 go test -race -short -count=1 -timeout 0 -v ./" + dir,
				expect: passed, inputs: []input{tests(dir)},
			})
		}
	}
	for _, dir := range c.modules {
		one := check{
			name: "race/" + dir, command: "go test -C " + dir + " -race -short -count=1 -timeout 0 -v ./...",
			expect: passed, inputs: c.testsBelow(dir),
		}
		if dir == "examples/transfer" {
			one.command, one.needs = one.command+" -databases", []string{needsPostgres, needsMariaDB}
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
	return []input{code(testPackage(p)), files("cmd/tenet/verify.go"), files("cmd/tenet/explore.go")}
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
	return []input{files("spec")}
}

// held is the summary of tenet verify if no selected check was left out.
const held = "the selected checks hold"

// largeModels checks specification, code and refinement of the models that
// tenet verify leaves out by default.
func largeModels() (all []check) {
	for _, p := range allProtocols {
		quick, inputs := p.Checks(evidence.Options{}), protocolInputs(p)
		for _, name := range p.Checks(evidence.Options{Deep: true}) {
			if !slices.Contains(quick, name) {
				all = append(all, check{name: "model/" + name, command: verify(name, ""), expect: held, inputs: inputs})
			}
		}
		for _, m := range p.Models {
			command := "tenet explore " + p.Name + " --model " + m.Name
			if m.Huge {
				command += " --reduce"
			}
			if m.Huge || m.CodeOnly && !m.Quick && !m.Reduced { // tenet verify does not search these
				all = append(all, check{name: "model/" + p.Name + "/" + m.Name, command: command, expect: "HOLDS", inputs: inputs})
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
			name:    "large/raft/" + name,
			command: fmt.Sprintf("go test -count=1 -v ./raft/rafttest -run 'TestLarge$' -large '^%s$' -timeout 0", regexp.QuoteMeta(l.Config.Name)),
			expect:  "--- PASS: TestLarge/",
			inputs:  []input{tests("raft/rafttest")},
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
				all = append(all, check{name: run.kind + "/" + p.Name, command: verify(name, flags), expect: held, inputs: protocolInputs(p)})
			}
		}
	}
	return all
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
			command: fmt.Sprintf("TENET_FULL=1 go test -count=1 -v ./%s -run '%s' %s -timeout 0", t.dir, t.tests, flags),
		})
	}
	all = append(all, check{
		name: "long/reductions", expect: passed, inputs: []input{tests("mutants")},
		command: fmt.Sprintf("go test -count=1 -v ./mutants -run ReductionsFind -reductions %d -timeout 0", c.shorten(20)),
	})
	all = append(all, check{
		name: "long/kv-pebble", expect: passed, inputs: []input{tests("kv/server/internal/pebblestore")},
		command: fmt.Sprintf("TENET_FULL=1 go test -C kv/server -count=1 -v -timeout 0 ./internal/pebblestore -runs %d -seed $TENET_SEED", 400/c.shorten(20)),
	})
	for _, sizes := range []string{"3,10,30", "3,100"} {
		all = append(all, check{
			name: "long/scaling-" + sizes[strings.LastIndex(sizes, ",")+1:], expect: passed, inputs: []input{tests("internal/harness/services/store")},
			command: "go test -count=1 -v -timeout 0 ./internal/harness/services/store -run TestScaling -nodes " + sizes,
		})
	}
	return append(all,
		goTest("long/wal-spec", "./host/wal -run AllBehaviors -large"),
		goTest("long/multipaxos-leases", "./multipaxos -run WithLeases -leases"))
}

// goTest returns a check that runs go test. Its inputs are the packages among
// the arguments.
func goTest(name, args string, needs ...string) check {
	one := check{name: name, command: "TENET_FULL=1 go test -count=1 -v -timeout 0 " + args, expect: passed, needs: needs}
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
		goTest("tlc/exit-codes", "./cmd/tenet -run 'AreTLCs|TestSpecCheckDistributed' -tlc", needsTLC),
		goTest("tlc/driver", "./tla/tlc ./tla/modules ./tla/graph -run 'TestCheck|TLC'", needsTLC),
		goTest("tlc/temporal", "./tla -run TestTemporalProperties -temporal.tlc", needsTLC),
		goTest("tlc/generated", fmt.Sprintf("./tla/difftest -run ByTLC -tlc -tlc-every %d -tlc-seed $TENET_SEED", c.shorten(20)), needsTLC),
		goTest("tlc/graph-raft", "./raft/rafttest -run TestCodeRefinesSpec -models '^MCRestriction$' -dumped .", needsTLC),
		goTest("tlc/graph-twopc", "./twopc/twopctest -run TestCodeRefinesSpec -models '^MCOneParticipant$' -dumped .", needsTLC),
		goTest("tlc/mutants", "./spec -run TestMutantsAreCaught -deep", needsTLC),
		goTest("proof/paxos", "./spec/paxos/proof", "z3"),
		goTest("proof/solver", "./tla/smt ./tla/smt/internal/opinion", "z3", "cvc5"),
		goTest("proof/cvc5", "./spec -run TestSecondOpinion/cvc5 -deep", "cvc5"),
		goTest("proof/weakened", "./spec -run TestGuardsAreNeeded -deep"),
		goTest("browser/pictures", "./explore/picture -run TestBrowser -browser", "chromium"),
		c.publicHistories(),
		goTest("corpus/syntax", "./tla/syntax ./tla/semantic ./tla/config", "$TENET_TLA_EXAMPLES", "$TENET_SANY_CORPUS"),
		goTest("corpus/examples", "./tla -run TestExamples", "$TENET_TLA_EXAMPLES"),
		publicProofs("corpus/proofs", "TestCorpusProved", "$TENET_TLA_EXAMPLES"),
		publicProofs("corpus/inference", "TestCorpusInferred"),
	}
}

// publicProofs runs a test that gives endive's benchmarks to tenet spec prove.
func publicProofs(name, test string, needs ...string) check {
	one := goTest(name, "./internal/lemmas -run "+test+" -corpus", append(needs, "$TENET_ENDIVE", "z3")...)
	one.inputs = append(one.inputs, files("cmd/tenet/spec_prove.go"), files("cmd/tenet/spec_infer.go"))
	return one
}

const verifierDir = "internal/verifier"

// codeProofs checks the verifier and the proofs of the Go code, which the section
// code of .ci/run runs.
func (c *catalog) codeProofs() []check {
	const test = "go test -C " + verifierDir + " . -count=1 -v -timeout 0 "
	all := []check{{
		name: "proof/verifier", expect: passed, needs: []string{"z3"}, inputs: []input{tests(verifierDir)},
		command: fmt.Sprintf(test+"-run AgreeWithCompiledCode -programs %d -steps %d", 2000/c.shorten(20), 100/c.shorten(20)),
	}}
	for _, core := range proof.Proved {
		all = append(all, check{
			name: "proof/bugs/" + core, command: test + "-run TestInjectedBugs -bugs " + core, expect: passed, needs: []string{"z3"},
			inputs: []input{tests(verifierDir), tests(core), files(core + "/" + core + "test/testdata/bugs"), files("spec/" + core)},
		})
	}
	return all
}

// publicHistories runs the tests that read the public histories.
func (c *catalog) publicHistories() check {
	var dirs []string
	for _, name := range c.names {
		if strings.HasSuffix(name, "_test.go") && bytes.Contains(c.content[name], []byte(modulePath+`/internal/histories"`)) {
			dirs = appendNew(dirs, "./"+path.Dir(name))
		}
	}
	one := goTest("corpus/histories", strings.Join(dirs, " ")+" -run 'TestIndex|Recorded|AWDIT' -skip RecordedCommands", "$TENET_HISTORIES")
	// Each package ends with its time, and not with "[no tests to run]".
	one.expect = fmt.Sprintf(`(?ms)(^ok +\t\S+\t[\d.]+s$.*){%d}`, len(dirs))
	return one
}

// shortFuzzInputs has the length of a short check, in inputs, for the targets
// whose seeds alone can take all of its seconds.
var shortFuzzInputs = map[string]int{"FuzzSteps": 1000, "FuzzNodes": 100}

// fuzzTargets runs each fuzz target. Go's fuzzer takes no seed: it saves a
// failing input under testdata, and the output says how to rerun it.
func (c *catalog) fuzzTargets() (all []check) {
	for _, t := range c.targets {
		one := check{name: "fuzz/" + path.Join(t.dir, t.name), expect: "now fuzzing with", inputs: []input{tests(t.dir)}, interpret: fuzzVerdict}
		seconds := 120 / c.shorten(30)
		if strings.HasSuffix(t.name, "AgainstTLC") { // each input takes seconds
			one.needs, seconds = []string{needsTLC}, 10*seconds
		}
		length := fmt.Sprint(seconds, "s")
		one.longer = fmt.Sprintf("FUZZTIME=%ds", 10*seconds) // on a slow machine, the seeds can take all the time
		if inputs, counted := shortFuzzInputs[t.name]; counted && !c.full {
			length = fmt.Sprint(inputs, "x")
		}
		tags := ""
		if path.Dir(t.dir) == "fuzz" && t.name == "FuzzSteps" {
			tags = " -tags core"
		}
		// The corpus that Go keeps of earlier runs could take all the time.
		one.command = fmt.Sprintf(`go test -C %s -run '^$' -fuzz '^%s$' -fuzztime "${FUZZTIME:-%s}" -timeout 0 -test.fuzzcachedir "$(mktemp -d -p "${SCRATCH:-/tmp}")"`, t.dir+tags, t.name, length)
		all = append(all, one)
	}
	return all
}

// otherSystems compiles what the section cross of .ci/run type-checks.
func otherSystems() (all []check) {
	for _, target := range []string{"windows/amd64", "darwin/arm64", "linux/386"} {
		all = append(all, check{name: "cross/" + target, command: ".ci/cross -compile " + target, expect: `[1-9]\d* packages compile`, inputs: []input{everything}})
	}
	return all
}

// installation compiles what the section install of .ci/run resolves.
func installation() []check {
	return []check{{name: "install/modules", command: ".ci/install", expect: "installed from", inputs: []input{everything}}}
}

// benchmarks lints and tests each benchmark that compares Tenet with its peers,
// and runs etcd's clients against the server.
func (c *catalog) benchmarks() (all []check) {
	const ok = `(?m)^ok `
	lint := []input{files(".ci/run"), files(".golangci.yml")}
	for _, name := range c.benches {
		dir := "bench/" + name
		one := check{name: "peers/" + dir, command: ".ci/run module bench ./" + name + "/...", expect: ok, inputs: append(c.testsBelow(dir), lint...)}
		if slices.Contains(c.modules, dir) {
			one.command = ".ci/run module " + dir
		}
		switch dir {
		case "bench/balance":
			one.needs = []string{"haproxy"}
		case "bench/fence", "bench/sqltx":
			one.needs = []string{needsPostgres, needsMariaDB}
		}
		all = append(all, one)
	}
	server := []input{tests("bench/kv"), code("kv/server/cmd/tenet-kv"), files("bench/scratch.sh")}
	top := append(c.testsBelow("bench/internal"), tests("bench"), tests("bench/stateright"), code("cmd/tenet"))
	return append(all,
		// The top package, and the directories that have no tests.
		check{name: "peers/bench", command: ".ci/run module bench . ./internal/... ./stateright", expect: ok, inputs: append(top, lint...)},
		check{name: "peers/tidy", command: ".ci/tidy bench", expect: "tidy: bench", inputs: append(c.testsBelow("bench"), files(".ci/tidy"))},
		check{name: "peers/store-with-peers", command: "go test -C bench/store -count=1 -tags peers .", expect: ok, inputs: []input{tests("bench/store")}},
		check{name: "peers/etcdctl", command: "bench/kv/etcdctl.sh", expect: "has all 40 keys", inputs: server},
		check{name: "peers/etcd-procedures", command: "bench/kv/operate.sh", expect: "all procedures worked", needs: []string{"openssl", "curl"}, inputs: server},
		check{name: "peers/etcd-runbooks", command: "bench/kv/runbooks.sh", expect: "all runbooks worked", needs: []string{"openssl", "curl"}, inputs: server},
		check{name: "peers/patroni", command: "bench/kv/patroni.sh", expect: "has all 3 rows", needs: []string{"python3", needsPostgres}, inputs: server},
		check{name: "peers/etcd-tests", command: "bench/kv/etcd-tests.sh", expect: `\| all \| [1-9]`, inputs: server},
		check{name: "peers/etcd-versions", command: "bench/kv/etcd-versions.sh", expect: "the round trip holds", needs: []string{"micromamba"}, inputs: server},
		check{name: "peers/k8s-storage", command: "bench/kv/k8s-storage.sh", expect: `\| etcd3 \| [1-9].*\n\| cacher \| [1-9]`, inputs: server},
		check{name: "peers/k8s-restart", command: "bench/kv/k8s-restart.sh", expect: "ready again with 1000 secrets", needs: []string{"micromamba", "openssl", "curl", "jq"}, inputs: server},
		check{name: "peers/k8s-migration", command: "bench/kv/k8s-migration.sh", expect: "has moved there and back", needs: []string{"micromamba", "curl", "jq"}, inputs: server},
		check{
			name: "peers/etcd-raft-faults", expect: passed, inputs: c.testsBelow("bench/raft"),
			command: fmt.Sprintf("go test -C bench/raft -count=1 -v -timeout 0 -run Faults . -args -runs %d", 1000/c.shorten(10)),
		})
}

func isBenchmark(dir string) bool { return dir == "bench" || strings.HasPrefix(dir, "bench/") }
