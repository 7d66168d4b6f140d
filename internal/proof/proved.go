package proof

// Proved lists the packages whose proofs are complete. CI proves them, tenet verify
// reports them, and the manual lists their assumptions.
var Proved = []string{"paxos", "twopc", "raft", "rsm", "lock"}

// StateMachines lists those of Proved that declare a state machine, and no node.
var StateMachines = []string{"rsm", "lock"}

// BugsOf returns the directory with the injected bugs of a proved package.
func BugsOf(core string) string {
	if core == "rsm" { // it is no protocol, so it has no package of tests
		return "rsm/testdata/bugs"
	}
	return core + "/" + core + "test/testdata/bugs"
}
