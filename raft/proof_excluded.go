//go:build proof

package raft

// The branches that the assumptions exclude. The proof says nothing about the
// code behind them.

// No node is a witness.
//
//proof:unreachable (*Config).mistakes len(c.Witnesses) > 0
//proof:unreachable (*Config).mistakes len(c.Witnesses) >= max(len(c.Voters), 1)
//proof:unreachable union for _, m := range b {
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

// No node joins or is repaired.
//
//proof:unreachable (*Node).receive n.Repairing()
//proof:unreachable (*Node).receive case RepairRequest:
//proof:unreachable (*Node).call n.Repairing()
//proof:unreachable recoverNode c.Join != 0
//proof:unreachable (*Node).endRepair n.readmitted != 0
func _() {}

// The first members have a voter.
//
//proof:unreachable (quorum.Majority).Committed len(m) == 0
func _() {}

// Storage rejects only corrupt records, and only removal and repair write a
// Standing.
//
//proof:unreachable (*Storage).Add !(case Install:)
func _() {}

// The members never change, so no node is removed and no quorum is joint.
//
//proof:unreachable newMembers case CatchingUp:
//proof:unreachable newMembers case Joint:
//proof:unreachable (*Node).Check case ChangeMembers:
//proof:unreachable (*Node).advanceCommit n.commitIndex < n.members.index
//proof:unreachable (*Node).advanceCommit configured
//proof:unreachable (*members).at m.index > i
//proof:unreachable (*SnapshotMeta).check s.MembersIndex > s.Index
//proof:unreachable (*SnapshotMeta).check s.Members != ""
//proof:unreachable (*SnapshotMeta).check s.MembersIndex > 0
//proof:unreachable (*Node).flush n.leaving()
//proof:unreachable (*Node).flush retires
//proof:unreachable (*Node).enlist n.members.Phase == CatchingUp
//proof:unreachable (*Node).enlist known != nil
//proof:unreachable (*Node).advanceChange !(m.Phase == Final)
//proof:unreachable (*Node).mayLead m.Phase != Final
//proof:unreachable (*Node).mayLead m.index > n.commitIndex
//proof:unreachable (*Node).leaving n.members.index > 0
//proof:unreachable (*Node).loadMembers s.MembersIndex > 0
//proof:unreachable (*Node).snapshotAt m.index > 0
//proof:unreachable (*Node).receive n.isGone(from)
//proof:unreachable (*Node).receive case Dismissal:
//proof:unreachable (*Node).receiveVoteRequest n.isGone(from)
//proof:unreachable (*Node).request !(case TransferLeadership:)
//proof:unreachable (quorum.Joint).Committed for _, m := range j[1:] {
//proof:unreachable recoverNode n.standing.Removed
func _() {}
