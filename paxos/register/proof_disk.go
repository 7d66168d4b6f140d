//go:build proof

package register

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// The acceptor's side of the proof. The rules' variables promised and voted describe
// the disk.

// storage is the content of a paxos.AcceptorStorage.
type storage struct {
	standing paxos.Standing
	promised paxos.Ballot
	vote     paxos.Vote
}

func contentOf(s paxos.AcceptorStorage) storage {
	standing, promised, vote := s.Fields()
	return storage{standing, promised, vote}
}

// fitsDisk ties the disk to the rules.
func (n *provedNode) fitsDisk() {
	disk := contentOf(*n.Storage)
	proof.Assert("the disk has the state after its last batch", n.Partial == 0 && disk == n.after(n.Synced))
	proof.Assert("the disk has a proposal, a referral, a chosen deletion or nothing", n.isSound(disk))
	if disk.standing != paxos.Voting {
		return
	}
	last := disk.vote.Ballot
	proof.Assert("the disk has the promise", proof.Holds(`promised[$1] = Number($2)`, n.ID, disk.promised))
	proof.Assert("the vote on the disk was cast", hasVoted(n.ID, last))
	proof.Assert("the disk has the last vote",
		proof.Holds(`\A <<a, e, b>> \in voted : a = $1 => e < $2 \/ (e = $2 /\ b <= Number($3))`, n.ID, epochOf(last), inRules(last)))
}

// isSound reports whether the node may have this storage after a batch.
func (n *provedNode) isSound(s storage) bool {
	switch s.standing {
	case paxos.Voting:
		return !isBelow(s.promised, s.vote.Ballot) && epochOf(s.promised) == epochOf(s.vote.Ballot) && n.mayStore(s.vote)
	case paxos.Informed:
		return s.promised == paxos.Ballot{} && s.vote.Ballot == paxos.Ballot{} && isLastState(s.vote.Value)
	}
	return s == storage{}
}

// mayStore reports whether a vote is for a proposal. A node that the register has left
// keeps a referral in its place.
func (n *provedNode) mayStore(v paxos.Vote) bool {
	hasLeft := isOpening(v.Ballot) && epochOf(v.Ballot) > 0 && !isMember(systemOfVote(v), n.ID)
	return isProposed(v) || hasLeft && namesItsEpoch(v)
}

// fitsFlight says that the batches in flight lead from the disk to the node's state.
func (n *provedNode) fitsFlight() {
	m, now := n.Machine, n.memory()
	issued, acknowledged := m.journal.Counts()
	proof.Assert("the journal counts the batches", issued == n.Issued && acknowledged == n.Acknowledged)
	proof.Assert("the node has the last record of each batch", machine.Seq(len(m.flight)) == n.Issued-n.Acknowledged)
	proof.Assert("the node has the state after its last batch", n.after(n.Issued) == now)
	proof.Assert("the node has a proposal, a referral, a chosen deletion or nothing", n.isSound(now))
	if now.standing == paxos.Voting {
		proof.Assert("the promise on the disk is not ahead", proof.Holds(`promised[$1] <= Number($2)`, n.ID, now.promised))
	}
	proof.Each(0, len(m.flight), func(i int) {
		then := n.after(n.Acknowledged + 1 + machine.Seq(i))
		switch r := m.flight[i].(type) {
		case paxos.PromiseRecord:
			proof.Assert("a batch has its promise", then.standing == paxos.Voting && then.promised == r.Ballot)
			proof.Assert("the node's own promise has no vote above the one that was found",
				m.phase != preparing || r.Ballot != m.ballot || !isBelow(m.found.Ballot, then.vote.Ballot))
		case paxos.VoteRecord:
			proof.Assert("a batch has its vote", then.standing == paxos.Voting && then.vote.Ballot == r.Vote.Ballot)
		}
	})
	n.eachBatch(func(then storage) {
		proof.Assert("no batch is ahead of a voting node",
			now.standing != paxos.Voting || !isBelow(now.promised, then.promised) && !isBelow(now.vote.Ballot, then.vote.Ballot))
	})
}

