package cluster

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/logrules"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// watcher checks the steps of one group in one process.
type watcher struct {
	c        *Cluster
	p        *sim.Process
	rules    *logrules.Node
	refusals map[[2]uint64][]time.Duration // by session and sequence number
}

func (c *Cluster) watch(p *sim.Process, group uint64, durable machine.Durable) sim.Watcher {
	start := p.Now()
	rules := c.rulesOf(p, group).Watch(p.Machine.ID, durable, func() time.Duration { return p.Since(start) })
	return (&watcher{c, p, rules, map[[2]uint64][]time.Duration{}}).step
}

// rulesOf returns the rules of a group. A node is checked by itself if it was
// started by mistake or as a tool, or if the application has created the group.
func (c *Cluster) rulesOf(p *sim.Process, group uint64) *logrules.Group {
	g := &logrules.Group{Chain: c.w.Setting("log") == "chain", Members: c.members, Failf: c.w.Failf}
	s := c.starts[p.Machine.ID]
	switch election := c.w.Election(); { // these repeat the product's values on purpose
	case g.Chain:
		g.Lease = election / 4
	case s == nil || !s.leases:
	case c.w.Setting("log") == "multipaxos":
		g.Lease = election/2 - election/20
	default:
		g.Lease = election / 2
	}
	if s == nil || s.process != p || s.mistake != nil || group > uint64(max(c.app.Groups, 1)) {
		return g
	}
	if c.rules[group] == nil {
		c.rules[group] = g
	}
	return c.rules[group]
}

func (c *Cluster) backed(durable machine.Durable, to machine.NodeID, m machine.Message) bool {
	return logrules.Backed(durable, to, m, c.w.Setting("log") == "chain")
}

func (r *watcher) step(in machine.Input, m machine.Machine, out *machine.Output) {
	n, ok := m.(replog.Node)
	if !ok {
		return
	}
	self, led, voters := r.p.Machine.ID, r.rules.Leads(), r.rules.Voters()
	r.rules.Check(in, n, out)
	_, in = machine.Reading(in)
	if out.Empty() {
		r.checkRetries(in)
		return
	}
	received, _ := in.(machine.Receive)
	if m, ok := received.Message.(machine.PartMessage); ok {
		r.c.receiving[self] = m.Part().Offset+m.Part().Length < m.Part().Blob.Size
	}
	if led && r.c.app.Read != nil && !slices.Equal(voters, r.rules.Voters()) && r.c.Node(self) != nil {
		r.c.app.Read(r.c.Node(self))
	}
}

// maxRefusals bounds the attempts at one command in a second. Delays that double from
// 5 ms allow 10.
const maxRefusals = 15

// checkRetries counts how often the log refuses the same command.
func (r *watcher) checkRetries(in machine.Input) {
	var entries []string
	request, _ := in.(machine.Request)
	switch op := request.Op.(type) {
	case raft.Propose:
		entries = []string{op.Data}
	case multipaxos.Propose:
		entries = []string{op.Data}
	case raft.ProposeAll:
		entries = op.Data
	case multipaxos.ProposeAll:
		entries = op.Data
	}
	for _, data := range entries {
		r.countRefusal(data)
	}
}

func (r *watcher) countRefusal(data string) {
	entry := DecodeEntry(data)
	if shared, ok := entry.(SharedEntry); ok {
		entry = shared.Command
	}
	if c, ok := entry.(rsm.Command); ok && c.Data != "" { // probes have no data, and share their numbers
		key, now := [2]uint64{c.Session, c.Seq}, r.c.w.Elapsed()
		r.refusals[key] = append(slices.DeleteFunc(r.refusals[key], func(at time.Duration) bool { return now-at > time.Second }), now)
		if len(r.refusals[key]) > maxRefusals {
			r.c.w.Failf("retries back off", "%s refuses command %d of session %d more than %d times in a second", r.p.Name, c.Seq, c.Session, maxRefusals)
		}
	}
}
