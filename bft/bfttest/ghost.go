package bfttest

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/internal/wire"
)

// The properties.
const (
	agreement   = "correct nodes commit the same blocks"
	inOrder     = "each commit extends the last one"
	oneVote     = "votes are durable when sent, and never conflict"
	fairAccusal = "each proof of equivocation is valid"
	settles     = "all commands commit on all correct nodes, which become idle"
)

// ghost is the history of the correct nodes, and all that traitors know.
type ghost struct {
	*cluster
	votes    []bft.Vote  // that correct nodes have stored, sorted
	surplus  []bft.Vote  // that a search has seen after their certificate
	blocks   []bft.Block // that correct leaders have proposed, sorted
	log      []bft.Ref   // the first block that was committed at each height
	heights  []uint64    // of each node's application
	writing  int         // nodes with a write in flight; counted only in searches
	requests int         // counted only in simulations
	// broken is a violated property, and why is the reason.
	broken, why string
}

func compareVotes(v, w bft.Vote) int {
	return cmp.Or(cmp.Compare(v.View, w.View), cmp.Compare(v.Kind, w.Kind), cmp.Compare(v.Signer, w.Signer), bytes.Compare(v.Digest[:], w.Digest[:]))
}

// AppendTo implements explore.Ghost.
func (g *ghost) AppendTo(b []byte) []byte {
	b = wire.AppendUint(wire.AppendList(wire.AppendList(wire.AppendList(b, g.votes), g.surplus), g.blocks), len(g.log))
	for _, ref := range g.log {
		b = append(b, ref.Digest[:]...)
	}
	return wire.AppendString(wire.AppendUints(wire.AppendUintList(b, g.heights), g.writing, g.requests), g.broken)
}

func (g *ghost) require(ok bool, property, format string, args ...any) {
	if !ok && g.broken == "" {
		g.broken, g.why = property, fmt.Sprintf(format, args...)
	}
}

// Observe implements explore.Ghost.
func (g *ghost) Observe(step *explore.Step) explore.Ghost {
	next, id := *g, step.After.ID
	if g.Views == 0 && step.Event.Kind == explore.Ask {
		next.requests++
	}
	if g.faulty(id) {
		return &next
	}
	if g.Views > 0 {
		next.writing += min(1, len(step.After.Unsynced)) - min(1, len(step.Before.Unsynced))
	}
	for v, block := range synced(step) {
		next.see(v)
		if v.Kind == bft.Notarize && g.Leader(v.View) == id {
			i, _ := slices.BinarySearchFunc(next.blocks, block, func(a, b bft.Block) int { return cmp.Compare(a.View, b.View) })
			next.blocks = slices.Insert(slices.Clip(next.blocks), i, block)
		}
	}
	for _, e := range step.Sends {
		if v, ok := e.Message.(bft.Vote); ok && !g.Direct {
			next.require(slices.Contains(next.votes, v) || slices.Contains(next.surplus, v), oneVote, "%v is sent before it is durable", v)
		}
	}
	height := g.heights[id]
	if step.Event.Kind == explore.Crash {
		height = 0
	}
	for _, a := range step.Applies {
		switch c := a.Command.(type) {
		case bft.Restore:
			height = c.Height
		case bft.Commit:
			next.require(c.Height == height+1, inOrder, "node %d at height %d gets %v", id, height, c)
			height = c.Height
			next.commit(c)
		case bft.Equivocation:
			next.require(c.Verify(idealKeys{}) && g.faulty(c.First.Signer), fairAccusal, "node %d reports %v", id, c)
		}
	}
	if height != g.heights[id] {
		next.heights = slices.Clone(g.heights)
		next.heights[id] = height
	}
	return &next
}

// synced returns the votes that become durable in a step, each with the block
// that precedes it in its batch.
func synced(step *explore.Step) iter.Seq2[bft.Vote, bft.Block] {
	return func(yield func(bft.Vote, bft.Block) bool) {
		var block bft.Block
		for _, r := range step.Synced() {
			if v, ok := r.(bft.Vote); ok && !yield(v, block) {
				return
			} else if !ok {
				m, _ := bft.Codec{}.DecodeMessage(r.AppendTo(nil)) // only blocks matter
				block, _ = m.(bft.Block)
			}
		}
	}
}

