package multipaxos

import (
	"slices"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// leadership is the state that only a leader has.
type leadership struct {
	self      quorum.Set // what its own answers count for
	stop      Index      // the slot of the next roster, or 0; later votes are of other ballots
	start     Index      // the last slot for which phase 1 has found something
	written   Index      // later entries are neither written nor sent
	stable    Index      // up to where the leader's own votes are durable
	tally     tally
	reads     pending.Reads
	followers []follower // all other nodes, in order
	transfer  transfer
	change    change
	lease     Lease

	members []replog.Member // the followers and the leader, for the host
	waiting int             // bytes of entries that are not chosen; follows from log and chosen
}

// follower returns what the leader knows of a node. It must be another one of the
// cluster.
func (l *leadership) follower(id machine.NodeID) *follower {
	for i := range l.followers {
		if l.followers[i].id == id {
			return &l.followers[i]
		}
	}
	return nil
}

// ending reports whether the leader takes no more proposals.
func (l *leadership) ending() bool { return l.transfer.id != 0 || l.stop != 0 || l.self == 0 }

func (l *leadership) clone() *leadership {
	if l == nil {
		return nil
	}
	c := *l
	c.tally, c.reads, c.followers = l.tally.clone(), l.reads.Clone(), slices.Clone(l.followers)
	return &c
}

func (l *leadership) appendTo(b []byte) []byte {
	if l == nil {
		return append(b, 0)
	}
	b = append(b, 1)
	b = wire.AppendUints(b, l.start, l.written, l.stable, l.reads.Round, uint64(l.transfer.id), uint64(l.transfer.to), uint64(len(l.reads.Waiting)))
	b = l.reads.AppendWaiting(b)
	b = l.lease.appendTo(l.change.AppendTo(wire.AppendUint(wire.AppendUint(b, l.stop), l.change.id)))
	b = wire.AppendUint(b, uint64(len(l.followers)))
	for i := range l.followers {
		b = l.followers[i].appendTo(b)
	}
	return l.tally.appendTo(b)
}
