// Package placement decides where the shards of a store live. It is a pure,
// deterministic policy: [Plan] maps the reported state of nodes and shards to
// the next handoffs and leadership transfers, and keeps no state.
//
// In order of urgency, a plan:
//
//  1. replaces replicas on dead nodes, in shards that still have a quorum;
//  2. empties leaving nodes;
//  3. gives each shard Factor replicas, or one on each usable node if there are
//     fewer;
//  4. moves the shards that must move;
//  5. spreads replicas over regions, then toward the leader region, then over
//     zones;
//  6. splits large and hot shards, and others while there are fewer shards than
//     nodes;
//  7. merges small, cold neighbors;
//  8. balances size and load.
//
// A handoff copies and pauses its shards, so the policy avoids oscillation:
// the thresholds of splits and merges are a factor of four apart, and a
// balancing move must lower the sum of the squares of the nodes' weights by a
// margin. All nodes are assumed to have the same capacity.
package placement

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Health is a node's fitness to hold replicas.
type Health byte

const (
	// Up is a node that reports.
	Up Health = iota
	// Suspect is a node that has been silent lately. Its shards are not
	// rebalanced, and it gets a replica only if too few nodes are Up.
	Suspect
	// Dead is a node whose replicas are to be replaced.
	Dead
	// Leaving is a live node that is to be emptied.
	Leaving
)

// Node describes a node. Zone and Region may be unknown ("") if it is down.
// Zones of different regions are distinct, even if they have the same name.
type Node struct {
	ID           machine.NodeID
	Zone, Region string
	Health       Health
}

// Shard describes a serving shard.
type Shard struct {
	Number int
	// Nodes hold the replicas. A replica on a node that is not among Plan's
	// nodes is lost, and is dropped even if no node can replace it.
	Nodes []machine.NodeID
	// Leader is 0 if there is no report. Bytes and Load are then unknown.
	Leader machine.NodeID
	Bytes  int64
	// Load is in requests a second.
	Load float64
	// Splittable means that the shard has a key to split at.
	Splittable bool
	// Pinned shards are never merged with the shard before them.
	Pinned bool
	// MustMove shards are handed off even if they are well placed.
	MustMove bool
	// Young means that Load is not yet measured. The shard is not merged, and
	// not split because of load, or moved for balance.
	Young bool
	// Busy means that the shard is a source of a running handoff.
	Busy bool
}

// Settings are the parameters of the policy.
type Settings struct {
	// Factor is the number of replicas of a shard, at least 1.
	Factor int
	// ShardBytes is the size above which a shard splits. With 0, size causes
	// no splits, and shards never merge.
	ShardBytes int64
	// ShardLoad is the load above which a shard splits. With 0, load causes no
	// splits.
	ShardLoad float64
	// LeaderRegion, if not empty, is the preferred region of leaders.
	LeaderRegion string
	// MaxHandoffs limits the handoffs in which a node takes part at a time, as
	// source or target. Values below 1 mean 1.
	MaxHandoffs int
}

// Handoff replaces the shards From by new shards on the nodes To, both in key
// order. It is a move (1 to 1), a split (1 to 2) or a merge (2 to 1).
type Handoff struct {
	From []int
	To   [][]machine.NodeID
}

// Transfer moves the leadership of a shard to another of its replicas.
type Transfer struct {
	Shard int
	To    machine.NodeID
}

// Plan returns the handoffs to begin, the most urgent first, and the transfers
// to make. The shards are in key order, and running are the handoffs that have
// begun and not ended. Each shard occurs at most once in the results, and the
// nodes of each new shard are in ascending order. The order of nodes does not
// affect the results.
func Plan(s Settings, nodes []Node, shards []Shard, running []Handoff) ([]Handoff, []Transfer) {
	p := newPlanner(s, nodes, shards, running)
	for _, pass := range []func(){
		p.replace(p.hasDead),
		p.replace(func(sh *shard) bool { return sh.has(Leaving) || sh.has(unlisted) }),
		p.replace(p.missesFactor),
		p.replace(func(sh *shard) bool { return sh.MustMove }),
		p.replace(p.badlySpread),
		p.split, p.merge, p.balance,
	} {
		pass()
		for _, n := range p.nodes {
			n.full = n.full || n.awaited
		}
	}
	return p.handoffs, p.transfers()
}

// Voters returns the voters of the directory's group, in ascending order:
// Factor nodes, but at least three, spread like the replicas of a shard. It
// keeps as many of the current voters as that allows. A Suspect node is neither
// promoted nor replaced, and the voters stay if the new ones would have no
// quorum.
func Voters(s Settings, nodes []Node, current []machine.NodeID) []machine.NodeID {
	s.Factor = max(s.Factor, 3)
	t := newTopology(s, slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool {
		return n.Health == Suspect && !slices.Contains(current, n.ID)
	}))
	voters := t.lookup(current)
	usable := slices.DeleteFunc(slices.Clone(voters), func(n *node) bool { return n.Health > Suspect })
	var fixed set
	if usable.has(Suspect) && len(usable) <= t.factor {
		fixed = usable // the spread is unknown while a voter is silent
	}
	next := t.choose(fixed, voters).padded(voters, s.Factor)
	if next.spare() < 0 {
		return voters.ids()
	}
	return next.ids()
}
