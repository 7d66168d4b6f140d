package roster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// This file collects the evidence on which a node that has started gives up its cluster
// or its data directory.

// maxRivals bounds the nodes of other clusters that the host surveys.
const maxRivals = 64

// checkStanding stops the node if it must not go on in its cluster, or with its data.
func (k *keeper) checkStanding(ctx context.Context, self card, s survey) {
	log := k.service.Log(ctx) // after the survey, so that no card is ahead of it
	k.publishLost(lost(k.service.View(), log, within(self.Cluster, s.cards)))
	if err := k.checkLog(self, log, s.cards); err != nil {
		k.host.Internal(private.Key{}).Fail(err)
		return
	}
	_ = k.compareClusters(k.host, self.Cluster, s) // the host reports it
}

// CheckLog fails with host.ErrRejected if the survey of Enter has shown that a
// recovered log is an old copy. Call it before the log runs: the only voter elects
// itself at once, and would accept writes beside its cluster.
func (r *Roster) CheckLog(log *Log) error { return r.checkLog(r.card(), log, r.last.cards) }

// checkLog returns the error with which the node stops, or nil.
func (r *Roster) checkLog(self card, log *Log, others []card) error {
	facts := clusterid.Facts{Stage: clusterid.Replicating, Self: self.Report, Log: log}
	d := clusterid.Decide(facts, reports(others))
	switch {
	case d.Action == clusterid.SetAside: // at the next start, when the files are closed
		return errors.Join(d.Reason, r.markAside())
	case d.Outdated:
		next := r.stored
		next.Overtaken = true
		return errors.Join(d.Reason, r.store(next))
	}
	return d.Reason
}

// compareClusters tells the host to which other clusters the seeds lead. The host stops if
// it returns an error.
func (r *Roster) compareClusters(h *host.Host, own clusterid.Cluster, s survey) error {
	rivals := where(s.cards, func(c card) bool { return c.Listed && c.Cluster.Rivals(own) })
	return h.Internal(private.Key{}).CompareClusters(reports(rivals[:min(len(rivals), maxRivals)]))
}

// GiveUpID stores a new node ID, after the host has failed with clusterid.ErrUsedID.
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
		serves := slices.ContainsFunc(cards, func(c card) bool { return c.ID == m.ID && c.Quorum })
		if m.ID == v.Leader || serves && log.Lost[m.ID] == 0 {
			sound++
		}
	}
	if 2*sound <= active {
		return nil
	}
	return log.Lost
}

func (r *Roster) publishLost(members map[machine.NodeID]uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lost = members
}

// committed returns the membership of a view if that is committed and later, or else m.
func committed(m clusterid.Membership, v View) clusterid.Membership {
	if v.Changing || v.Index <= m.Index {
		return m
	}
	later := clusterid.Membership{Index: v.Index}
	for _, member := range v.Members {
		if member.Active {
			later.Voters = append(later.Voters, member.ID)
		}
	}
	return later
}
