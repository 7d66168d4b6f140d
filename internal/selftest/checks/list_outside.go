package main

import (
	"fmt"
	"slices"
	"strings"
)

// This file lists the checks against other people's programs and data.

// servers runs the tests that start other programs than Tenet's.
func servers() []check {
	// group returns the check of one group of .ci/servers.
	group := func(kind, name string, near []string, needs ...string) check {
		one := script(kind+"/"+name, ".ci/servers "+name, packagePassed).needing(needs...)
		return one.about(append(slices.Clone(near), ".ci/servers")...)
	}
	sql := []string{"examples/transfer/...", "twopc/sqltx/...", "twopc/coordinator/...", "internal/sqlserver/..."}
	faults := []string{"examples/faults/...", "faulttest/...", "kv/server/...", "compat/raft/..."}
	logs := []string{"examples/faults/internal/logs/...", "linearizability/...", "cmd/tenet"}
	page := []string{"linearizability/page/...", "internal/check/pageshell/..."}
	// A test runs the commands of the manual's page.
	kubernetes := []string{"internal/selftest/kubetest/...", "deploy/...", "docs/operate/kubernetes.md", "examples/counter", "kv/server/cmd/tenet-kv"}

	inRelease := allIn(releaseTier,
		group("servers", "demo", []string{"cmd/tenet/internal/demo/..."}, "chromium"),
		group("servers", "page", page, "chromium"),
		fullTest("servers/pictures", "./explore/picture -run TestBrowser -browser").needing("chromium").about("explore/picture/..."),
		group("servers", "faulttest", []string{"faulttest/..."}, linux),
		group("servers", "examples", faults, linux, postgreSQL, "redis-server", "chromium", "micromamba"),
		group("servers", "logs", logs, linux, postgreSQL, "redis-server", "sqlite3", "micromamba"),
		group("databases", "postgresql", sql, linux, postgreSQL, mariaDB, "pgbouncer"),
	)
	inSoak := allIn(soakTier,
		group("databases", "mysql", sql, linux, postgreSQL, mariaDB, "pgbouncer", "micromamba"),
		group("databases", "stories", sql, linux, postgreSQL, mariaDB, "micromamba"),
		script("deploy/kubernetes", ".ci/servers deploy", packagePassed).needing(linux, "openssl", "micromamba").about(kubernetes...),
	)
	return append(inRelease, inSoak...)
}

// corpora runs the checkers on public specs and histories.
func (l list) corpora() []check {
	var dirs []string
	for _, dir := range l.testedPackages() {
		if l.tests[dir].readHistories {
			dirs = append(dirs, "./"+dir)
		}
	}
	histories := fullTest("corpus/histories", "%s -run 'TestIndex|Recorded|AWDIT' -skip RecordedCommands", strings.Join(dirs, " "))
	// Each package ends with its time, and not with "[no tests to run]".
	histories.expect = fmt.Sprintf(`(?ms)(^ok +\t\S+\t[\d.]+s$.*){%d}`, len(dirs))

	const lemmas = "./cmd/tenet/internal/lemmas -corpus -run "
	return allIn(releaseTier,
		histories.needing(publicHistories),
		fullTest("corpus/examples", "./tla -run TestExamples").needing(tlaExamples),
		fullTest("corpus/syntax", "./tla/syntax ./tla/semantic ./tla/config").seeded(l.seed).needing(tlaExamples, sanyCorpus),
		fullTest("corpus/proofs", lemmas+"TestCorpusProved").needing(tlaExamples, endive, "z3"),
		fullTest("corpus/inference", lemmas+"TestCorpusInferred").needing(endive, "z3"),
	)
}

