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
	keysOf := func(node machine.NodeID) listing {
		return s.listingOf(ctx, node, list{epoch: v.epoch}, new(atomic.Int64))
	}
	own := keysOf(s.id)
	var wg sched.WaitGroup
	for _, peer := range v.ring.Nodes {
		if peer.ID == s.id || slices.Contains(v.suspects, peer.ID) {
			continue
		}
		wg.Go(s.rt, func() {
			err := errNoListing
			if theirs := keysOf(peer.ID); !own.failed() && !theirs.failed() {
				err = s.sendKeys(ctx, peer.ID, v.differingKeys(s.id, peer.ID, own.keys, theirs.keys))
			}
			// Even after an error, the writes that are on their way should arrive.
			if err = errors.Join(err, s.roundTrip(ctx, peer.ID)); err != nil {
				s.logger.Info("stopping although a peer may lack some writes of this node", "peer", peer.ID, "error", err)
			}
		})
	}
	wg.Wait(s.rt)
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

// sendKeys sends this node's entries of some keys to their owners, at the pace of a peer.
func (s *Store) sendKeys(ctx context.Context, peer machine.NodeID, keys []string) error {
	for i, key := range keys {
		// A delete without a context replaces nothing, but sends the entry like any write.
		resend := host.Request{Op: eventual.Write{Key: key, Delete: true}, Cancel: eventual.Cancel{}}
		if err := failure(s.runner.Do(ctx, resend)); err != nil {
			return err
		}
		if (i+1)%flushKeys == 0 {
			if err := s.roundTrip(ctx, peer); err != nil {
				return err
			}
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
