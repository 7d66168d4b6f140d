package group

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// The first shard has removed the node, so "tenet node remove" would not find it. Any
// change of the whole store makes its other parts follow the first shard.
var errInRing = errors.New("the node is still in the ring: " +
	`if that lasts, complete its removal by running "tenet node add" for a current member`)

// Deliver is for Tenet's own kv/cluster. A node that has been removed calls it to wait
// until the owners have its keys, tombstones and hints. From then on, the node
// coordinates no writes. The store must be one of [StartInCluster].
//
// A doubt is the reason why the node must keep its files nevertheless: the owners may
// have dropped values, and no further call would change that.
//
// Unlike [Store.HasLeft], it does not wait for suspects if a write quorum has the data.
// The successor of this node may be the spare without which those cannot be replaced.
func (s *Store) Deliver(ctx context.Context, _ private.Key, members []machine.NodeID) (doubt string, _ error) {
	s.stopping.Store(true)
	s.requestRing(members)
	err := s.awaitAcknowledgments(ctx)
	if err == nil {
		doubt, err = s.audit(ctx)
	}
	if err != nil {
		return "", fmt.Errorf("eventual: deliver the keys of node %d: %w", s.id, err)
	}
	return doubt, nil
}

func (s *Store) awaitAcknowledgments(ctx context.Context) error {
	var pending error
	for {
		// The result is passed on a channel, since the function may run after Look has failed.
		result := make(chan error, 1)
		err := s.group.Look(ctx, func(m machine.Machine) { result <- s.undelivered(m.(*eventual.Node)) })
		if err != nil {
			return errors.Join(pending, err)
		}
		pending = <-sched.Wait(s.rt, result)
		if pending == nil {
			return nil
		}
		select {
		case <-sched.Case(s.rt, ctx.Done()):
			return fmt.Errorf("%w: %w", pending, outcome.ContextErr(ctx))
		case <-sched.Wait(s.rt, s.rt.After(settlePause)):
		}
	}
}

// requestRing makes the members send their ring, if that is later than this node's. The
// machine contacts only the nodes of its own ring, and all of those may be gone.
func (s *Store) requestRing(members []machine.NodeID) {
	// The machine responds to a packet of a later ring with nothing but its own ring,
	// and so does the member then.
	later := eventual.Packet{
		Epoch:    eventual.Epoch{Version: math.MaxInt32},
		Messages: []eventual.Message{eventual.Digest{}},
	}
	for _, id := range members {
		s.host.Internal(private.Key{}).Receive(s.number, id, later)
	}
}

// undelivered returns why the node's data may still be needed, or nil.
func (s *Store) undelivered(n *eventual.Node) error {
	if n.Data().Ring().Has(s.id) {
		return errInRing
	}
	suspects := s.peers.view.Load().suspects
	for p := range s.config.Partitions {
		if !n.Holds(p) { // it had no data, or all owners have acknowledged it
			continue
		}
		handed := s.handed(n, p)
		var lacking []machine.NodeID
		onlySuspects := true
		for _, id := range n.Data().Placement().Owners(p) {
			if !slices.Contains(handed, id) {
				lacking = append(lacking, id)
				onlySuspects = onlySuspects && slices.Contains(suspects, id)
			}
		}
		if !onlySuspects || len(handed) < s.quorums().Write {
			return fmt.Errorf("the owners %v have not acknowledged partition %d", lacking, p)
		}
	}
	return nil
}
