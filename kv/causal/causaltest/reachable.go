package causaltest

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/causal"
)

// The reachability goals that Config.Reaches may name.
const (
	Ends     = "all operations have ended"
	Siblings = "a read returns several values"
	Waits    = "a session is ahead of its next node"
	Holds    = "a message waits for what it depends on"
	Stages   = "a part of an image is durable and not shown"
	Relays   = "a node sends an update of another one"
	Survives = "a write of unknown outcome is durable"
	Skips    = "a write is not pushed to a silent peer"
)

var situations = map[string]func(*explore.World) bool{
	Ends: func(w *explore.World) bool {
		return !someFate(func(f *fate) bool { return f.status == waiting || f.status == asked })(w)
	},
	Siblings: someFate(func(f *fate) bool { return len(f.values) > 1 }),
	Survives: someFate(func(f *fate) bool { return f.status == unknown && f.dot.Count > 0 }),
	Holds:    props.SomeMachine(func(n *causal.Node) bool { return len(n.Held()) > 0 }),
	Stages: props.SomeMachine(func(n *causal.Node) bool {
		_, values := n.Shown().Staged()
		return len(values) > 0
	}),
	Waits: func(w *explore.World) bool {
		return slices.ContainsFunc(w.Ghost.Offers(), func(o explore.Offer) bool {
			n := w.Nodes[o.Node-1]
			return n.Up() && errors.Is(nodeOf(n).Check(o.Request.Op), causal.ErrBehind)
		})
	},
	Skips: func(w *explore.World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool {
			return slices.ContainsFunc(n.Unsynced, func(b explore.Batch) bool { return len(b.Replies) > 0 && len(b.Sends) < len(w.Nodes)-1 })
		})
	},
	Relays: func(w *explore.World) bool {
		return props.SomeMessage(w.Inboxes, func(e explore.Envelope, m causal.Updates) bool { return m.List[0].Dot.Node != uint64(e.From) })
	},
}

func someFate(is func(*fate) bool) func(*explore.World) bool {
	return func(w *explore.World) bool { return slices.ContainsFunc(ghostOf(w).fates, is) }
}
