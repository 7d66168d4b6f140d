package main

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/internal/protocols/models"
	"github.com/tenet-go/tenet/internal/sim/systems"
	"github.com/tenet-go/tenet/mutants"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// check is one command of the deep tier.
type check struct {
	// name is the kind of the check, a slash, and its subject.
	name string
	// command is a line of bash for the root of the checkout.
	command string
	// expect is a regular expression that the output must match, so that a
	// command that checks nothing fails.
	expect string
	// needs are programs, the constants below, and environment variables as $NAME.
	needs []string
	// watches are the directories in which a change makes CI run the check. A
	// directory includes its testdata, or with /... everything below it.
	watches []string
}

const (
	// needsTLC stands for Java and the jar of TLC.
	needsTLC = "tlc"
	// These are Debian's packages, whose programs have other names.
	needsPostgres = "postgresql"
	needsMariaDB  = "mariadb-server"
)

// catalog makes the checks of a checkout.
type catalog struct {
	*tree
	seed uint64
	// full selects the full length of the long runs.
	full bool
}

// checks returns all checks. Those that share compiled code are adjacent, so
// that a slice compiles little.
func (c *catalog) checks() ([]check, error) {
	spec, err := fs.Sub(c.files, "spec")
	if err != nil {
		return nil, err
	}
	all, err := models.Read(spec)
	if err != nil {
		return nil, err
	}
	return slices.Concat(
		c.fullTests(), c.races(), largeModels(), largeRaft(), c.verifyRuns(), c.clusterRuns(), c.longTests(),
		tlcModels(all), c.outsideTests(), c.mutants(), c.fuzzTargets(), otherSystems(), c.benchmarks(),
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
		all = append(all, check{
			name: "full/" + dir, command: "TENET_FULL=1 go test -count=1 -v ./" + dir,
			expect: passed, watches: []string{dir},
		})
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
				expect: passed, watches: []string{dir},
			})
		}
	}
	for _, dir := range c.modules {
		if !isBenchmark(dir) {
			all = append(all, check{name: "race/" + dir, command: "go test -C " + dir + " -race -short -count=1 -v ./...", expect: passed})
		}
	}
	return all
}

func verify(name, flags string) string {
	return fmt.Sprintf("tenet verify --deep --only '^%s$'%s", name, flags)
}

// held is the summary of tenet verify if no selected check was left out.
const held = "the selected checks hold"

