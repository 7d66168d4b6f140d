package roster

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// A node learns in two ways that it runs on an old copy of its disk. A follower
// learns it from its leader (exposedBy). A node that was the only voter has no
// leader but itself, and learns it from any member (overtakenBy).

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

func (r *Roster) publishLost(members map[machine.NodeID]uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lost = members
}

// membership is a committed membership of a log.
type membership struct {
	Index  uint64           `json:"index"`
	Voters []machine.NodeID `json:"voters"`
}

// updated returns the membership of a view if that is committed and later, or else m.
func (m membership) updated(v View) membership {
	if v.Changing || v.Index <= m.Index {
		return m
	}
	later := membership{Index: v.Index}
	for _, member := range v.Members {
		if member.Active {
			later.Voters = append(later.Voters, member.ID)
		}
	}
	return later
}

// overtakenBy returns a member's card which proves that this node runs on an old
// copy of its disk. No membership can be committed without the only voter, so that
// voter's log has them all. The log must have been read after the cards.
func overtakenBy(self card, log *Log, others []card) (card, bool) {
	if log == nil || !log.OnlyVoter {
		return card{}, false
	}
	for _, c := range others {
		if !c.Cluster.equal(self.Cluster) || c.Committed.Index <= log.Membership {
			continue
		}
		// The card itself may be of an old copy that has served. That must not displace
		// a longer history, in which this node has got its vote since the copy was made.
		longer := c.Committed.Index > log.Last
		if longer || slices.Contains(c.Committed.Voters, self.ID) {
			return c, true
		}
	}
	return card{}, false
}

// CheckLog fails with host.ErrRejected if the survey of Enter has shown that a
// recovered log is an old copy. Call it before the log runs: the only voter elects
// itself at once, and would accept writes beside its cluster.
func (r *Roster) CheckLog(log *Log) error {
	if member, ok := overtakenBy(r.card(), log, r.last.cards); ok {
		return r.recordOvertaken(member)
	}
	return nil
}

// recordOvertaken stores the evidence of overtakenBy, since the member may be silent
// at the next start. It returns the error with which the node stops.
func (r *Roster) recordOvertaken(member card) error {
	stop := fmt.Errorf("the node is %w: it is the only voter in its log, but %q knows a later membership, so its data directory is an old copy: "+
		"restart it, and it sets its data aside and joins with a new node ID", host.ErrRejected, member.Name)
	next := r.stored
	next.Overtaken = true
	return errors.Join(stop, r.store(next))
}
