package shardtest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/shard"
)

// The names of the properties.
const (
	// Atomic says that a transaction writes all its keys once, or none, and returns
	// only if it has written them.
	Atomic = "transactions are atomic"
	// StrictlySerializable says that one order, which keeps that of real time,
	// explains all that was written and read, also by attempts that fail.
	StrictlySerializable = "transactions are strictly serializable"
	// OldestWins says that no attempt of the oldest transaction fails once it
	// has its turn. It is for systems without recovery tasks.
	OldestWins = "the oldest transaction is not wounded"
	// AllEnd says that in the end no driver waits, and no lock, claim or decision is
	// left.
	AllEnd = "all transactions end, and leave nothing"
)

func (c *Config) properties() []explore.Property {
	all := []explore.Property{
		{Name: Atomic, Holds: c.atomic},
		{Name: StrictlySerializable, Holds: c.strictlySerializable},
		{Name: AllEnd, Kind: explore.Eventually, Holds: c.allEnd},
	}
	if c.Helpers == 0 && c.Programs[0].Kind == Txn {
		all = append(all, explore.Property{Name: OldestWins, Holds: oldestWins})
	}
	return all
}

func oldestWins(w *explore.World) error {
	d := &clientOf(w.Nodes[0]).driver
	if !d.Again || d.Stage == shard.Claiming || d.Stage == shard.Waiting {
		return nil
	}
	for i := range w.Inboxes[0].Len() {
		if m := w.Inboxes[0].At(i).Message.(Told); m.Outcome != shard.Done {
			return fmt.Errorf("transaction 1 has had its turn (stage %v), but receives %v", d.Stage, m)
		}
	}
	return nil
}

func (c *Config) allEnd(w *explore.World) error {
	for i := range c.Programs {
		if d := &clientOf(w.Nodes[i]).driver; len(d.Requests) > 0 {
			return fmt.Errorf("transaction %d is %v", i+1, d.Stage)
		}
	}
	for i := range c.Shards {
		s := c.shard(w, i).state
		if branches, claims, decisions := len(s.Branches()), len(s.Claims()), len(s.Decisions()); branches+claims+decisions > 0 {
			return fmt.Errorf("shard %d has %d branches, %d claims and %d decisions", nodeOf(i), branches, claims, decisions)
		}
	}
	return nil
}

// The names of the reachability goals that systems reach.
const (
	AllReturn  = "all transactions return"
	Waits      = "a transaction waits for its turn"
	Aborts     = "a branch is told of an abort"
	Fenced     = "a commit comes after its epoch has ended"
	Rescued    = "others finish the commit of a dead driver"
	Recalls    = "a snapshot leaves out a write that its shard has"
	CommitLate = "a branch commits in an era that its shard has left"
)

var situations = map[string]func(*Config, *explore.World) bool{
	AllReturn: func(c *Config, w *explore.World) bool {
		return len(w.Ghost.(*Ghost).returned.members()) == len(c.Programs)
	},
	Waits:  anyClient(func(c *Client) bool { return c.driver.Stage == shard.Waiting }),
	Aborts: anyClient(func(c *Client) bool { return c.driver.Stage == shard.Aborting }),
	Fenced: anyClient(func(c *Client) bool { return c.driver.Stage == shard.Aborting && c.known > c.driver.Epoch }),
	Rescued: func(c *Config, w *explore.World) bool {
		for i := range c.Shards {
			for _, e := range c.shard(w, i).log {
				home := shardOf(slices.Min(c.Programs[e.by-1].Writes))
				if home != i && !clientOf(w.Nodes[e.by-1]).began && !w.Ghost.(*Ghost).returned.has(e.by) {
					return true
				}
			}
		}
		return false
	},
	Recalls: func(c *Config, w *explore.World) bool {
		for i := range c.Programs {
			for k := range w.Inboxes[i].Len() {
				e, d := w.Inboxes[i].At(k), &clientOf(w.Nodes[i]).driver
				if a := e.Message.(Told); d.View && d.Again && d.Stage == shard.Reading && a.Outcome == shard.Done {
					at := clientOf(w.Nodes[i]).unanswered(shardOf(int(e.From)))
					if at < 0 || !isNext(w.Inboxes[i], k) {
						continue
					}
					writers := c.writers(w, number(d.Requests[at].Command.(shard.Recall).Span.Key))
					if len(writers) > 0 && writers[len(writers)-1] != valuesOf(a.Keys)[0] {
						return true
					}
				}
			}
		}
		return false
	},
	CommitLate: func(c *Config, w *explore.World) bool {
		for i := range c.Shards {
			for _, d := range c.shard(w, i).state.Decisions() {
				other := c.shard(w, d.Shards[0]).state
				if d.Era < other.Era() && slices.ContainsFunc(other.Branches(), func(b shard.Branch) bool { return b.Txn == d.Txn }) {
					return true
				}
			}
		}
		return false
	},
}

func anyClient(holds func(*Client) bool) func(*Config, *explore.World) bool {
	return func(c *Config, w *explore.World) bool {
		return slices.ContainsFunc(w.Nodes[:len(c.Programs)], func(n *explore.Node) bool { return holds(clientOf(n)) })
	}
}

func (c *Config) situations() (all []explore.Property) {
	for _, name := range c.Shows {
		all = append(all, props.Goal(name, func(w *explore.World) bool { return situations[name](c, w) }))
	}
	return all
}

// dead is what is left of a client that has crashed.
var dead = &Client{gaveUp: true, known: 1}

func clientOf(n *explore.Node) *Client {
	if !n.Up() {
		return dead
	}
	return n.Innermost().(*Client)
}

func (c *Config) shard(w *explore.World, i int) *Shard {
	return w.Nodes[len(c.Programs)+i].Innermost().(*Shard)
}

// isNext reports whether message k of an inbox is the first one from its sender.
func isNext(inbox explore.Inbox, k int) bool {
	for before := range k {
		if inbox.At(before).From == inbox.At(k).From {
			return false
		}
	}
	return true
}
