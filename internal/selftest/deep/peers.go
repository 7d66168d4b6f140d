package main

import (
	"fmt"
	"slices"
	"strings"
)

// benchmarks lints and tests each benchmark that compares Tenet with its peers,
// and runs etcd's clients against the server.
func (c *catalog) benchmarks() (all []check) {
	for _, name := range c.benches {
		dir := "bench/" + name
		one := check{name: "peers/" + dir, command: ".ci/run module bench ./" + name + "/...", expect: packagePassed, inputs: append(c.testsBelow(dir), lintInputs...)}
		if slices.Contains(c.modules, dir) {
			one.command = ".ci/run module " + dir
		}
		switch dir {
		case "bench/balance":
			one.needs = []string{"haproxy"}
		case "bench/kv": // the tests build these programs
			one.inputs = append(one.inputs, code("kv/server/cmd/tenet-kv"))
		case "bench/ledger":
			one.inputs = append(one.inputs, code("examples/ledger/cmd/ledger"))
		case "bench/fence", "bench/sqltx":
			one.needs = []string{needsPostgres, needsMariaDB}
		}
		all = append(all, one)
	}
	server := []input{tests("bench/kv"), code("kv/server/cmd/tenet-kv"), files("bench/scratch.sh")}
	// The top package, and the directories that have no tests.
	top := check{name: "peers/bench", command: ".ci/run module bench .", expect: packagePassed}
	top.inputs = append([]input{tests("bench"), code("cmd/tenet")}, lintInputs...)
	for _, name := range c.untestedBenches() {
		top.command += " ./" + name + "/..."
		top.inputs = append(top.inputs, c.testsBelow("bench/"+name)...)
	}
	return append(all,
		top,
		check{name: "peers/tidy", command: ".ci/tidy bench", expect: "tidy: bench", inputs: append(c.testsBelow("bench"), files(".ci/tidy"), pin)},
		check{name: "peers/store-with-peers", command: "go test -C bench/store -count=1 -tags peers .", expect: packagePassed, inputs: []input{tests("bench/store")}},
		check{name: "peers/etcdctl", command: "bench/kv/etcdctl.sh", expect: "has all 40 keys", inputs: server},
		check{name: "peers/etcd-procedures", command: "bench/kv/operate.sh", expect: "all procedures worked", needs: []string{"openssl", "curl"}, inputs: server},
		check{name: "peers/etcd-runbooks", command: "bench/kv/runbooks.sh", expect: "all runbooks worked", needs: []string{"openssl", "curl"}, inputs: server},
		check{name: "peers/patroni", command: "bench/kv/patroni.sh", expect: "has all 3 rows", needs: []string{"python3", needsPostgres}, inputs: server},
		check{name: "peers/jetcd", command: "bench/kv/jetcd.sh", expect: "jetcd has missed no event", needs: []string{needsJDK, needsMaven}, inputs: server},
		check{name: "peers/etcd-tests", command: "bench/kv/etcd-tests.sh", expect: `\| all \| [1-9]`, inputs: server},
		check{name: "peers/etcd-versions", command: "bench/kv/etcd-versions.sh", expect: "the round trip holds", needs: []string{"micromamba"}, inputs: server},
		check{name: "peers/k8s-storage", command: "bench/kv/k8s-storage.sh", expect: `\| etcd3 \| [1-9].*\n\| cacher \| [1-9]`, inputs: server},
		check{name: "peers/k8s-restart", command: "bench/kv/k8s-restart.sh", expect: "ready again with 1000 secrets", needs: []string{"micromamba", "openssl", "curl", "jq"}, inputs: server},
		check{name: "peers/k8s-migration", command: "bench/kv/k8s-migration.sh", expect: "has moved there and back", needs: []string{"micromamba", "curl", "jq"}, inputs: server},
	)
}

// untestedBenches returns the subdirectories of bench that have Go code, but no tests.
func (c *catalog) untestedBenches() (names []string) {
	for _, dir := range c.packages {
		below, inBench := strings.CutPrefix(dir, "bench/")
		name, _, _ := strings.Cut(below, "/")
		if inBench && !slices.Contains(c.benches, name) {
			names = appendNew(names, name)
		}
	}
	return names
}

// etcdRaftFaults runs etcd's Raft under random faults.
func (c *catalog) etcdRaftFaults() check {
	return check{
		name: "peers/etcd-raft-faults", expect: passed, inputs: c.testsBelow("bench/raft"),
		command: fmt.Sprintf("go test -C bench/raft -count=1 -v -timeout 0 -run Faults . -args -runs %d", 1000/c.shorten(10)),
	}
}

func isBenchmark(dir string) bool { return dir == "bench" || strings.HasPrefix(dir, "bench/") }
