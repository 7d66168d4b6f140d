package mutants

import "github.com/tenet-go/tenet/mutants/matrix"

// host returns the code that runs machines in production: the host, its log,
// its transport, and the replicated state machine.
func host() *matrix.Subject {
	return &matrix.Subject{Name: "host", Bugs: "host/testdata/bugs", Rungs: hostRungs}
}

// hostRungs returns the checks that look for the bugs: the tests of each
// package, and clusters under faults.
func hostRungs(string) []matrix.Rung {
	rung := func(name string, checks ...matrix.Check) matrix.Rung {
		return matrix.Rung{Name: name, Groups: []string{matrix.Scenario}, Checks: checks}
	}
	tests := func(pkg string) matrix.GoTest { return matrix.GoTest{Package: pkg, Tests: "^Test"} }
	log := tests("host/wal")
	log.Args = matrix.Drawing(100)
	// The parts that have a bug come first, because their tests are quick.
	var hosts []matrix.Check
	for _, pkg := range []string{
		"host/internal/blobs", "host/internal/directoryid", "host/internal/founding", "host/internal/loop", "host/internal/timers",
		"replicated/internal/finder", "replicated/internal/membership", "replicated/internal/serve",
		"replicated/internal/session", "replicated/internal/snapshot", "replicated/internal/watchdog",
		"host", "replicated",
	} {
		hosts = append(hosts, tests(pkg))
	}
	return []matrix.Rung{
		rung("disk", log, tests("host/blob"), tests("host/disk")),
		rung("transport", tests("host/transport")),
		rung("host", hosts...),
		rung("scenarios", tests("replicated/replicatedtest")),
		rung("faults", matrix.GoTest{Package: "internal/harness/services/ledger", Tests: "^TestInProcess$", Args: []string{"-runs=6"}}),
	}
}
