package group

import (
	"context"
	"errors"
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

var errNoListing = errors.New("the keys were not listed in time, or the rings differ")

// flush brings the trusted peers up to date before a shutdown. It uses only messages that
// all releases serve. A store that is too large to list in time relies on anti-entropy,
// which goes on meanwhile. If both fail, the writes are still on this node's disk.
func (s *Store) flush(ctx context.Context) {
	ctx, cancel := s.rt.WithTimeout(ctx, flushTimeout)
	defer cancel()
	for s.writers.Load() > 0 && ctx.Err() == nil {
		s.rt.Sleep(settlePause)
	}

	v := s.peers.view.Load()
	own := s.allKeysOf(ctx, v, s.id)
	var wg sched.WaitGroup
	for _, peer := range v.ring.Nodes {
		if peer.ID == s.id || slices.Contains(v.suspects, peer.ID) {
			continue
		}
		wg.Go(s.rt, func() {
			if err := s.flushTo(ctx, v, peer.ID, own); err != nil {
				s.logger.Info("stopping although a peer may lack some writes of this node", "peer", peer.ID, "error", err)
			}
		})
	}
	wg.Wait(s.rt)
}

func (s *Store) flushTo(ctx context.Context, v *view, peer machine.NodeID, own listing) error {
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
