package proof

// Proved lists the packages whose proofs are complete. CI proves them, tenet verify
// reports them, and the manual lists their assumptions.
var Proved = []string{"paxos", "twopc", "raft"}
