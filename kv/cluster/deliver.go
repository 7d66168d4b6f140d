package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// A node with an ID that was removed while it was down or partitioned has missed the hand-over
// of Change. It makes up for that when it learns of its removal.

const (
	// deliveryTimeout is how long the node tries before it stops. Its next start goes on.
	deliveryTimeout = time.Minute
	// attemptTimeout is how long it waits for one list of members.
	attemptTimeout = 5 * time.Second
	// attemptPause is the time between two attempts.
	attemptPause = 200 * time.Millisecond
)

// errClosedEarly means that Close has interrupted deliver. That is usual after a Change.
var errClosedEarly = errors.New("the node was closed")

// deliver gives the members the causal and eventual writes of this node, which was removed.
// Its error has the remedy.
func (s *Store) deliver(open context.Context) error {
	s.isRemoved.Store(true)
	// Its ring is outdated, so the node must give up nobody's data.
	s.eventual.SetApprover(private.Key{}, func([]machine.NodeID) bool { return false })

	ctx, cancel := s.rt.WithTimeout(open, deliveryTimeout)
	defer cancel()
	for {
		doubt, err := s.tryToDeliver(ctx)
		if err == nil && doubt != "" {
			return fmt.Errorf("keep it, because %s", doubt)
		}
		if err == nil {
			return nil
		}
		select {
		case <-sched.Case(s.rt, ctx.Done()):
			if open.Err() != nil {
				return errClosedEarly
			}
			return fmt.Errorf("restart it while the members run, and it hands them over: %w", err)
		case <-sched.Wait(s.rt, s.rt.After(attemptPause)):
		}
	}
}

// tryToDeliver is roster.Courier.Deliver for both kinds of keys.
func (s *Store) tryToDeliver(ctx context.Context) (doubt string, _ error) {
	members, err := s.askForMembers(ctx)
	if err != nil {
		return "", err
	}
	ctx, cancel := s.rt.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	var ids []machine.NodeID
	addresses := map[machine.NodeID]string{}
	for _, m := range members {
		ids = append(ids, m.ID)
		addresses[m.ID] = m.Address
	}
	// This also tells the host where the members are that it has never met.
	if err := s.causal.SetPeers(ctx, addresses); err != nil {
		return "", err
	}
	if err := s.causal.Deliver(ctx, private.Key{}, ids); err != nil {
		return "", err
	}
	return s.eventual.Deliver(ctx, private.Key{}, ids)
}

// askForMembers returns the members according to the first node that knows of the removal.
func (s *Store) askForMembers(ctx context.Context) ([]Member, error) {
	client := s.peerClient()
	defer client.calls.Close()
	h := s.server.Host()
	for _, id := range h.Addressed() {
		if id == s.id {
			continue
		}
		var members []Member
		soon, cancel := s.rt.WithTimeout(ctx, attemptTimeout)
		response, err := client.callAt(soon, h.AddressOf(id), callMembers, arguments{}.encode())
		cancel()
		if err == nil {
			err = readJSON(response, &members)
		}
		if err == nil && len(members) > 0 && !isMember(members, s.id) {
			return members, nil
		}
	}
	return nil, errors.New("no member responds")
}
