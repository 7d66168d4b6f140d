package multipaxosmodel

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/tla/value"
)

// tick is the unit of clocks.
const tick = time.Millisecond

func hasLease(n *explore.Node) bool {
	if !n.Up() {
		return false
	}
	_, until := NodeOf(n).Lease()
	return n.Clock.Now < until
}

func leaseIsExclusive(w *explore.World) error {
	for _, n := range w.Nodes {
		if !hasLease(n) {
			continue
		}
		holder := NodeOf(n)
		if index, _ := holder.Lease(); index != ghostOf(w).Order.Len() {
			return fmt.Errorf("node %d has a lease to read at %d, but %d entries are committed", n.ID, index, ghostOf(w).Order.Len())
		}
		if props.SomeMachine(func(o *multipaxos.Node) bool {
			return o.Role() == multipaxos.Leader && o.Roster().Index >= holder.Roster().Index && o.Promised().Compare(holder.Promised()) > 0
		})(w) {
			return fmt.Errorf("node %d has a lease, but another node leads in a higher ballot", n.ID)
		}
	}
	return nil
}

func units(d time.Duration) value.Value { return value.Int(int64(d / tick)) }

func (c *Config) grant(g multipaxos.Grant) value.Value {
	return value.RecordOf("to", c.ballot(g.To), "until", units(g.Until), "earlier", units(g.Earlier), "unknown", value.Bool(g.Unknown))
}

func leaseValue(l multipaxos.Lease) value.Value {
	return value.RecordOf("until", units(l.Until), "round", value.Number(l.Round), "next", units(l.Next), "released", value.Bool(l.Released))
}
