package shardtest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/kv/shard"
)

// writers returns who has written a key, in their order, with the branch that has
// yet to hear of its commit.
func (c *Config) writers(w *explore.World, key int) (all []int) {
	s := c.shard(w, shardOf(key))
	for _, e := range s.log {
		if slices.Contains(e.keys, key) {
			all = append(all, e.by)
		}
	}
	for _, b := range s.state.Branches() {
		decisions := c.shard(w, shard.OfNode(b.Txn.Coordinator)).state.Decisions()
		if slices.Contains(writesOf(&b.Part), key) && slices.ContainsFunc(decisions, func(d shard.Decided) bool { return d.Txn == b.Txn }) {
			all = append(all, int(b.Txn.Number))
		}
	}
	return all
}

func writesOf(p *shard.Part) (keys []int) {
	for i := range p.Txn.Then {
		keys = append(keys, number(p.Txn.Then[i].Key))
	}
	return keys
}

// history returns the writers of all keys that a transaction reads or writes.
func (c *Config) history(w *explore.World) map[int][]int {
	writers := map[int][]int{}
	for _, p := range c.Programs {
		for _, keys := range [...][]int{p.Reads, p.Writes} {
			for _, key := range keys {
				if _, known := writers[key]; !known {
					writers[key] = c.writers(w, key)
				}
			}
		}
	}
	return writers
}

func (c *Config) atomic(w *explore.World) error {
	history, committed := c.history(w), w.Ghost.(*Ghost).returned
	for _, writers := range history {
		for _, t := range writers {
			committed = committed.with(t)
		}
	}
	for _, t := range committed.members() {
		for _, key := range c.Programs[t-1].Writes {
			writers := history[key]
			if at := slices.Index(writers, t); at < 0 || slices.Contains(writers[at+1:], t) {
				return fmt.Errorf("transaction %d has committed, but key %d was written by %v", t, key, writers)
			}
		}
	}
	return nil
}

// strictlySerializable looks for a cycle among the transactions. The order of the
// writers of each key is known, so there is a serial order if there is no cycle.
// The specification searches for that order instead.
func (c *Config) strictlySerializable(w *explore.World) error {
	history := c.history(w)
	after := slices.Clone(w.Ghost.(*Ghost).after)
	order := func(first, second int) {
		if first != 0 && first != second {
			after[second-1] = after[second-1].with(first)
		}
	}
	for _, writers := range history {
		for i := 1; i < len(writers); i++ {
			order(writers[i-1], writers[i])
		}
	}
	for i, p := range c.Programs {
		for k, value := range clientOf(w.Nodes[i]).saw {
			writers := history[p.Reads[k]]
			at := slices.Index(writers, value)
			if at < 0 && value != 0 || value == i+1 {
				return fmt.Errorf("transaction %d has read %d from key %d, which was written by %v", i+1, value, p.Reads[k], writers)
			}
			if order(value, i+1); at+1 < len(writers) {
				order(i+1, writers[at+1])
			}
		}
	}
	var placed set
	for range after {
		for i := range after {
			if after[i]&^placed == 0 {
				placed = placed.with(i + 1)
			}
		}
	}
	for i := range after {
		if !placed.has(i + 1) {
			return fmt.Errorf("there is no serial order: transaction %d must come after %v, and these dependencies lead to a cycle; the keys were written by %v",
				i+1, (after[i] &^ placed).members(), history)
		}
	}
	return nil
}