// largeModels checks specification, code and refinement of the models that
// tenet verify leaves out by default.
func largeModels() (all []check) {
	for _, p := range protocols.All() {
		quick := p.Checks(evidence.Options{})
		for _, name := range p.Checks(evidence.Options{Deep: true}) {
			if !slices.Contains(quick, name) {
				all = append(all, check{name: "model/" + name, command: verify(name, ""), expect: held})
			}
		}
		for _, m := range p.Models {
			command := "tenet explore " + p.Name + " --model " + m.Name
			if m.Huge {
				command += " --reduce"
			}
			if m.Huge || m.CodeOnly && !m.Quick && !m.Reduced { // tenet verify does not search these
				all = append(all, check{name: "model/" + p.Name + "/" + m.Name, command: command, expect: "HOLDS"})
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
		for _, p := range protocols.All() {
			if name := p.Name + "/" + run.kind; slices.Contains(p.Checks(evidence.Options{Deep: true}), name) {
				flags := fmt.Sprintf(" --seed %d --shorten %d", c.seed, c.shorten(run.divisor))
				all = append(all, check{name: run.kind + "/" + p.Name, command: verify(name, flags), expect: held})
			}
		}
	}
	return all
}

// clusterRuns simulate whole nodes with each service.
func (c *catalog) clusterRuns() (all []check) {
	for _, s := range systems.All() {
		name, flags := "cluster/"+s.Name, fmt.Sprintf(" --seed %d --shorten %d", c.seed, c.shorten(20))
		all = append(all, check{name: name, command: verify(name, flags), expect: held})
	}
	return all
}

// longTests are tests whose length is a flag.
func (c *catalog) longTests() (all []check) {
	for _, t := range []struct {
		name, dir, tests string
		flags            string // with the length and the seed as arguments
		length, divisor  int
	}{
		{"histories", "linearizability", "Differential", "-histories %d -seed %d", 200_000, 40},
		{"transactions", "linearizability/transaction", "Differential", "-histories %d -seed %d", 20_000, 20},
		{"causal-histories", "linearizability/transaction/causal", "Differential", "-histories %d -seed %d", 100_000, 25},
		{"counter", "counter", "Once|Join|Negative", "-rapid.checks %d -rapid.seed %d", 100_000, 10},
		{"raft", "raft/rafttest", "TestWalk$", "-walk.events 8000 -walk.runs %d -walk.seed %d", 2_500, 50},
		{"multipaxos", "multipaxos", "TestSimulations", "-walk.runs %d -walk.seed %d", 400, 10},
		{"replicated", "replicated/replicatedtest", "TestFaults$|ChangesUnderFaults", "-runs %d -seed %d", 300, 25},
		{"lock", "lock/client", "TestFaults", "-runs %d -seed %d", 80, 5},
		{"kv", "kv/client", "TestHistoriesAreThoseOfEtcd", "-runs %d -seed %d", 80, 5},
		{"cluster", "kv/cluster", "UnderFaults", "-runs %d -seed %d", 200, 20},
		{"recovery", "recovery", "SideBySide|AChainOfFiveUnderFaults", "-trials %[1]d -cpu 1", 11, 3},
	} {
		flags := fmt.Sprintf(t.flags, t.length/c.shorten(t.divisor), c.seed)
		all = append(all, check{
			name: "long/" + t.name, expect: passed,
			command: fmt.Sprintf("TENET_FULL=1 go test -count=1 -v ./%s -run '%s' %s -timeout 0", t.dir, t.tests, flags),
		})
	}
	all = append(all, check{
		name: "long/reductions", expect: passed,
		command: fmt.Sprintf("TENET_SEED=%d go test -count=1 -v ./mutants -run ReductionsFind -reductions %d -timeout 0", c.seed, c.shorten(20)),
	})
	all = append(all, check{
		name: "long/kv-pebble", expect: passed, watches: []string{"kv", "kv/kvtest", "kv/server/internal/pebblestore"},
		command: fmt.Sprintf("TENET_FULL=1 go test -C kv/server -count=1 -v -timeout 0 ./internal/pebblestore -runs %d -seed %d", 400/c.shorten(20), c.seed),
	})
	for _, sizes := range []string{"3,10,30", "3,100"} {
		all = append(all, check{
			name: "long/scaling-" + sizes[strings.LastIndex(sizes, ",")+1:], expect: passed,
			command: "go test -count=1 -v -timeout 0 ./internal/sim/systems -run TestScaling -nodes " + sizes,
		})
	}
	all = append(all, check{name: "long/wal-spec", command: "TENET_FULL=1 go test -count=1 -v ./host/wal -run AllBehaviors -large", expect: passed})
	return append(all, check{name: "long/multipaxos-leases", command: "TENET_FULL=1 go test -count=1 -v ./multipaxos -run WithLeases -leases", expect: passed})
}

// tlcModels checks each model with TLC and the Go engine. They must agree with
// each other, and with the counts in the README.
func tlcModels(listed []models.Model) (all []check) {
	for _, m := range listed {
		command := "tenet spec check --quiet --temporal --engine both spec/" + m.Name + ".cfg"
		if m.Generated <= 60_000 { // Java's optimizing compiler would cost more time than it saves
			command = "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 " + command + " --workers 1"
		}
		all = append(all, check{
			name: "tlc/" + m.Name, command: command, needs: []string{needsTLC},
			expect:  fmt.Sprintf(`tlc: %s distinct states, %s generated`, grouped(m.Distinct), grouped(m.Generated)),
			watches: []string{"spec/" + path.Dir(m.Name), "spec/abstract"},
		})
	}
	return all
}

// grouped returns a pattern of n, with or without thousands separators.
func grouped(n int64) string { return strings.Join(strings.Split(fmt.Sprint(n), ""), ",?") }

// outsideTests are tests that need other software or data than Go.
func (c *catalog) outsideTests() (all []check) {
	tlc, engine := []string{needsTLC}, []string{"tla/..."}
	corpora := []string{"$TENET_TLA_EXAMPLES", "$TENET_SANY_CORPUS"}
	for _, t := range []struct {
		name, args     string
		needs, watches []string
	}{
		{"tlc/exit-codes", "./cmd/tenet -run 'AreTLCs|TestSpecCheckDistributed' -tlc", tlc, []string{"cmd/tenet"}},
		{"tlc/driver", "./tla/tlc ./tla/modules ./tla/graph -run 'TestCheck|TLC'", tlc, engine},
		{"tlc/temporal", "./tla -run TestTemporalProperties -temporal.tlc", tlc, engine},
		{"tlc/generated", fmt.Sprintf("./tla/difftest -run ByTLC -tlc -tlc-every %d -tlc-seed %d", c.shorten(20), c.seed), tlc, engine},
		{"tlc/graph-raft", "./raft/rafttest -run TestCodeRefinesSpec -models '^MCRestriction$' -dumped .", tlc, []string{"raft/...", "spec/raft"}},
		{"tlc/graph-twopc", "./twopc/twopctest -run TestCodeRefinesSpec -models '^MCOneParticipant$' -dumped .", tlc, []string{"twopc/...", "spec/twopc"}},
		{"tlc/mutants", "./spec -run TestMutantsAreCaught -deep", tlc, nil},
		{"proof/paxos", "./spec/paxos/proof", []string{"z3"}, []string{"spec/paxos/...", "tla/smt"}},
		{"proof/solver", "./tla/smt -run 'Test(Solver|Prove|CounterexampleIsSmallest)$'", []string{"z3", "cvc5"}, []string{"tla/smt"}},
		{"proof/cvc5", "./spec -run TestSecondOpinion -deep", []string{"cvc5"}, nil},
		{"proof/weakened", "./spec -run TestGuardsAreNeeded -deep", nil, nil},
		{"browser/pictures", "./explore/picture -run TestBrowser -browser", []string{"chromium"}, []string{"explore/picture", "internal/diagram", "internal/pageshell"}},
		{"corpus/syntax", "./tla/syntax ./tla/semantic ./tla/config", corpora, engine},
		{"corpus/examples", "./tla -run TestExamples", corpora[:1], engine},
	} {
		all = append(all, check{
			name: t.name, command: "TENET_FULL=1 go test -count=1 -v -timeout 0 " + t.args,
			expect: passed, needs: t.needs, watches: t.watches,
		})
	}
	return all
}

// mutants injects all bugs that are kept as patches, and a sample of the
// mutants of the syntax tree. The sample is chosen by name, so that a change
// to one function does not replace all of it.
func (c *catalog) mutants() (all []check) {
	for _, s := range mutants.Subjects() {
		all = append(all, check{name: "mutants/" + s.Name, command: "tenet mutants " + s.Name + " --group scenario,spec --first"})
		if len(s.Packages) == 0 {
			continue
		}
		command := "tenet mutants " + s.Name + " --group syntax --first"
		if !c.full {
			command += " --sample 15 --by-name"
		}
		all = append(all, check{name: "syntax/" + s.Name, command: command})
	}
	return all
}

// fuzzTargets runs each fuzz target. Go's fuzzer takes no seed: it saves a
// failing input under testdata, and the output says how to rerun it.
func (c *catalog) fuzzTargets() (all []check) {
	for _, t := range c.targets {
		one, seconds := check{name: "fuzz/" + path.Join(t.dir, t.name), expect: "now fuzzing with"}, 120/c.shorten(30)
		if strings.HasSuffix(t.name, "AgainstTLC") { // each input takes seconds
			one.needs, seconds = []string{needsTLC}, 10*seconds
		}
		// The corpus that Go keeps of earlier runs could take all the time.
		one.command = fmt.Sprintf(`go test -C %s -run '^$' -fuzz '^%s$' -fuzztime "${FUZZTIME:-%ds}" -timeout 0 -test.fuzzcachedir "$(mktemp -d -p "${SCRATCH:-/tmp}")"`, t.dir, t.name, seconds)
		all = append(all, one)
	}
	return all
}

// otherSystems compiles what the section cross of .ci/run type-checks.
func otherSystems() (all []check) {
	for _, target := range []string{"windows/amd64", "darwin/arm64", "linux/386"} {
		all = append(all, check{name: "cross/" + target, command: ".ci/cross -compile " + target, expect: `[1-9]\d* packages compile`})
	}
	return all
}

// benchmarks lints and tests each benchmark that compares Tenet with its peers,
// and runs etcd's clients against the server.
func (c *catalog) benchmarks() (all []check) {
	const ok = `(?m)^ok `
	for _, name := range c.benches {
		dir := "bench/" + name
		one := check{name: "peers/" + dir, command: ".ci/run module bench ./" + name + "/...", expect: ok, watches: []string{dir + "/..."}}
		if slices.Contains(c.modules, dir) {
			one.command = ".ci/run module " + dir
		} else { // the shared go.mod and harness
			one.watches = append(one.watches, "bench", "bench/internal/...")
		}
		switch dir {
		case "bench/balance":
			one.needs = []string{"haproxy"}
		case "bench/fence":
			one.needs, one.watches = []string{needsPostgres, needsMariaDB}, append(one.watches, "lock/fence")
		}
		all = append(all, one)
	}
	server := []string{"kv", "kv/client", "kv/server/..."}
	snapshots := []string{"kv/server/internal/etcdsnapshot"}
	return append(all,
		// The top package, and the directories that have no tests.
		check{name: "peers/bench", command: ".ci/run module bench . ./internal/... ./stateright", expect: ok, watches: []string{"bench", "bench/internal/...", "bench/stateright"}},
		check{name: "peers/tidy", command: ".ci/tidy bench", expect: "tidy: bench", watches: []string{"bench"}},
		check{name: "peers/store-with-peers", command: "go test -C bench/store -count=1 -tags peers .", expect: ok, watches: []string{"bench", "bench/store"}},
		check{name: "peers/etcdctl", command: "bench/kv/etcdctl.sh", expect: "has all 40 keys", watches: server},
		check{name: "peers/etcd-procedures", command: "bench/kv/operate.sh", expect: "all procedures worked", needs: []string{"openssl", "curl"}, watches: server},
		check{name: "peers/patroni", command: "bench/kv/patroni.sh", expect: "has all 3 rows", needs: []string{"python3", needsPostgres}, watches: server},
		check{name: "peers/etcd-tests", command: "bench/kv/etcd-tests.sh", expect: `\| all \| [1-9]`, watches: server},
		check{name: "peers/etcd-versions", command: "bench/kv/etcd-versions.sh", expect: "the round trip holds", needs: []string{"micromamba"}, watches: snapshots},
		check{name: "peers/k8s-storage", command: "bench/kv/k8s-storage.sh", expect: `\| etcd3 \| [1-9].*\n\| cacher \| [1-9]`, watches: server},
		check{name: "peers/k8s-migration", command: "bench/kv/k8s-migration.sh", expect: "has moved there and back", needs: []string{"micromamba", "curl", "jq"}, watches: server},
		check{
			name: "peers/etcd-raft-faults", expect: passed, watches: []string{"raft"},
			command: fmt.Sprintf("go test -C bench/raft -count=1 -v -timeout 0 -run Faults . -args -runs %d", 1000/c.shorten(10)),
		})
}

func isBenchmark(dir string) bool { return dir == "bench" || strings.HasPrefix(dir, "bench/") }
