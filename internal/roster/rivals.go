package roster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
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
	if caller, ok := k.recentRival(); ok {
		others = append(slices.Clone(others), caller)
	}
	_ = confrontRivals(k.host, self.Cluster, others) // the host reports it
}

func (r *Roster) publishLost(members map[machine.NodeID]uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lost = members
}

// recentRival returns the last caller from another cluster, if it still calls.
func (r *Roster) recentRival() (card, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rival, r.rt.Since(r.rivalAt) < 3*idleInterval
}

// exposedBy returns a leader's card which proves that this node runs on an old copy
// of its disk: its log ends before a committed entry that it has acknowledged.
func exposedBy(self card, log *Log, others []card) (card, bool) {
	for _, c := range others {
		if c.Cluster.equal(self.Cluster) && log != nil && log.Last < c.Lost[self.ID] {
			return c, true
		}
	}
	return card{}, false
}

// abandon stops a node on an old copy of its disk. Its next start is as on an empty one.
func (k *keeper) abandon(leader card) {
	if err := k.markAside(); err != nil {
		k.config.Logger.Warn("the node runs on an old copy of its data directory, and cannot store that", "error", err)
		return
	}
	k.host.Internal(private.Key{}).Fail(fmt.Errorf("the node is %w: the leader %q has shown that its data directory is an old copy: "+
		"restart it, and it sets its data aside and joins with a new node ID", host.ErrRejected, leader.Name))
}

// GiveUpID stores a new node ID, after the host has failed with hostapi.ErrUsedID.
// The disk is then a copy from a time when the node had an ID, but no data yet. It
// returns the error with which the node stops.
func (r *Roster) GiveUpID() error {
	unlock, err := r.config.Folder.Lock()
	if err != nil {
		return fmt.Errorf("lock the data directory %s: %w", r.config.Dir, err)
	}
	used := r.stored.ID
	if err := errors.Join(r.store(r.successor()), unlock()); err != nil {
		return err
	}
	return fmt.Errorf("the node is %w: they have known its node ID %d with data, so its data directory is an old copy: "+
		"restart it, and it joins with a new node ID", host.ErrRejected, used)
}

// lost returns card.Lost. The cluster must not need the members that it gives up.
func lost(v View, log *Log, cards []card) map[machine.NodeID]uint64 {
	if log == nil || len(log.Lost) == 0 || v.Changing {
		return nil
	}
	active, sound := 0, 0
	for _, m := range v.Members {
		if !m.Active {
			continue
		}
		active++
		serves := slices.ContainsFunc(cards, func(c card) bool { return c.ID == m.ID && c.Serving })
		if m.ID == v.Leader || serves && log.Lost[m.ID] == 0 {
			sound++
		}
	}
	if 2*sound <= active {
		return nil
	}
	return log.Lost
}
