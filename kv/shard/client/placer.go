package client

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/internal/placement"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The times of the placer, in intervals.
const (
	// A new placer listens before it plans.
	listenIntervals = 2
	// A node without a report is suspect.
	suspectIntervals = 4
	// A new shard's load is not yet known, and one whose handoff was aborted rests.
	settleIntervals = 10
	// A handoff is aborted if a source has no leader.
	leaderlessIntervals = 8
)

// maxHandoffs is how many handoffs a node takes part in at a time.
const maxHandoffs = 4

// placer turns reports into commands for the directory. It does no I/O, and runs
// on the leader of the first group. Losing its state only delays decisions.
type placer struct {
	mu sync.Mutex
	// since is when this node's term began.
	term  uint64
	since time.Time
	heard map[machine.NodeID]heard
	// shards has each serving shard.
	shards    map[int]history
	transfers []placement.Transfer
}

type heard struct {
	*report
	// at is the time of the report, and direct that of the last one that was not
	// relayed. Only those show health: a node on a detour cannot share a group with
	// this one.
	at, direct time.Time
}

// history has the times at which a shard was first seen, was last the source of a
// handoff, last had a leader, and last ran on all its nodes that report. It also
// has its recent load.
type history struct {
	born, busy, led, whole time.Time
	load                   placement.Average
}

// hear records a report, and returns the transfers that its node is to make.
func (p *placer) hear(now time.Time, r *report) (response []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.heard == nil {
		p.heard = map[machine.NodeID]heard{}
	}
	h := heard{r, now, now}
	if r.relayed {
		h.direct = p.heard[r.node].direct
	}
	p.heard[r.node] = h
	p.transfers = slices.DeleteFunc(p.transfers, func(t placement.Transfer) bool {
		leads := slices.ContainsFunc(r.shards, func(u usage) bool { return u.leads && u.number == t.Shard })
		if leads && p.hasReplica(t.To, t.Shard) {
			response = wire.AppendUint(wire.AppendUint(response, t.Shard), t.To)
		}
		return leads
	})
	return response
}

// hasReplica reports whether a node's last report has a shard. A shard takes no
// writes during a transfer, and one to a node without the replica only times out.
func (p *placer) hasReplica(id machine.NodeID, number int) bool {
	h, known := p.heard[id]
	return known && slices.ContainsFunc(h.shards, func(u usage) bool { return u.number == number })
}

// survey is the input of one plan.
type survey struct {
	*directory.Directory
	config   *Config
	members  []replicated.Member
	term     uint64
	now      time.Time
	interval time.Duration
}

// within reports whether t is at most that many intervals ago.
func (s *survey) within(t time.Time, intervals time.Duration) bool {
	return !t.IsZero() && s.now.Sub(t) <= intervals*s.interval
}

// overdue reports whether t is more than Placement.DeadAfter ago.
func (s *survey) overdue(t time.Time) bool {
	return s.now.Sub(t) > cmp.Or(s.config.DeadAfter, DefaultDeadAfter)
}

// plan returns the commands for the directory, and the voters that its group
// should have, or nil.
func (p *placer) plan(s *survey) (commands []directory.Command, voters []machine.NodeID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.term != s.term {
		p.term, p.since, p.shards, p.transfers = s.term, s.now, nil, nil
	}
	if s.within(p.since, listenIntervals) {
		return nil, nil
	}
	nodes, fresh := p.nodes(s)
	if factor := agreedFactor(fresh); factor != 0 && factor != s.Factor {
		return []directory.Command{directory.SetFactor{Factor: factor}}, nil
	}
	shards, middles := p.describe(s, fresh)
	var running []placement.Handoff
	for _, h := range s.Handoffs {
		if slices.ContainsFunc(h.Waiting, func(n int) bool { return !s.within(p.shards[n].led, leaderlessIntervals) }) {
			commands = append(commands, directory.Abort{Handoff: h.ID()})
		}
		r := placement.Handoff{From: h.From()}
		for _, to := range h.To {
			r.To = append(r.To, to.Nodes)
		}
		running = append(running, r)
	}
	settings := placement.Settings{
		Factor: s.Factor, ShardBytes: max(0, cmp.Or(s.config.ShardBytes, DefaultShardBytes)), ShardLoad: s.config.ShardLoad,
		LeaderRegion: s.config.LeaderRegion, MaxHandoffs: maxHandoffs,
	}
	var handoffs []placement.Handoff
	handoffs, p.transfers = placement.Plan(settings, nodes, shards, running)
	for _, h := range handoffs {
		c := directory.Begin{From: h.From, To: h.To}
		if len(h.To) == 2 {
			c.Splits = shard.Splits{middles[h.From[0]]}
		}
		commands = append(commands, c)
	}
	return commands, placement.Voters(settings, nodes, votersOf(s.members))
}

