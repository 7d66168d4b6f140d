package roster

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/private"
)

func recovered(origin string) bool { return datadir.Recoveries(origin) > 0 }

// confrontRivals lets the host apply its rule for two clusters, which is the same
// with and without names. The host stops if it returns an error.
func confrontRivals(h *host.Host, own cluster, cards []card) error {
	var rivals []string
	for _, c := range cards {
		if c.Cluster.rivals(own) {
			rivals = append(rivals, c.Address)
		}
	}
	if len(rivals) == 0 {
		return nil
	}
	return h.Internal(private.Key{}).CompareClusters(rivals)
}

// checkStanding stops the node if it must not go on in its cluster, or with its data.
func (k *keeper) checkStanding(ctx context.Context, self card, others []card) {
	if defects(self, others) {
		k.host.Internal(private.Key{}).Fail(fmt.Errorf("%w, and this node was never admitted to its own: restart it, and it joins the restored or recovered one", host.ErrTwoClusters))
		return
	}
	log := k.service.Log(ctx)
	k.publishLost(lost(k.service.View(), log, where(others, func(c card) bool { return c.Cluster.equal(self.Cluster) })))
	if leader, ok := exposedBy(self, log, others); ok {
		k.abandon(leader)
		return
	}
	if member, ok := overtakenBy(self, log, others); ok {
		k.host.Internal(private.Key{}).Fail(k.recordOvertaken(member))
		return
	}
	if caller, ok := k.recentRival(); ok {
		others = append(slices.Clone(others), caller)
	}
	_ = confrontRivals(k.host, self.Cluster, others) // the host reports it
}

// recentRival returns the last caller from another cluster, if it still calls.
func (r *Roster) recentRival() (card, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rival, r.rt.Since(r.rivalAt) < 3*idleInterval
}
