package multipaxosmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The names of the properties that always hold, besides those of package logtest.
const (
	// OneEntryABallot says that in each ballot at most one entry is proposed for a
	// slot.
	OneEntryABallot = "one entry a ballot"
	// CommittedIsFound requires that any later ballot finds the committed
	// entries.
	CommittedIsFound = "committed is found"
	// PromiseIsDurable says that the storage of a node has the promise that others
	// rely on.
	PromiseIsDurable = "promise is durable"
	// RostersAgree requires that all nodes agree on where each configuration
	// ends.
	RostersAgree = "rosters agree"
	// LogHasMoved says that a quorum of the new voters has the log before they choose a
	// slot, and that nobody takes the change for ended before that.
	LogHasMoved = "log has moved"
	// LeaseIsExclusive says that a leader with a lease knows all that is committed, and
	// has no successor.
	LeaseIsExclusive = "lease is exclusive"
)

func always(name string, holds func(w *explore.World) error) explore.Property {
	return explore.Property{Name: name, Kind: explore.Always, Holds: holds}
}

func safety() []explore.Property {
	return []explore.Property{
		always(logmodel.LogOrder, func(w *explore.World) error {
			return props.Failure(ghostOf(w).Order.Wrong)
		}),
		always(OneEntryABallot, oneEntryABallot),
		always(CommittedIsFound, committedIsFound),
		always(PromiseIsDurable, promiseIsDurable),
		always(RostersAgree, rostersAgree),
		always(LogHasMoved, logHasMoved),
		always(LeaseIsExclusive, leaseIsExclusive),
	}
}

// clientSafety returns the properties of what clients are told.
func clientSafety() []explore.Property {
	return []explore.Property{
		always(logmodel.AnswersAreTrue, func(w *explore.World) error {
			g := ghostOf(w)
			return g.Asked.AreTrue(func(data string) (times int) {
				for i := range g.Order.Log.Len() {
					if g.Order.Log.At(i).Data == data {
						times++
					}
				}
				return times
			})
		}),
		always(logmodel.ReadSafety, func(w *explore.World) error { return ghostOf(w).Asked.AreFresh(ghostOf(w).Order.Len()) }),
	}
}

// Vote is a vote of a node for a slot. The zero ballot means that there is none.
type Vote struct {
	Ballot paxos.Ballot
	Entry  multipaxos.Entry
}

// VotesOf returns the votes for the slots after base.
func VotesOf(base uint64, votes []multipaxos.Votes) []Vote {
	var all []Vote
	for _, v := range votes {
		all = append(all, make([]Vote, v.First-1-base-uint64(len(all)))...)
		for _, e := range v.Entries {
			all = append(all, Vote{v.Ballot, e})
		}
	}
	return all
}

func oneEntryABallot(w *explore.World) error {
	type place struct {
		slot   uint64
		ballot paxos.Ballot
	}
	seen := map[place]multipaxos.Entry{}
	for _, n := range w.Nodes {
		s := StorageOf(n)
		base, votes := s.Base(), s.Votes()
		if n.Up() {
			base, votes = NodeOf(n).Base(), NodeOf(n).Votes()
		}
		for i, v := range VotesOf(base, votes) {
			if v.Ballot == (paxos.Ballot{}) {
				continue
			}
			at := place{base + uint64(i) + 1, v.Ballot}
			if e, known := seen[at]; known && e != v.Entry {
				return fmt.Errorf("in ballot %v there are votes for %v and for %v in slot %d", v.Ballot, e, v.Entry, at.slot)
			}
			seen[at] = v.Entry
		}
	}
	return nil
}

// committedIsFound looks for a quorum of phase 1 in which the vote with the highest
// ballot is not for the committed entry. A node whose log begins later promises
// nothing to a proposer that lacks the slot.
func committedIsFound(w *explore.World) error {
	log := &ghostOf(w).Order.Log
	votes := make([][]Vote, len(w.Nodes))
	for i, n := range w.Nodes {
		votes[i] = VotesOf(StorageOf(n).Base(), StorageOf(n).Votes())
	}
	at := func(i int, slot uint64) (v Vote) {
		if k := slot - StorageOf(w.Nodes[i]).Base() - 1; k < uint64(len(votes[i])) {
			v = votes[i][k]
		}
		return v
	}
	for slot := uint64(1); slot <= uint64(log.Len()); slot++ {
		roster := ghostOf(w).rosterOf(slot)
		nodes := roster.Nodes()
		for i, n := range w.Nodes {
			v := at(i, slot)
			is := v.Ballot != (paxos.Ballot{}) && (v.Entry.Data == log.At(int(slot-1)).Data || v.Entry.IsRoster() && log.At(int(slot-1)).Internal)
			if is || !isSeated(w, roster, n.ID) || StorageOf(n).Base() >= slot {
				continue
			}
			var below quorum.Set
			for j, other := range w.Nodes {
				if isSeated(w, roster, other.ID) && StorageOf(other).Base() < slot && at(j, slot).Ballot.Compare(v.Ballot) <= 0 {
					below = nodes.Add(below, other.ID)
				}
			}
			if nodes.Phase1(below) {
				return fmt.Errorf("%q is committed in slot %d, but a proposer can complete phase 1 with %v, and would then adopt %v from ballot %v",
					log.At(int(slot-1)).Data, slot, nodes.Nodes(below), v.Entry, v.Ballot)
			}
		}
	}
	return nil
}

// relied returns the ballot that the sender of a message must remember, or none.
func relied(m machine.Message) paxos.Ballot {
	switch m := m.(type) {
	case multipaxos.Prepare:
		return m.Ballot
	case multipaxos.Promise:
		return m.Ballot
	case multipaxos.Accepted:
		return m.Ballot
	}
	return paxos.Ballot{}
}

func promiseIsDurable(w *explore.World) error {
	for _, inbox := range w.Inboxes {
		for i := range inbox.Len() {
			e := inbox.At(i)
			if s := StorageOf(w.Nodes[e.From-1]); relied(e.Message).Compare(s.Promised()) > 0 {
				return fmt.Errorf("node %d has sent %v, but its storage has promised %v", e.From, e.Message, s.Promised())
			}
		}
	}
	return nil
}
