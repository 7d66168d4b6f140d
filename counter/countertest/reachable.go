package countertest

import (
	"slices"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
)

// reachability returns the situations that must be seen. If they were not seen,
// the other properties would say little.
func reachability(c *Config) []explore.Property {
	properties := []explore.Property{
		props.GoalOf("a node has learned of another's increment", func(w *world) bool {
			return w.some(func(n *explore.Node) bool {
				return slices.ContainsFunc(nodeOf(n).Shares(), func(s counter.Share) bool { return s.Replica.Node != n.ID && s.Total != 0 })
			})
		}),
		props.GoalOf("all clients were told, and a node has counted everything", func(w *world) bool {
			all, err := w.truth()
			return err == nil && w.all(Told) && w.some(func(n *explore.Node) bool { return total(nodeOf(n).Shares()) == total(all.Shares()) })
		}),
	}
	if c.Crashes > 0 {
		properties = append(properties,
			props.GoalOf("a crash loses what no client was told", func(w *world) bool { return slices.Contains(w.ghost().Requests, Lost) }),
			props.GoalOf("a crash keeps what no client was told", func(w *world) bool { return slices.Contains(w.ghost().Requests, Kept) }))
	}
	retires := c.asks(func(op machine.Op) bool { _, is := op.(counter.Retire); return is })
	if retires {
		properties = append(properties,
			props.GoalOf("an heir has taken over", func(w *world) bool {
				return w.some(func(n *explore.Node) bool { return slices.ContainsFunc(nodeOf(n).Shares(), hasInherited) })
			}))
		if c.Network == explore.Unreliable {
			properties = append(properties,
				props.GoalOf("the share of a retired node is on its way to one that has forgotten it", retiredShareReturns))
		}
	}
	if !retires && c.asks(func(op machine.Op) bool { _, is := op.(counter.Give); return is }) {
		properties = append(properties, props.GoalOf("a node decrements by what it was given", func(w *world) bool {
			return w.some(func(n *explore.Node) bool {
				return slices.ContainsFunc(nodeOf(n).Shares(), func(s counter.Share) bool { return s.Total < 0 })
			})
		}))
	}
	return properties
}

func (c *Config) asks(is func(machine.Op) bool) bool {
	return slices.ContainsFunc(c.Clients, func(c Client) bool { return is(c.Op) })
}

func (w *world) some(holds func(n *explore.Node) bool) bool {
	return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return n.Up() && holds(n) })
}

func (w *world) all(s Status) bool {
	return !slices.ContainsFunc(w.ghost().Requests, func(other Status) bool { return other != s })
}

func hasInherited(s counter.Share) bool { return s.Transfers != nil && !s.Transfers.Retired.Empty() }

func retiredShareReturns(w *world) bool {
	for i, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		for _, heir := range nodeOf(n).Shares() {
			if !hasInherited(heir) {
				continue
			}
			retired := func(s counter.Share) bool { return heir.Transfers.Retired.Has(s.Replica) }
			if props.SomeMessage(w.Inboxes[i:i+1], func(_ explore.Envelope, d counter.Delta) bool { return slices.ContainsFunc(d.Shares(), retired) }) {
				return true
			}
		}
	}
	return false
}
