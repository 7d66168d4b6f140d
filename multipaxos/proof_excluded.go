//go:build proof

package multipaxos

// The branches that the assumptions exclude. The proof says nothing about the
// code behind them.

// The cluster has no leases.
//
//proof:unreachable (*Node).grantLease !(n.config.lease == 0)
//proof:unreachable (*Node).askForLease !(n.config.lease == 0)
//proof:unreachable recoverNode c.lease > 0
func _() {}

// Storage rejects only corrupt records.
//
//proof:unreachable (*Storage).Add !(case Install:)
//proof:unreachable (*Storage).addVotes len(r.Entries) == 0
//proof:unreachable (*Storage).addVotes r.First <= s.chosen
//proof:unreachable (*Storage).addVotes r.First - 1 > s.log.last() + mostGap
//proof:unreachable (*Storage).addVotes r.Ballot == (paxos.Ballot{})
//proof:unreachable (*Storage).addVotes r.Ballot.Compare(s.promised) > 0
func _() {}

// No node joins.
//
//proof:unreachable (*Node).Step n.life != 0
//proof:unreachable (*Storage).Add case Joined:
//proof:unreachable (*Storage).Records s.life != 0
func _() {}

// Only the methods that inspect a node ask for the ballot of the base.
//
//proof:unreachable (*log).ballot i == l.base
func _() {}

// The members never change, and no voter loses its storage.
//
//proof:unreachable (*Node).Check case Change:
//proof:unreachable (*Node).becomeLeader next != nil
//proof:unreachable (*Node).becomeLeader n.changing()
//proof:unreachable (*Node).abdicate id != 0
//proof:unreachable (*Node).mayLead n.changing()
//proof:unreachable (*Node).enlist f != nil
//proof:unreachable (*Node).proposeRoster !(l.change.id == 0)
//proof:unreachable (*Node).proposeRoster n.readmits()
//proof:unreachable (*Node).answerChange n.changed != 0
//proof:unreachable (*Node).request !(case TransferLeadership:)
//proof:unreachable (*Node).handleAccepted n.lead.stop != 0
//proof:unreachable (*Node).advance n.chosen == l.stop
//proof:unreachable (*Node).advance changing
//proof:unreachable (*Roster).next err == nil
//proof:unreachable (*Roster).after !(next == nil)
//proof:unreachable (*Roster).or !(data == "")
//proof:unreachable fits !(data == "")
//proof:unreachable withLearners !(len(more) == 0)
func _() {}
