//go:build proof

package raft

// The branches that the assumptions exclude. The proof says nothing about the
// code behind them.

// No node is a witness.
//
//proof:unreachable (*Config).mistakes len(c.Witnesses) > 0
//proof:unreachable (*Config).mistakes len(c.Witnesses) >= max(len(c.Voters), 1)
//proof:unreachable (*Node).Check n.isWitness(n.id)
//proof:unreachable (*Node).commit n.isWitness(n.id)
//proof:unreachable (*SnapshotMeta).check s.Bare
//proof:unreachable (*Node).sendAppend n.isWitness(f.ID)
//proof:unreachable (*Node).receive case BareSnapshot:
//proof:unreachable (*Node).sendChunk n.isWitness(f.ID)
//proof:unreachable (*Node).firstReliance !(len(n.members.witnesses) == 0)
//proof:unreachable (*Node).nextReliance !(len(n.members.witnesses) == 0)
//proof:unreachable (*Node).sendable n.isWitness(f.ID)
func _() {}

// The cluster has no leases.
//
//proof:unreachable (*Node).becomeLeader n.barrier == notKnown
//proof:unreachable (*Node).heartbeatTimeout n.barrier > 0
//proof:unreachable (*Node).raiseBarrier n.config.leaseWait > 0
//proof:unreachable (*Node).stampLease n.config.lease > 0
//proof:unreachable (*Node).readByLease !(n.config.lease == 0)
//proof:unreachable recoverNode c.leaseWait > 0
func _() {}

// Nodes make only valid snapshots and records. Storage rejects the corrupt ones.
//
//proof:unreachable (*SnapshotMeta).check s.MembersIndex > s.Index
//proof:unreachable (*SnapshotMeta).check s.Members != ""
//proof:unreachable (*Storage).Add !(case Standing:)
func _() {}
