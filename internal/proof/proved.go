package proof

import "strings"

// Proved lists the packages whose proofs are complete. CI proves them, tenet verify
// reports them, and the manual lists their assumptions.
var Proved = []string{
	"paxos", "twopc", "raft", "multipaxos", "rsm", "lock", "counter/internal/named", "paxos/register",
	"twopc/coordinator/internal/decision", "machine/internal/queueproof", "kv",
}

// WithoutNodes lists those of Proved whose proofs declare no Kind.
var WithoutNodes = []string{
	"rsm", "lock", "counter/internal/named", "twopc/coordinator/internal/decision", "machine/internal/queueproof", "kv",
}

// BugsOf returns the directory with the injected bugs of a proved package.
func BugsOf(core string) string {
	top, _, _ := strings.Cut(core, "/")
	if top == "rsm" { // it is no protocol, so it has no package of tests
		return "rsm/testdata/bugs"
	}
	return top + "/" + top + "test/testdata/bugs"
}