// see records a vote. A search builds one certificate per statement, from the
// first votes, because other signers would only multiply the states.
func (g *ghost) see(v bft.Vote) {
	g.require(!slices.ContainsFunc(g.votes, v.Conflicts) && !slices.ContainsFunc(g.surplus, v.Conflicts), oneVote, "%v conflicts with an earlier vote", v)
	list, equal := &g.votes, len(g.Traitors)
	for _, w := range g.votes {
		if w.Statement == v.Statement {
			equal++
		}
	}
	if g.Views > 0 && equal >= g.Quorum() {
		list = &g.surplus
	}
	i, _ := slices.BinarySearchFunc(*list, v, compareVotes)
	*list = slices.Insert(slices.Clip(*list), i, v)
}

func (g *ghost) commit(c bft.Commit) {
	if c.Height > uint64(len(g.log)) {
		g.log = append(slices.Clip(g.log), c.Ref)
	}
	b := bft.Block{View: c.View, Commands: c.Commands}
	if c.Height > 1 {
		b.Parent = g.log[c.Height-2]
	}
	g.require(g.log[c.Height-1] == c.Ref, agreement, "%v, but another node has %v at that height", c, g.log[c.Height-1])
	g.require(b.Ref() == c.Ref, inOrder, "%v is no child of %v with these commands", c, b.Parent)
}

func (c *cluster) properties() (all []explore.Property) {
	names := []string{agreement, inOrder, fairAccusal}
	if !c.Direct {
		names = append(names, oneVote)
	}
	for _, name := range names {
		all = append(all, explore.Property{Name: name, Holds: func(w *explore.World) error {
			if g := w.Ghost.(*ghost); g.broken == name {
				return props.Failure(g.why)
			}
			return nil
		}})
	}
	// With traitors, a search lacks the timeouts and messages that liveness needs.
	if c.Views == 0 || len(c.Traitors) == 0 {
		all = append(all, explore.Property{Name: settles, Kind: explore.Eventually, Holds: c.settled})
	}
	goal := func(when bool, name string, reached func(*explore.World) bool) {
		if when {
			all = append(all, props.Goal(name, reached))
		}
	}
	goal(c.Views < 2, "all correct nodes commit", func(w *explore.World) bool {
		return !slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return !c.faulty(n.ID) && w.Ghost.(*ghost).heights[n.ID] == 0 })
	})
	goal(c.Views != 1, "a later view commits", func(w *explore.World) bool {
		return slices.ContainsFunc(w.Ghost.(*ghost).log, func(r bft.Ref) bool { return r.View > 1 })
	})
	goal(c.faulty(1) && !c.Direct, "a traitor is exposed", c.stores(func(r any) bool { _, ok := r.(bft.Equivocation); return ok }))
	goal(c.Views == 0, "a log is truncated", c.stores(func(r any) bool { _, ok := r.(bft.Compact); return ok }))
	return all
}

// stores returns the predicate that some correct node has such a record.
func (c *cluster) stores(is func(record any) bool) func(*explore.World) bool {
	return func(w *explore.World) bool {
		for _, n := range w.Nodes {
			for _, r := range n.Durable.(*bft.Storage).Records() {
				if is(r) && !c.faulty(n.ID) {
					return true
				}
			}
		}
		return false
	}
}

func (c *cluster) settled(w *explore.World) error {
	g := w.Ghost.(*ghost)
	for _, n := range w.Nodes {
		if c.faulty(n.ID) {
			continue
		}
		node, up := n.Innermost().(*bft.Node)
		if !up || node.Queued() > 0 || len(n.Unsynced) > 0 || g.heights[n.ID] < uint64(len(g.log)) || node.View() > node.Final().View+1 {
			return fmt.Errorf("node %d is busy, or has only %d of %d blocks", n.ID, g.heights[n.ID], len(g.log))
		}
	}
	return nil
}
