package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// manage founds the directory if the configuration asks for one. From then on it
// reports, and runs the placer while this node leads the first group.
func (n *node) manage() {
	if warned := false; n.config.ReplicationFactor > 0 {
		n.every(n.static, n.interval/4, func() {
			if !n.leads(n.first) {
				return
			}
			ctx, cancel := n.step()
			defer cancel()
			if err := n.found(ctx); errors.Is(err, replicated.ErrVersion) && !warned {
				warned = true
				n.logger.Warn("ReplicationFactor takes effect when all nodes are running", "error", err)
			}
		})
	}
	<-sched.Wait(n.rt, n.static.Done())
	if n.server.Host().Identity().Repaired {
		n.spawn(&n.loops, n.declareNew)
	}
	n.spawn(&n.loops, n.sweep)
	n.spawn(&n.loops, n.followAddresses)
	n.spawn(&n.loops, n.upgrade)
	n.spawn(&n.loops, n.forgetOverdue)
	n.spawn(&n.loops, func() { n.every(n.life, n.interval, n.place) })
	last := n.rt.Now()
	n.every(n.life, n.interval, func() {
		now := n.rt.Now()
		n.report(now.Sub(last))
		last = now
	})
}

// upgrade enables what needs latestVersion, when this node leads the first group.
func (n *node) upgrade() {
	pending, done := context.WithCancel(n.life)
	defer done()
	try := func() {
		ctx, cancel := n.step()
		defer cancel()
		if n.leads(n.first) && n.leaveSeriesZero(ctx) == nil {
			done()
		}
	}
	try()
	n.every(pending, settleIntervals*n.interval, try)
}

// declareNew tells the server of a repaired node which shards it cannot have had
// before the repair.
func (n *node) declareNew() {
	err := n.first.catchUp(n.life)
	if err == nil {
		err = n.server.DeclareNew(n.config.FirstGroup + uint64(n.first.directory.Load().Next))
	}
	if err != nil && n.life.Err() == nil {
		n.logger.Error("this repaired node must be readmitted to each new shard", "error", err)
	}
}

// every calls f periodically until ctx ends.
func (s *Store) every(ctx context.Context, period time.Duration, f func()) {
	ticker := s.rt.NewTicker(period)
	defer ticker.Stop()
	for {
		select {
		case <-sched.Case(s.rt, ticker.C):
			f()
		case <-sched.Wait(s.rt, ctx.Done()):
			return
		}
	}
}

// sweepPeriod is how long the connection to a shard may be idle, at least.
const sweepPeriod = 15 * time.Second

// sweep closes idle connections until the store is closed. A new connection costs
// two log entries for its session. So a connection may be idle for a second for
// each shard, up to 20 minutes, which bounds the rate of that cost.
func (s *Store) sweep() {
	var waited time.Duration
	s.every(s.life, sweepPeriod, func() {
		s.silent.Clear()
		t := s.table.Load()
		if waited += sweepPeriod; waited < min(time.Duration(len(t.Serving))*time.Second, 20*time.Minute) {
			return
		}
		waited = 0
		for _, sh := range t.Shards() {
			t.routes[sh.Number].sweep()
		}
	})
}

// found founds the directory, unless there is one. The static shards are open.
func (n *node) found(ctx context.Context) error {
	_, err := n.first.node.DoVersion(ctx, version, encode(directory.Found{Splits: n.config.Splits, Factor: n.config.ReplicationFactor}))
	return err
}

// place runs the placer once.
func (n *node) place() {
	leader, term := n.first.node.Leader()
	if leader != n.id || n.ahead() != nil {
		return
	}
	members := n.members()
	commands, voters := n.placer.plan(&survey{n.first.directory.Load(), &n.config, members, term, n.rt.Now(), n.interval})
	n.together(len(commands), func(i int) {
		if c, begins := commands[i].(directory.Begin); begins {
			n.logger.Info("beginning a handoff", "from", c.From, "to", c.To)
		}
		n.tell(commands[i]) // the next plan repeats it if it is still needed
	})
	if len(voters) > 0 {
		n.adjustVoters(votersOf(members), voters)
	}
}

// adjustVoters takes one step toward the wanted voters of the first group.
func (n *node) adjustVoters(have, want []machine.NodeID) {
	ctx, cancel := n.step()
	defer cancel()
	var err error
	if at := slices.IndexFunc(want, func(id machine.NodeID) bool { return !slices.Contains(have, id) }); at >= 0 {
		err = n.first.node.Promote(ctx, want[at])
	} else if at := slices.IndexFunc(have, func(id machine.NodeID) bool { return !slices.Contains(want, id) }); at >= 0 {
		err = n.first.node.Demote(ctx, have[at])
	}
	if err != nil && n.life.Err() == nil {
		n.logger.Warn("cannot change the voters of the directory", "voters", have, "wanted", want, "error", err)
	}
}