// benchmarks lints and tests the programs that compare Tenet with its peers.
func (l list) benchmarks() (all []check) {
	needs := map[string][]string{
		"balance": {"haproxy"},
		"fence":   {postgreSQL, mariaDB},
		"sqltx":   {postgreSQL, mariaDB},
	}

	// The top package takes the directories that have no tests.
	top := script("bench/top", ".ci/run module bench .", packagePassed).about("bench")
	for _, name := range l.benchmarkNames() {
		dir := "bench/" + name
		hasTests := slices.ContainsFunc(l.packages, func(p string) bool { return isUnder(p, dir) && l.tests[p] != nil })
		if !hasTests {
			top.command += " ./" + name + "/..."
			top.near = append(top.near, dir+"/...")
			continue
		}

		command := ".ci/run module bench ./" + name + "/..."
		if slices.Contains(l.modules, dir) {
			command = ".ci/run module " + dir
		}
		all = append(all, script(dir, command, packagePassed).needing(needs[name]...).about(dir+"/..."))
	}

	faults := fmt.Sprint("go test -C bench/raft -count=1 -v -timeout 0 -run Faults . -args -runs ", 1000/l.shorten(10))
	all = append(all,
		top,
		script("bench/tidy", ".ci/tidy bench", "tidy: bench").about("bench/go.mod", "go.work"),
		script("bench/store-with-peers", "go test -C bench/store -count=1 -tags peers .", packagePassed),
		script("bench/etcd-raft-faults", faults, testPassed).seeded(l.seed),
	)
	return allIn(soakTier, all...)
}

// benchmarkNames returns the subdirectories of bench that have Go code.
func (l list) benchmarkNames() (names []string) {
	for _, dir := range l.packages {
		if below, inBench := strings.CutPrefix(dir, "bench/"); inBench {
			name, _, _ := strings.Cut(below, "/")
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// etcdClients runs etcd's own tests, and programs that use etcd, against tenet-kv.
func etcdClients() []check {
	// Some of etcd's tests have short deadlines.
	own := script("etcd/tests", "bench/kv/etcd-tests.sh", `\| all \| [1-9]`).runningAlone().in(releaseTier)
	others := allIn(soakTier,
		script("etcd/etcdctl", "bench/kv/etcdctl.sh", "has all 40 keys"),
		script("etcd/procedures", "bench/kv/operate.sh", "all procedures worked").needing("openssl", "curl"),
		script("etcd/runbooks", "bench/kv/runbooks.sh", "all runbooks worked").needing("openssl", "curl"),
		script("etcd/patroni", "bench/kv/patroni.sh", "has all 3 rows").needing("python3", postgreSQL),
		script("etcd/jetcd", "bench/kv/jetcd.sh", "jetcd has missed no event").needing(jdk, "maven"),
		script("etcd/versions", "bench/kv/etcd-versions.sh", "the round trip holds").needing("micromamba"),
		script("etcd/k8s-storage", "bench/kv/k8s-storage.sh", `\| etcd3 \| [1-9].*\n\| cacher \| [1-9]`),
		script("etcd/k8s-restart", "bench/kv/k8s-restart.sh", "ready again with 1000 secrets").needing("micromamba", "openssl", "curl", "jq"),
		script("etcd/k8s-migration", "bench/kv/k8s-migration.sh", "has moved there and back").needing("micromamba", "curl", "jq"),
	)
	return append([]check{own}, others...)
}

// otherSystems compiles what platform/typecheck only type-checks, and runs the tests
// of the code that calls the operating system under emulators.
func otherSystems() (all []check) {
	for _, target := range []string{"windows/amd64", "darwin/arm64", "linux/386"} {
		all = append(all, script("platform/compile/"+target, ".ci/cross -compile "+target, `[1-9]\d* packages compile`))
	}
	all = append(all,
		script("platform/emulate/windows/amd64", ".ci/emulate windows/amd64", "the tests pass").needing(linux, "wine", "wine64", mingw),
		script("platform/emulate/linux/arm64", ".ci/emulate linux/arm64", "the tests pass").needing(linux, "qemu-user"),
	)
	return allIn(soakTier, all...)
}
