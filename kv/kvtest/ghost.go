package kvtest

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// ghost are the clients, and what they were told. It is an immutable value.
type ghost struct {
	config *Config
	log    []entry
	// history has the pairs of revision r at r-1, as the LogNode has made them.
	history [][]kv.Pair

	// asked says that a read waits for a replica that has come to index. If none
	// does, read is the last answer, and stale whether it was too old.
	asked, stale bool
	index        int
	read         told

	// The watcher was told changes, of the revisions from from to before next.
	from, next uint64
	changes    []kv.Change
}

// entry is a command with its answer.
type entry struct {
	command string
	told
}

func newGhost(c *Config) *ghost {
	return &ghost{config: c, history: [][]kv.Pair{nil}, from: 2, next: 2}
}

// at returns the answer to the command at an index of the log. At 0 it has the
// first revision.
func (g *ghost) at(index int) told {
	if index == 0 {
		return told{revision: 1}
	}
	return g.log[index-1].told
}

// Offers implements explore.Ghost.
func (g *ghost) Offers() (offers []explore.Offer) {
	offer := func(id machine.NodeID, w wish) {
		offers = append(offers, explore.Offer{Node: id, Request: machine.Request{ID: 1, Op: w}})
	}
	c := g.config
	if len(g.log) < len(c.Commands) {
		for _, name := range c.Commands[len(g.log)] {
			offer(LogNode, wish{action: ActionCommit, name: name})
		}
	}
	if c.Reading && !g.asked {
		offer(LogNode, wish{action: ActionReadIndex, at: len(g.log)})
	}
	for _, id := range c.nodes() {
		if g.asked {
			offer(id, wish{action: ActionRead, at: g.index})
		}
		if c.Watched != (kv.Span{}) {
			offer(id, wish{action: ActionWatch, at: int(g.next)})
		}
		for _, index := range c.SnapshotAt {
			if index <= len(g.log) {
				offer(id, wish{action: ActionSnapshot, at: index})
			}
		}
	}
	return offers
}

// Observe implements explore.Ghost.
func (g *ghost) Observe(step *explore.Step) explore.Ghost {
	var t told
	if len(step.Replies) > 0 {
		t = step.Replies[0].Result.(told)
	} else if step.Action != ActionReadIndex {
		return g
	}
	next := *g
	switch step.Action {
	case ActionCommit:
		log := nodeOf(step.After).log
		next.log = append(slices.Clip(g.log), entry{log[len(log)-1], t})
		if t.revision != uint64(len(g.history)) {
			next.history = append(slices.Clip(g.history), t.pairs)
		}
	case ActionReadIndex:
		next.asked, next.index, next.read = true, len(g.log), told{}
	case ActionRead:
		next.asked, next.index, next.read, next.stale = false, 0, t, t.revision < g.at(g.index).revision
	case ActionWatch:
		if t.outcome == kv.Compacted {
			next.from, next.next, next.changes = t.revision, t.revision, nil
		} else {
			next.next, next.changes = t.changes[len(t.changes)-1].Revision+1, slices.Concat(g.changes, t.changes)
		}
	}
	return &next
}

// AppendTo implements explore.Ghost. The history follows from the log.
func (g *ghost) AppendTo(to []byte) []byte {
	to = binary.AppendUvarint(to, uint64(len(g.log)))
	for i := range g.log {
		to = g.log[i].AppendTo(wire.AppendString(to, g.log[i].command))
	}
	to = must(binary.Append(to, binary.BigEndian, []bool{g.asked, g.stale}))
	to = g.read.AppendTo(binary.AppendUvarint(binary.AppendUvarint(to, uint64(g.index)), g.from))
	return told{revision: g.next, changes: g.changes}.AppendTo(to)
}
