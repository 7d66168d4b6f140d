package processes

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
)

// run is the faultrun.Workload.
type run struct {
	// death and restart are the timeouts for detecting these events.
	death, restart time.Duration

	cluster *processtest.Cluster
	crashes int // that were detected
}

func (r *run) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%d crashes among %d members: all others detected each crash and each restart, and all members are alive at the end", r.crashes, memberCount),
		evidence.Figures{"crashes": r.crashes}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	r.cluster = c.Cluster
	decks := c.Decks(
		[]processtest.Fault{processtest.Pause, processtest.PowerFailure, processtest.RollingRestart},
		[]processtest.Fault{processtest.OneWayPartition, processtest.Partition, processtest.SlowLink},
	)
	random := c.Random(100)
	c.Start(ctx)
	c.Repeat(ctx, func() {
		victim := c.Members[random.IntN(memberCount)]
		r.crash(ctx, victim)
		r.crash(ctx, victim) // the check of the first restart can be weaker: see later
		c.Suffer(ctx, faultTime, decks)
		r.await(ctx, faultrun.Healed, processtest.HealTime, c.Members, func(m detector.Member) bool { return m.Status == detector.Alive })
	})
	return nil
}

// crash kills a member, and restarts it once all others report it dead.
func (r *run) crash(ctx context.Context, victim *processtest.Member) {
	others := slices.DeleteFunc(slices.Clone(r.cluster.Members), func(m *processtest.Member) bool { return m == victim })
	victim.Kill()
	var died detector.Incarnation
	r.await(ctx, fmt.Sprintf("member %d was killed", victim.ID), r.death, others, func(m detector.Member) bool {
		if m.ID == victim.ID {
			died = max(died, m.Incarnation)
		}
		return m.ID != victim.ID || m.Status == detector.Dead
	})
	if ctx.Err() != nil {
		return
	}
	r.crashes++
	victim.Start(ctx)
	r.await(ctx, fmt.Sprintf("member %d restarted (dead in %v)", victim.ID, died), r.restart, others, func(m detector.Member) bool {
		return m.ID != victim.ID || m.Status == detector.Alive && later(m.Incarnation, died)
	})
}

// later reports whether i belongs to a restart after incarnation dead. Members
// assume the first incarnation for a peer that they have never heard from. That
// peer may have crashed before its restart counter was durable, and then it
// reuses the counter's first value.
func later(i, dead detector.Incarnation) bool {
	if dead == detector.NewIncarnation(1, 0) {
		return i > dead
	}
	return i.Life() > dead.Life()
}

// await waits until right holds for all entries in the member lists of asked.
func (r *run) await(ctx context.Context, event string, limit time.Duration, asked []*processtest.Member, right func(detector.Member) bool) {
	faultrun.Expect(ctx, r.cluster, limit, event, func(ctx context.Context) error {
		for _, m := range asked {
			answer, err := m.Ask(ctx, "")
			var members []detector.Member
			if err == nil {
				err = json.Unmarshal([]byte(answer), &members)
			}
			if err == nil && len(members) != memberCount {
				err = fmt.Errorf("it knows %d members of %d", len(members), memberCount)
			}
			if err != nil {
				return fmt.Errorf("member %d: %w", m.ID, err)
			}
			for _, other := range members {
				if !right(other) {
					return fmt.Errorf("member %d reports %v", m.ID, other)
				}
			}
		}
		return nil
	})
}
