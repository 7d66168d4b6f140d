package store

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// handoffRules are those of docs/internals/handoff.md.
const handoffRules = "handoffs follow their rules"

// shardMap has the fields of a Directory, whose package is internal to kv.
type shardMap struct {
	Version          uint64
	Factor, Next     int
	Leaving          []machine.NodeID
	Serving, Retired []listedShard
	Handoffs         []struct {
		To      []listedShard
		Waiting []int
	}
}

type listedShard struct {
	Number int
	Span   kv.Span
	Nodes  []machine.NodeID
	From   []int
}

func shardMapOf(directory any) (m shardMap) {
	text, err := json.Marshal(directory)
	if err := cmp.Or(err, json.Unmarshal(text, &m)); err != nil {
		panic(err) // it has only numbers and strings
	}
	return m
}

// targets returns the new shards of all handoffs in progress. The ID of a handoff
// is the number of its first target.
func (m *shardMap) targets() (all []listedShard) {
	for _, h := range m.Handoffs {
		all = append(all, h.To...)
	}
	return all
}

func has(shards []listedShard, number int) bool {
	return slices.ContainsFunc(shards, func(sh listedShard) bool { return sh.Number == number })
}

// see checks a map that was computed, restored or received.
func (a *audit) see(e mapped) error {
	m := shardMapOf(e.directory)
	if e.by != nil {
		if m.Version < e.by.version {
			return fmt.Errorf("a process goes back from version %d of the map to %d", e.by.version, m.Version)
		}
		e.by.version = m.Version
	}
	switch text, first := fmt.Sprint(m), a.versions[m.Version]; {
	case first != "" && text != first:
		return fmt.Errorf("a process has the map %q, and another %q", text, first)
	case first == "" && m.Version > 0 && e.by == nil:
		before := a.current
		a.current, a.versions[m.Version] = m, text
		return a.checkMap(&before, &m)
	}
	return nil
}

func (a *audit) checkMap(before, after *shardMap) error {
	if after.Next < before.Next {
		return fmt.Errorf("the shard numbers from %d on will be reused", after.Next)
	}
	for _, to := range after.targets() {
		a.shard(to.Number).span = to.Span
		if !has(before.targets(), to.Number) && slices.ContainsFunc(to.Nodes, func(id machine.NodeID) bool { return slices.Contains(after.Leaving, id) }) {
			return fmt.Errorf("shard %d is placed on %v, while %v are leaving", to.Number, to.Nodes, after.Leaving)
		}
	}
	for _, h := range before.Handoffs {
		for _, to := range h.To {
			if !has(after.Serving, to.Number) {
				continue
			}
			if err := a.checkCopy(h.To[0].Number, to); err != nil {
				return fmt.Errorf("a handoff from %v to shard %d commits, but %w", to.From, to.Number, err)
			}
		}
	}
	for _, old := range before.Retired {
		sh := a.shard(old.Number)
		stayed := a.Elapsed() - sh.retired // 10 or 20 election timeouts, on a clock that drifts
		byItself := sh.Phase == shard.Retired && len(sh.Decisions) == 0 && stayed >= 9*a.Election()
		overdue := sh.Phase >= shard.Frozen && !slices.ContainsFunc(sh.Decisions, a.hasBranch) && stayed >= 18*a.Election()
		if !has(after.Retired, old.Number) && !byItself && !overdue {
			return fmt.Errorf("shard %d is forgotten %v after its handoff, %v and with the decisions %v", old.Number, stayed, sh.Phase, sh.Decisions)
		}
	}
	return nil
}

// hasBranch reports whether a shard still waits for a decision.
func (a *audit) hasBranch(d shard.Decided) bool {
	return slices.ContainsFunc(d.Shards, func(number int) bool {
		return slices.ContainsFunc(a.shard(number).Branches, func(b shard.Branch) bool { return b.Txn == d.Txn })
	})
}

// checkCopy compares a target with its sources, when their handoff commits.
func (a *audit) checkCopy(handoff int, to listedShard) error {
	target, limited := a.shard(to.Number), false
	var pairs []kv.Pair
	for _, number := range to.From {
		source := a.shard(number)
		if source.Phase != shard.Frozen || source.Handoff != handoff {
			return fmt.Errorf("shard %d is %v after handoff %d", number, source.Phase, source.Handoff)
		}
		if target.Era < source.Era || target.Revision <= source.Revision {
			return fmt.Errorf("era %d and revision %d follow %d and %d", target.Era, target.Revision, source.Era, source.Revision)
		}
		for _, l := range source.Leases {
			if !slices.ContainsFunc(target.Leases, func(got kv.LeaseState) bool { return got.Lease == l.Lease && got.TTL == l.TTL && got.Left >= l.Left }) {
				return fmt.Errorf("the leases %v lack %v", target.Leases, l)
			}
		}
		source.retired, target.firstEra = a.Elapsed(), max(target.firstEra, source.Era)
		pairs = append(pairs, within(source.Pairs, to.Span)...)
		limited = limited || source.Limits == target.Limits
	}
	if !limited {
		return fmt.Errorf("no source has the limits %v", target.Limits)
	}
	if !slices.Equal(target.Pairs, pairs) {
		return fmt.Errorf("it has %d pairs that differ from the %d of its sources: %v, expected %v", len(target.Pairs), len(pairs), target.Pairs, pairs)
	}
	return nil
}

// checkPhase demands that only the owner of a key serves it.
func (a *audit) checkPhase(t *transition) error {
	owns, was := a.current.Version == 0 || has(a.current.Serving, t.number), &t.before
	paused := was.Phase == shard.Draining || was.Phase == shard.Frozen
	switch {
	case t.Era < was.Era || t.Epoch < was.Epoch || t.Handoff < was.Handoff:
		return fmt.Errorf("its era, epoch and handoff go back from %d, %d, %d to %d, %d, %d", was.Era, was.Epoch, was.Handoff, t.Era, t.Epoch, t.Handoff)
	case t.serves() && !owns, t.Phase >= shard.Retired && owns:
		return fmt.Errorf("it is %v, but the owners are %v", t.Phase, a.current.Serving)
	case paused && t.Phase == shard.Serving && has(a.current.targets(), was.Handoff):
		return fmt.Errorf("it resumes, but handoff %d was not aborted", was.Handoff)
	case !t.serves() && len(t.Branches) > 0, was.Phase == shard.Draining && len(t.Branches) > len(was.Branches):
		return fmt.Errorf("it is %v, and has the branches %v", t.Phase, t.Branches)
	case t.Phase == shard.Dropped || was.Phase == shard.Filling:
	case !was.serves() && (t.Era != was.Era || t.Revision != was.Revision || t.Limits != was.Limits || !slices.Equal(t.Leases, was.Leases)):
		return fmt.Errorf("it changes while it is %v", was.Phase)
	case t.loads():
		return errors.New("it accepts a part of a copy after it has begun to serve")
	}
	return nil
}

func (t *transition) loads() bool {
	switch t.command.(type) {
	case shard.Create, shard.Load, shard.Sync:
		return t.answer.Outcome == shard.Done
	}
	return false
}

// checkDrained demands that a node that was removed has no replica.
func (a *audit) checkDrained(id machine.NodeID) {
	for _, sh := range slices.Concat(a.current.Serving, a.current.Retired, a.current.targets()) {
		if slices.Contains(sh.Nodes, id) {
			a.Failf(handoffRules, "node %d was removed, but shard %d is on %v", id, sh.Number, sh.Nodes)
		}
	}
}
