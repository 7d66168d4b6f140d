package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	sharding "github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// data describes how the members come to have each kind of data of a named node that
// was removed. If its data directory has a group that is missing here, the node sets its
// files aside, and does not erase them.
func (c *Config) data() roster.Data {
	return roster.Data{
		// The first shard is the last to remove a node: see Store.reconfigure.
		IsLog: isShardGroup,
		Couriers: map[uint64]func(*host.Host) (roster.Courier, error){
			causalGroup:   c.causalCourier,
			eventualGroup: c.eventualCourier,
		},
	}
}

// explainRemoval replaces the remedy in the error of a node that was removed. That of
// a log is to empty the data directory, which may have the only copy of a write here.
func (s *Store) explainRemoval(err error) error {
	if !errors.Is(err, replicated.ErrRemoved) {
		return err
	}
	switch {
	case s.named != nil:
		return fmt.Errorf("cluster: node %d was %w: restart it on its data directory, "+
			"and it hands over its writes and joins with a new node ID", s.id, replicated.ErrRemoved)
	case errors.Is(s.deliveryErr, errClosedEarly):
		return fmt.Errorf("cluster: node %d was %w: if it was unreachable during its removal, "+
			"start it once more, so that it hands over its last writes", s.id, replicated.ErrRemoved)
	case s.deliveryErr == nil:
		return fmt.Errorf("cluster: node %d was %w, and the members have its writes: "+
			"to reuse this machine, join with a new node ID and an empty data directory", s.id, replicated.ErrRemoved)
	}
	return fmt.Errorf("cluster: node %d was %w, and its data directory may have the only copy of causal and eventual writes: %s",
		s.id, replicated.ErrRemoved, s.deliveryErr.Error())
}

func isShardGroup(group uint64) bool {
	return group >= 1 && group <= sharding.MaxNumber
}

func (c *Config) causalCourier(h *host.Host) (roster.Courier, error) {
	// Without peers, the node does not fetch the writes that it has missed.
	alone := []machine.NodeID{h.Identity().Node}
	store, err := causal.Start(h, causal.Config{ID: causalGroup, Nodes: alone, Logger: c.Logger})
	return causalCourier{store}, err
}

func (c *Config) eventualCourier(h *host.Host) (roster.Courier, error) {
	store, err := eventual.StartInCluster(private.Key{}, h, c.eventual())
	if err != nil {
		return nil, err
	}
	// Its ring is outdated, so the node must give up nobody's data.
	store.SetApprover(private.Key{}, func([]machine.NodeID) bool { return false })
	return eventualCourier{store}, nil
}

// causalCourier implements roster.Courier. It has no doubts, because a member shows a causal
// write in its vector only after it has applied that write, and all earlier ones.
type causalCourier struct{ *causal.Store }

func (c causalCourier) Deliver(ctx context.Context, members []machine.NodeID) (doubt string, _ error) {
	return "", c.Store.Deliver(ctx, private.Key{}, members)
}

// eventualCourier implements roster.Courier.
type eventualCourier struct{ *eventual.Store }

func (c eventualCourier) Deliver(ctx context.Context, members []machine.NodeID) (doubt string, _ error) {
	return c.Store.Deliver(ctx, private.Key{}, members)
}
