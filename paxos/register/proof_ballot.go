//go:build proof

package register

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The proposer's side of the proof. A node owns the rules' proposals in its ballots.

// isOwn reports whether the node has begun a ballot in its present epoch.
func (n *provedNode) isOwn(b paxos.Ballot) bool {
	return b.Proposer == n.ID && !isOpening(b) && epochOf(b) == n.epoch() && !isBelow(n.memory().promised, b)
}

// precedes reports whether a vote is for a lower proposal in the epoch of b.
func precedes(v paxos.Vote, b paxos.Ballot) bool {
	return isProposed(v) && isBelow(v.Ballot, b) && epochOf(v.Ballot) == epochOf(b)
}

// havePromised reports whether some nodes have promised b, with no vote above highest.
func (n *provedNode) havePromised(answers quorum.Set, b, highest paxos.Ballot) bool {
	return proof.Holds(`\A a \in Nodes : Counts($1, $2, a) => Reports(a, $3, Number($4), Number($5))`,
		system(n.Machine.nodes.Encoded()), answers, epochOf(b), b, inRules(highest))
}

func (n *provedNode) fitsPhase() {
	m := n.Machine
	proof.Assert("only a node of the epoch serves a client", m.phase == idle || m.phase <= entering && n.keeps())
	heard := paxos.Ballot{Round: m.heard}
	proof.Assert("a round that was heard of is in the epoch",
		m.heard == 0 || m.phase != idle && epochOf(heard) == n.epoch() && isUsable(heard))
	switch m.phase {
	case preparing:
		n.hasNotProposed()
		proof.Assert("each counted node has promised, and has no higher vote", n.havePromised(m.answers, m.ballot, m.found.Ballot))
	case holding:
		n.hasNotProposed()
		proof.Assert("a quorum has promised the ballot that a client holds",
			proof.Holds(`Prepared($1, Number($2), Number($3)) /\ promised[$4] >= Number($2)`, n.epoch(), m.ballot, inRules(m.found.Ballot), n.ID))
	case accepting:
		proof.Assert("the node has its proposal", n.isOwn(m.ballot) && m.found.Ballot == m.ballot && isProposed(m.found))
		proof.Assert("each counted node has voted",
			proof.Holds(`\A a \in Nodes : Counts($1, $2, a) => <<a, $3, Number($4)>> \in voted`, system(m.nodes.Encoded()), m.answers, n.epoch(), m.ballot))
	case entering:
		proof.Assert("a node enters its own epoch, with no other ballot", epochOf(m.ballot) == n.epoch() && m.next.ballot == paxos.Ballot{})
	case idle:
	}
}

func (n *provedNode) hasNotProposed() {
	m := n.Machine
	proof.Assert("the ballot is the node's own, and above the vote that was found", n.isOwn(m.ballot) && precedes(m.found, m.ballot))
	proof.Assert("the ballot has no proposal yet", isUnused(m.ballot))
}

// fitsNext is the invariant of a ballot that was begun ahead of its client.
func (n *provedNode) fitsNext() {
	m := n.Machine
	next := m.next
	if next.ballot == (paxos.Ballot{}) {
		return
	}
	proof.Assert("the next ballot is the node's own, and above the current one",
		n.keeps() && n.isOwn(next.ballot) && (m.phase == idle || m.phase == accepting && isBelow(m.ballot, next.ballot)))
	proof.Assert("the next ballot has no proposal yet", isUnused(next.ballot))
	proof.Assert("the next ballot is above the vote that was found", next.found == paxos.Vote{} || precedes(next.found, next.ballot))
	// The node's own promise comes without its vote, which is added when the ballot is used.
	highest := higher(next.found, n.memory().vote)
	proof.Assert("each node that is counted for the next ballot has promised it", n.havePromised(next.answers, next.ballot, highest.Ballot))
}

// proposes applies the rule of a step that has asked for votes.
func (n *provedNode) proposes(in machine.Input) {
	m, was := n.Machine, n.was
	hasProposed := m.phase == accepting && (was.phase != accepting || was.ballot != m.ballot)
	if !proof.Split(hasProposed) {
		return
	}
	parent := was.found
	if m.ballot != was.ballot || was.phase == idle {
		parent = higher(was.next.found, contentOf(was.acceptor).vote)
	} else if r, ok := in.(machine.Receive); ok {
		parent = higher(parent, r.Message.(paxos.Promise).Vote)
	}
	ballotsHaveOneOwner(m.ballot)
	proof.Rule(`Propose($1, Number($2), $3, $4, Number($5), $6, $7)`,
		n.epoch(), m.ballot, state(m.found.Value), sequel(m.found), inRules(parent.Ballot), state(parent.Value), sequel(parent))
	n.derives(parent.Value, m.found.Value)
}

//proof:lemma
func ballotsHaveOneOwner(b paxos.Ballot) {
	proof.Assert("a ballot is its proposer's", proof.Holds(`Number($1) % Span = $2`, b, b.Proposer))
}

//proof:lemma
func ownBallotsAreUnused(id machine.NodeID, b paxos.Ballot) {
	_ = meaning
	proof.Use("OwnersHavePromised")
	if b.Proposer == id && proof.Holds(`0 < Number($2) /\ promised[$1] < Number($2)`, id, b) {
		proof.Assert("a ballot has no proposal before its proposer's promise is durable", isUnused(b))
	}
}

// learns applies the rules of a step that has counted a quorum of votes.
func (n *provedNode) learns(v paxos.Vote) {
	epoch := epochOf(v.Ballot)
	proof.Rule(`Learn($1, Number($2), $3, $4)`, epoch, v.Ballot, state(v.Value), sequel(v))
	isMove := cellOf(v.Value).Epoch > epoch
	if proof.Split(isMove) {
		proof.Rule(`Open($1, Number($2), $3, $4, $5)`, epoch, v.Ballot, state(v.Value), sequel(v), epoch+1)
	}
}
