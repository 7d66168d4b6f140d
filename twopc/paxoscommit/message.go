package paxoscommit

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/twopc"
)

// The messages, besides twopc.Decision and twopc.Ack. A node that has two roles
// sends them to itself, too.
type (
	// Prepare asks a participant to vote. Voters are the participants and the
	// coordinator: each has an instance of Paxos.
	Prepare struct {
		Txn    twopc.Txn
		Voters twopc.NodeSet
	}
	// Vote proposes yes in ballot 0 of the sender's instance (phase 2a).
	// Nothing else is ever proposed in that ballot.
	Vote struct {
		Txn    twopc.Txn
		Voters twopc.NodeSet
	}
	// Claim asks an acceptor to promise a ballot, in all instances of a
	// transaction (phase 1a).
	Claim struct {
		Txn    twopc.Txn
		Ballot paxos.Ballot
	}
	// Proposal asks an acceptor to accept a value in each instance (phase 2a).
	Proposal struct {
		Txn    twopc.Txn
		Ballot paxos.Ballot
		Values
	}
	// Report is all that an acceptor knows of a transaction. It is a promise
	// (phase 1b), an acceptance (phase 2b) or a rejection, depending on the
	// ballot of the leader that reads it. It is also the acceptor's record.
	Report struct {
		Txn twopc.Txn
		// Promised is the highest ballot that the acceptor has seen, and
		// Accepted the ballot of Values. The zero Ballot is ballot 0.
		Promised, Accepted paxos.Ballot
		Values
	}
	// Gone answers a Claim or a Proposal about a transaction that is behind the
	// horizon of its coordinator.
	Gone struct{ Txn twopc.Txn }
	// Inquiry asks a coordinator for its Horizon.
	Inquiry struct{}
	// Horizon says which transactions of a coordinator nobody needs any more:
	// those before Next, except Open. It is also a record of acceptors.
	Horizon struct {
		Next twopc.Txn
		Open []twopc.Txn // in ascending order
	}
)

// Values has a value for each instance of a transaction: yes for the voters in
// Yes. The others have no value yet in ballot 0, and the value no in all other
// ballots.
type Values struct {
	// Voters is empty if they are not known. Then Yes is empty too.
	Voters, Yes twopc.NodeSet
}

// Outcome returns how the transaction ends if these values are chosen.
func (v Values) Outcome() twopc.Outcome {
	if len(v.Voters) > 0 && v.Yes.Equal(v.Voters) {
		return twopc.Committed
	}
	return twopc.Aborted
}

// Resolve is a request to any node: find out how a transaction has ended, and
// end it if it has not. The result is twopc.Ended. The coordinator need not be
// alive. A transaction whose votes are not all cast is aborted by this.
type Resolve struct{ Txn twopc.Txn }

func (v Values) String() string  { return fmt.Sprintf("yes of %v among %v", v.Yes, v.Voters) }
func (m Prepare) String() string { return fmt.Sprintf("prepare %v, voters %v", m.Txn, m.Voters) }
func (m Vote) String() string    { return fmt.Sprintf("vote for %v, voters %v", m.Txn, m.Voters) }
func (m Claim) String() string   { return fmt.Sprintf("claim %v in ballot %v", m.Txn, m.Ballot) }
func (m Gone) String() string    { return fmt.Sprintf("gone %v", m.Txn) }
func (Inquiry) String() string   { return "inquiry" }
func (m Horizon) String() string { return fmt.Sprintf("horizon %v except %v", m.Next, m.Open) }
func (o Resolve) String() string { return fmt.Sprintf("resolve %v", o.Txn) }
func (m Proposal) String() string {
	return fmt.Sprintf("proposal for %v in ballot %v, %v", m.Txn, m.Ballot, m.Values)
}
func (m Report) String() string {
	return fmt.Sprintf("report of %v, promised %v, accepted %v, %v", m.Txn, m.Promised, m.Accepted, m.Values)
}

// The first byte of each encoding. Those below firstTag belong to package twopc.
const (
	firstTag   = 32
	tagPrepare = firstTag + iota
	tagVote
	tagClaim
	tagProposal
	tagReport
	tagGone
	tagInquiry
	tagHorizon
	tagResolve
	tagEpoch
	tagRound
	tagVoters
	tagEnd
)

func (v Values) appendTo(b []byte) []byte { return v.Yes.AppendTo(v.Voters.AppendTo(b)) }

// AppendTo appends the canonical encoding to b.
func (m Prepare) AppendTo(b []byte) []byte {
	return m.Voters.AppendTo(m.Txn.AppendTo(append(b, tagPrepare)))
}

// AppendTo appends the canonical encoding to b.
func (m Vote) AppendTo(b []byte) []byte { return m.Voters.AppendTo(m.Txn.AppendTo(append(b, tagVote))) }

// AppendTo appends the canonical encoding to b.
func (m Claim) AppendTo(b []byte) []byte {
	return m.Ballot.AppendTo(m.Txn.AppendTo(append(b, tagClaim)))
}

// AppendTo appends the canonical encoding to b.
func (m Proposal) AppendTo(b []byte) []byte {
	return m.appendTo(m.Ballot.AppendTo(m.Txn.AppendTo(append(b, tagProposal))))
}

// AppendTo appends the canonical encoding to b.
func (m Report) AppendTo(b []byte) []byte {
	return m.appendTo(m.Accepted.AppendTo(m.Promised.AppendTo(m.Txn.AppendTo(append(b, tagReport)))))
}

// AppendTo appends the canonical encoding to b.
func (m Gone) AppendTo(b []byte) []byte { return m.Txn.AppendTo(append(b, tagGone)) }

// AppendTo appends the canonical encoding to b.
func (Inquiry) AppendTo(b []byte) []byte { return append(b, tagInquiry) }

// AppendTo appends the canonical encoding to b.
func (m Horizon) AppendTo(b []byte) []byte {
	return wire.AppendList(m.Next.AppendTo(append(b, tagHorizon)), m.Open)
}

// AppendTo appends the canonical encoding to b.
func (o Resolve) AppendTo(b []byte) []byte { return o.Txn.AppendTo(append(b, tagResolve)) }
