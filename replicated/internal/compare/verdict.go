package compare

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Verdict means that a majority of the voters has contradicted this node.
type Verdict struct {
	// These fields are those of replicated.DivergedError.
	Index uint64
	State bool
	Log   bool
	Peers []machine.NodeID

	// First is the first index at which one of Peers is known to differ, at most Index.
	First uint64
	// Stored is the index up to which a snapshot may have the node's state.
	Stored uint64
	// Hash is the loose hash of the majority's result at Index. It is 0 if State is set.
	Hash uint64
}

// receiveVote counts a peer's hash of a disputed result.
func (c *comparer) receiveVote(voter *peer, m message) {
	if len(m.digests) != 1 {
		return // the peer does not have the result
	}
	index := m.to
	if !c.hashes.Has(index-1, index) {
		return // the window has moved on since the request
	}
	own := c.hashes.Pair(index-1, index)
	if c.mayBeRespelled(index, own, m.pair(0), m) {
		return
	}
	if voter.votes == nil {
		voter.votes = map[uint64]resulthash.Pair{}
	}
	voter.votes[index] = m.pair(0)
	if resulthash.CommandsDiffer(own.Exact, m.digests[0]) {
		voter.logsDiffer = true
	}
	for _, candidate := range c.peers {
		value, voted := candidate.votes[index]
		if !voted || value.Same(own) {
			continue
		}
		c.countVotes(Verdict{Index: index, Hash: value.Loose}, func(p *peer) bool {
			vote, voted := p.votes[index]
			// A voter may have the bytes of one node, and the meaning of another.
			return voted && vote.Same(value) && !vote.Same(own)
		})
	}
}

// checkState compares the digests of the state. A node hashes its state at an
// index at most once, so digests of the same index are never stale.
func (c *comparer) checkState() {
	own := c.self.State
	if own.Digest == "" {
		return
	}
	for _, candidate := range c.peers {
		value := candidate.State.Digest
		if !c.canCompareState(candidate) || value == own.Digest {
			continue
		}
		c.countVotes(Verdict{Index: own.Index, State: true}, func(p *peer) bool {
			return c.canCompareState(p) && p.State.Digest == value
		})
	}
}

// canCompareState reports whether a peer's digest of the state must equal this node's.
func (c *comparer) canCompareState(p *peer) bool {
	own := c.self.State
	if own.Digest == "" || p.State.Digest == "" {
		return false
	}
	// Another version of the application may write the same state differently.
	return p.State.Index == own.Index && p.Version == c.self.Version
}

// countVotes completes v and makes it the verdict, if a majority of the voters votes for
// a value that is not this node's.
func (c *comparer) countVotes(v Verdict, votesFor func(*peer) bool) {
	if c.verdict != nil {
		return
	}
	v.Peers, v.Log = c.supporters(votesFor)
	if !Majority(c.members, func(id machine.NodeID) bool { return slices.Contains(v.Peers, id) }) {
		return
	}
	v.Stored = c.stored
	v.First = v.Index
	for _, id := range v.Peers {
		if first := c.peer(id).first; first != 0 {
			v.First = min(v.First, first)
		}
	}
	c.setVerdict(v)
}

// supporters returns the peers whose votes count for a value, and whether one of
// them has applied other commands than this node.
func (c *comparer) supporters(votesFor func(*peer) bool) (ids []machine.NodeID, logsDiffer bool) {
	for _, p := range c.peers {
		if !votesFor(p) {
			continue
		}
		// A node that is catching up knows the voters of the past, so only the votes
		// of peers that know the same voters count.
		if p.voters != c.self.voters {
			continue
		}
		ids = append(ids, p.id)
		logsDiffer = logsDiffer || p.logsDiffer
	}
	return ids, logsDiffer
}

func (c *comparer) setVerdict(v Verdict) {
	c.verdict = &v
	c.self.Diverged = v.Index
	// Announce it at once, because the node is about to stop.
	for _, p := range c.peers {
		c.send(p.id, message{})
	}
}

// Majority reports whether a majority of the voters is in a set: during a
// membership change, of both the old and the new voters. Witnesses do not count.
func Majority(m replog.Membership, in func(machine.NodeID) bool) bool {
	if !majorityOf(m.Members, in) {
		return false
	}
	return len(m.Outgoing) == 0 || majorityOf(m.Outgoing, in)
}

func majorityOf(members []replog.Member, in func(machine.NodeID) bool) bool {
	var voters, inside int
	for _, m := range members {
		if m.Kind != replog.Voter {
			continue
		}
		voters++
		if in(m.ID) {
			inside++
		}
	}
	return 2*inside > voters
}
