package group

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

const (
	flushTimeout = 5 * time.Second
	// flushKeys is how many keys are sent between two round trips, which keep the send
	// queue short.
	flushKeys = 16
)

const notHandedOver = "a peer may lack this node's last eventual writes: restart the node to pass them on"

var (
	errNoListing = errors.New("the keys were not listed in time, or the rings differ")
	errSuspected = errors.New("the peer does not respond")
)

// flush brings the trusted peers up to date before a shutdown. A store that is too large
// to list in time relies on anti-entropy, which goes on meanwhile. If both fail, it warns.
// The writes are still on this node's disk.
func (s *Store) flush(ctx context.Context) {
	ctx, cancel := s.rt.WithTimeout(ctx, flushTimeout)
	defer cancel()
	for s.writers.Load() > 0 && ctx.Err() == nil {
		s.rt.Sleep(settlePause)
	}

	v := s.peers.view.Load()
	own := s.allKeysOf(ctx, v, s.id)
	var wg sched.WaitGroup
	var incomplete atomic.Bool
	for _, peer := range v.ring.Nodes {
		if peer.ID == s.id {
			continue
		}
		wg.Go(s.rt, func() {
			if err := s.flushTo(ctx, v, peer.ID, own); err != nil && s.sharesKeys(v, peer.ID) {
				incomplete.Store(true)
				s.logger.Warn(notHandedOver, "peer", peer.ID, "error", err)
			}
		})
	}
	wg.Wait(s.rt)
	if incomplete.Load() {
		return
	}
	if err := s.awaitHandoffs(ctx); err != nil {
		s.logger.Warn(notHandedOver, "error", err)
	}
}

// sharesKeys reports whether this node and a peer own a partition together.
func (s *Store) sharesKeys(v *view, peer machine.NodeID) bool {
	for p := range s.config.Partitions {
		owners := v.placement.Owners(p)
		if slices.Contains(owners, s.id) && slices.Contains(owners, peer) {
			return true
		}
	}
	return false
}

// awaitHandoffs waits until the owners have what this node holds for them. No listing
// shows a deletion among that.
func (s *Store) awaitHandoffs(ctx context.Context) error {
	for {
		status, err := s.Status(ctx)
		switch {
		case err != nil:
			return err
		case status.Holding == 0:
			return nil
		case ctx.Err() != nil:
			return fmt.Errorf("it still holds data of %d partitions for other nodes", status.Holding)
		}
		s.rt.Sleep(settlePause)
	}
}

func (s *Store) flushTo(ctx context.Context, v *view, peer machine.NodeID, own listing) error {
	if slices.Contains(v.suspects, peer) {
		return errSuspected
	}
	// The writes that are on their way must arrive first, or they would be sent again.
	if err := s.roundTrip(ctx, peer); err != nil {
		return err
	}
	theirs := s.allKeysOf(ctx, v, peer)
	if own.failed() || theirs.failed() {
		return errNoListing
	}
	for keys := range slices.Chunk(v.differingKeys(s.id, peer, own.keys, theirs.keys), flushKeys) {
		if err := s.sendKeys(ctx, keys); err != nil {
			return err
		}
		if err := s.roundTrip(ctx, peer); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) allKeysOf(ctx context.Context, v *view, node machine.NodeID) listing {
	var pages atomic.Int64
	return s.listingOf(ctx, node, list{epoch: v.epoch}, &pages)
}

// differingKeys returns the keys of a peer for which this node may have newer values.
func (v *view) differingKeys(self, peer machine.NodeID, own, theirs []listed) []string {
	unmatched := map[string]uint64{}
	for _, k := range own {
		if v.owns(peer, k.key) {
			unmatched[k.key] = k.siblings
		}
	}
	for _, k := range theirs {
		if siblings, has := unmatched[k.key]; has && siblings == k.siblings {
			delete(unmatched, k.key)
		} else if v.owns(self, k.key) { // this node may have deleted it
			unmatched[k.key] = k.siblings
		}
	}
	return slices.Sorted(maps.Keys(unmatched))
}

func (v *view) owns(node machine.NodeID, key string) bool {
	return slices.Contains(v.placement.Owners(v.placement.Partition(key)), node)
}

// sendKeys sends this node's entries of some keys to their owners.
func (s *Store) sendKeys(ctx context.Context, keys []string) error {
	for _, key := range keys {
		// A delete without a context replaces nothing, but sends the entry like any write.
		resend := host.Request{Op: eventual.Write{Key: key, Delete: true}, Cancel: eventual.Cancel{}}
		if err := failure(s.runner.Do(ctx, resend)); err != nil {
			return err
		}
	}
	return nil
}

// inOrder hides the method by which a note overtakes earlier messages.
type inOrder struct{ machine.Data }

// roundTrip requests an empty page of keys, behind all earlier messages to a peer.
func (s *Store) roundTrip(ctx context.Context, peer machine.NodeID) error {
	send := func(id machine.RequestID) {
		s.group.Tell(peer, inOrder{list{id: id, from: cursor{partition: s.config.Partitions}}})
	}
	_, err := s.runner.Do(ctx, host.Request{Send: send, ReadOnly: true})
	return err
}