func votersOf(members []replicated.Member) (voters []machine.NodeID) {
	for _, m := range members {
		if m.Kind == replicated.Voter {
			voters = append(voters, m.ID)
		}
	}
	return voters
}

// nodes describes the members, and returns their recent reports, oldest first.
func (p *placer) nodes(s *survey) (nodes []placement.Node, fresh []heard) {
	members := map[machine.NodeID]bool{}
	for _, m := range s.members {
		members[m.ID] = true
		h, known := p.heard[m.ID]
		if !known { // it has just joined, or this placer is new
			h = heard{report: &report{}}
		}
		n := placement.Node{ID: m.ID, Zone: h.zone, Region: h.region}
		silent, leaves := !s.within(h.direct, suspectIntervals), slices.Contains(s.Leaving, m.ID)
		if s.within(h.at, suspectIntervals) {
			fresh = append(fresh, h)
		}
		switch {
		case silent && leaves: // as a Dead node, it might keep replicas
			continue
		case silent && s.overdue(h.direct) && s.overdue(p.since):
			n.Health = placement.Dead
		case silent:
			n.Health = placement.Suspect
		case leaves:
			n.Health = placement.Leaving
		}
		nodes = append(nodes, n)
	}
	maps.DeleteFunc(p.heard, func(id machine.NodeID, _ heard) bool { return !members[id] })
	slices.SortStableFunc(fresh, func(a, b heard) int { return a.at.Compare(b.at) })
	return nodes, fresh
}

// agreedFactor returns the factor of all nodes that set one, or 0 if they differ.
func agreedFactor(fresh []heard) (factor int) {
	for _, h := range fresh {
		if factor = cmp.Or(factor, h.factor); h.factor != 0 && h.factor != factor {
			return 0
		}
	}
	return factor
}

// describe describes the serving shards, and returns the keys that halve them.
func (p *placer) describe(s *survey, fresh []heard) (shards []placement.Shard, middles map[int]string) {
	reported, middles := map[int]placement.Shard{}, map[int]string{}
	for _, h := range fresh {
		for _, u := range h.shards {
			sh := reported[u.number]
			if sh.Load += float64(u.load); u.leads {
				sh.Leader, sh.Bytes, sh.Splittable, middles[u.number] = h.node, int64(u.bytes), u.middle != "", u.middle
			}
			reported[u.number] = sh
		}
	}
	var all []machine.NodeID
	for _, m := range s.members {
		all = append(all, m.ID)
	}
	histories := map[int]history{}
	for _, serving := range s.Serving {
		sh := reported[serving.Number]
		h, known := p.shards[serving.Number]
		if !known {
			h = history{born: s.now, led: s.now, whole: s.now}
		}
		if sh.Leader != 0 {
			h.led = s.now
			h.load.Add(sh.Load)
		}
		sh.Load = h.load.Sustained()
		if s.HandoffOf(serving.Number) != nil {
			h.busy = s.now
		}
		lacks := func(id machine.NodeID) bool {
			return s.within(p.heard[id].direct, suspectIntervals) && !p.hasReplica(id, serving.Number)
		}
		if !slices.ContainsFunc(serving.Nodes, lacks) {
			h.whole = s.now
		}
		sh.MustMove = s.overdue(h.whole) && !s.within(h.whole, settleIntervals) // a handoff renews all replicas
		histories[serving.Number] = h
		if sh.Number, sh.Nodes = serving.Number, serving.Nodes; sh.Nodes == nil {
			sh.Nodes, sh.MustMove = all, true
		}
		_, sh.Pinned = slices.BinarySearch(s.config.Splits, serving.Span.Key)
		sh.Young, sh.Busy = s.within(h.born, settleIntervals), s.within(h.busy, settleIntervals)
		shards = append(shards, sh)
	}
	p.shards = histories
	return shards, middles
}