// eachBatch makes a claim about the storage after each batch that the node has not
// seen acknowledged.
func (n *provedNode) eachBatch(claim func(storage)) {
	proof.Every(func(seq machine.Seq) {
		if n.Acknowledged < seq && seq <= n.Issued {
			claim(n.after(seq))
		}
	})
}

// persisted lets a node count itself when a batch is acknowledged.
func (n *provedNode) persisted(seq machine.Seq) {
	if s := n.after(seq); s.standing == paxos.Voting {
		proof.Assert("a durable promise omits no vote", reports(n.ID, s.promised, s.vote.Ballot) && epochOf(s.promised) == epochOf(s.vote.Ballot))
		proof.Assert("a durable vote was cast", hasVoted(n.ID, s.vote.Ballot))
	}
}

// writes says that a record leads from the storage before its batch to that after it.
func (n *provedNode) writes(w proof.Write, _ none) {
	s := n.after(w.Seq - 1)
	var legal bool
	switch r := w.Record.(type) {
	case paxos.JoinRecord:
		legal = r.New == (s.standing == paxos.Silent)
		s = storage{}
		if r.New {
			proof.Assert("a node that joins has never promised", w.Seq-1 == n.Synced && proof.Holds(`promised[$1] = 0`, n.ID))
			s.standing = paxos.Voting
		}
	case paxos.PromiseRecord:
		legal = s.standing == paxos.Voting && isBelow(s.promised, r.Ballot) && epochOf(r.Ballot) == epochOf(s.promised)
		s.promised = r.Ballot
	case paxos.VoteRecord:
		proof.Assert("a record has a proposal or a referral", n.mayStore(r.Vote))
		legal = s.standing == paxos.Voting && !isBelow(r.Vote.Ballot, s.promised) && isBelow(s.vote.Ballot, r.Vote.Ballot)
		s.promised = r.Vote.Ballot
		s.vote = r.Vote
	case paxos.DecisionRecord:
		proof.Assert("a record has a chosen deletion", isLastState(r.Value))
		legal = s.standing == paxos.Voting
		s = storage{standing: paxos.Informed, vote: paxos.Vote{Value: r.Value}}
	}
	proof.Assert("a record may follow the earlier ones, and is alone in its batch", legal && w.Count == 1)
	proof.Assert("each batch leads to the next state", s == n.after(w.Seq))
}

// beforeSync compares the epoch of a vote with that of the one before.
func (n *provedNode) beforeSync(w proof.Write) {
	if r, ok := w.Record.(paxos.VoteRecord); ok {
		roundsAreOrdered(contentOf(*n.Storage).vote.Ballot, r.Vote.Ballot)
	}
}

// synced applies the rule of a record: a write takes effect when it is durable.
func (n *provedNode) synced(w proof.Write) {
	proof.Use("TypeOK", "VotesAreProposed")
	switch r := w.Record.(type) {
	case paxos.PromiseRecord:
		proof.Rule(`Promise($1, Number($2))`, n.ID, r.Ballot)
	case paxos.VoteRecord:
		b := r.Vote.Ballot
		if !proof.Split(isOpening(b)) {
			proof.Rule(`Vote($1, $2, Number($3))`, n.ID, epochOf(b), b)
		} else if proof.Holds(`promised[$1] < Number($2)`, n.ID, b) {
			proof.Rule(`Promise($1, Number($2))`, n.ID, b)
		}
	}
}

// A node writes no record of another type, and prepare asks for the next round only
// if the next ballot is not usable.
//
//proof:unreachable (*paxos.AcceptorStorage).Add !(case DecisionRecord:)
//proof:unreachable (*Node).NextRound n.next.usable(n)
func _() {}
