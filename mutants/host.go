package mutants

import "github.com/tenet-go/tenet/mutants/matrix"

const hostBugs = "host/testdata/bugs"

// host returns the code that runs machines in production: the host, its log,
// its transport, and the replicated state machine.
func host() *matrix.Subject {
	return &matrix.Subject{Name: "host", Bugs: hostBugs, Rungs: hostRungs}
}

// hostRungs returns the checks that look for the bugs: the tests of the changed
// package, those of the public packages, and clusters under faults.
func hostRungs(string) []matrix.Rung {
	rung := func(name string, checks ...matrix.Check) matrix.Rung {
		return matrix.Rung{Name: name, Groups: []string{matrix.Scenario}, Checks: checks}
	}
	tests := func(pkg string) matrix.GoTest { return matrix.GoTest{Package: pkg, Tests: "^Test"} }
	log := tests("host/wal")
	log.Args = matrix.Drawing(100)
	return []matrix.Rung{
		rung("own tests", matrix.OwnTests{Bugs: hostBugs}),
		rung("disk", log, tests("host/blob"), tests("host/disk")),
		rung("transport", tests("host/transport")),
		rung("host", tests("host"), tests("replicated")),
		rung("scenarios", tests("replicated/replicatedtest")),
		rung("faults", matrix.GoTest{Package: "internal/harness/services/ledger", Tests: "^TestInProcess$", Args: []string{"-runs=6"}}),
	}
}
