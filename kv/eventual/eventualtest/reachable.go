package eventualtest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/eventual"
)

// The reachability goals that Config.Shows can name. Without them, checks would
// be vacuous.
const (
	AllDone     = "all operations are done"
	Siblings    = "a disk has siblings"
	Repair      = "a read waits for its repair"
	Tombstone   = "a disk has a tombstone"
	Forgotten   = "a deleted key is on no disk"
	Hint        = "a node has data that it does not own"
	Gap         = "a node has made writes that it does not cover"
	Sweeping    = "a taker asks for a part of a partition"
	Behind      = "a giver covers more at the end of a join than at its beginning"
	Joining     = "an owner waits for a partition"
	Moved       = "a value is read at a node that was not its owner"
	Interrupted = "an operation has failed"
)

var situations = map[string]func(*explore.World) bool{
	AllDone: func(w *explore.World) bool {
		return !slices.ContainsFunc(ghostOf(w).clients, func(c client) bool { return c.status != done })
	},
	Interrupted: func(w *explore.World) bool { return ghostOf(w).where(failed) != opSet{} },
	Siblings:    stored(func(e eventual.Entry) bool { return len(e.Siblings) > 1 }),
	Tombstone:   stored(func(e eventual.Entry) bool { return len(e.Siblings) == 0 }),
	Forgotten: func(w *explore.World) bool {
		return answered(w, func(op Op, _ client) bool {
			return op.Kind == Delete && len(ghostOf(w).context(op).Siblings) > 0 &&
				!stored(func(e eventual.Entry) bool { return e.Key == keyNames[op.Key-1] })(w)
		})
	},
	Moved: func(w *explore.World) bool {
		c := ghostOf(w).config
		return answered(w, func(op Op, read client) bool {
			return len(read.found.Siblings) > 0 && latest(w).Ring().Version > 0 && !slices.Contains(c.Rings[0][:c.N], op.Node)
		})
	},
	Hint: func(w *explore.World) bool { return noHints(w) != nil },
	Gap: somewhere(func(n *explore.Node) bool {
		s := storageOf(n)
		return s.Count(0) > 1 && !s.Covered(0).Empty() && !s.Covered(0).Has(dot(n.ID, 1))
	}),
	Joining: somewhere(func(n *explore.Node) bool { return settled(n) < 0 }),
	Repair: somewhere(func(n *explore.Node) bool {
		return n.Up() && slices.ContainsFunc(nodeOf(n).Requests(), func(r *eventual.Request) bool { return r.Phase == eventual.Repairing })
	}),
	Sweeping: pulled(func(p eventual.Pull) bool { return p.Range.Depth > 0 }),
	Behind:   pulled(func(p eventual.Pull) bool { return p.Sweep.Purpose == eventual.Rejoin }),
}

func answered(w *explore.World, is func(Op, client) bool) bool {
	g := ghostOf(w)
	for i, c := range g.clients {
		if c.status == done && is(g.config.Ops[i], c) {
			return true
		}
	}
	return false
}

func somewhere(is func(*explore.Node) bool) func(*explore.World) bool {
	return func(w *explore.World) bool { return slices.ContainsFunc(w.Nodes, is) }
}

func stored(is func(eventual.Entry) bool) func(*explore.World) bool {
	return somewhere(func(n *explore.Node) bool {
		s := storageOf(n)
		for p := range s.Ring().Partitions {
			if slices.ContainsFunc(s.Entries(p), is) {
				return true
			}
		}
		return false
	})
}

func pulled(is func(eventual.Pull) bool) func(*explore.World) bool {
	return func(w *explore.World) bool {
		return props.SomeMessage(w.Inboxes, func(_ explore.Envelope, p eventual.Packet) bool {
			return slices.ContainsFunc(p.Messages, func(m eventual.Message) bool {
				pull, ok := m.(eventual.Pull)
				return ok && is(pull)
			})
		})
	}
}
