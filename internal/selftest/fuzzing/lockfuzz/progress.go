package lockfuzz

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
	"github.com/tenet-go/tenet/lock"
)

// The table has no timers: it makes progress only with further commands. So these
// properties let a new client ask a copy of the table for each lock.
var progress = []explore.Property{
	withNewcomer("each waiter gets the lock if the holders release it", holdersRelease),
	withNewcomer("a lock passes on if its clients vanish", clientsVanish),
	{Name: "no request waits for a lock that has room for it", Kind: explore.Eventually, Holds: lockmodel.NoNeedlessWait},
}

// newcomer is a client that has asked for a lock.
type newcomer struct {
	table   *lock.Table
	name    string
	session uint64
}

// request is the ID of the newcomer's only request.
const request = 1

func withNewcomer(property string, holds func(*newcomer) error) explore.Property {
	return explore.Property{Name: property, Kind: explore.Eventually, Holds: func(w *explore.World) error {
		_, _, service := lockmodel.ServiceOf(w.Nodes[0])
		for _, name := range lockmodel.Names() {
			n := &newcomer{table: service.Table(), name: name}
			n.session = n.apply(lock.Command{Op: lock.Open{TTL: 1}}).Session
			n.apply(lock.Command{Op: lock.Acquire{Session: n.session, Request: request, Name: name, Limit: 1}})
			if err := holds(n); err != nil {
				return fmt.Errorf("the lock %q: %w", name, err)
			}
		}
		return nil
	}}
}

func (n *newcomer) apply(c lock.Command) lock.Answer {
	return answerOf(n.table.Apply(0, c.Encode()))
}

func (n *newcomer) standing(session, request uint64) lock.Outcome {
	return answerOf(n.table.Query(lock.Standing{Session: session, Request: request}.Encode())).Outcome
}

// answerOf returns the outcome Malformed for an answer that cannot be decoded.
func answerOf(encoded string) lock.Answer {
	a, err := lock.DecodeAnswer(encoded)
	if err != nil {
		return lock.Answer{}
	}
	return a
}

// holdersRelease releases the requests in their order. No time passes, so no
// expiry makes up for a lost handover.
func holdersRelease(n *newcomer) error {
	var told []lock.Handover
	for _, r := range n.table.Queue(n.name) {
		if outcome := n.standing(r.Session, r.Request); outcome != lock.Granted {
			return fmt.Errorf("all earlier requests are released, but that of session %d is %v", r.Session, outcome)
		}
		hasWaited := r.Grant.Token == 0
		isThis := func(h lock.Handover) bool { return h.Session == r.Session && h.Request == r.Request }
		if hasWaited && !slices.ContainsFunc(told, isThis) {
			return fmt.Errorf("session %d gets the lock, but no handover tells it so", r.Session)
		}
		n.apply(lock.Command{Op: lock.Release{Session: r.Session, Request: r.Request}})
		told = append(told, n.table.Handed()...)
	}
	if left := n.table.Queue(n.name); len(left) > 0 {
		return fmt.Errorf("all requests are released, but the table still has %+v", left)
	}
	return nil
}

// clientsVanish lets ticks pass, in which only the newcomer renews its session.
func clientsVanish(n *newcomer) error {
	var longest uint64
	for _, s := range n.table.State().Sessions {
		longest = max(longest, s.TTL)
	}
	// The tick of the last renewal does not count.
	for range longest + 1 {
		tick, _ := n.table.Time()
		n.apply(lock.Command{Stamp: lock.Stamp{Seen: tick}, Op: lock.Renew{Session: n.session}})
	}
	if outcome := n.standing(n.session, request); outcome != lock.Granted {
		return fmt.Errorf("the other clients have been silent for %d ticks, but a new request is %v", longest+1, outcome)
	}
	return nil
}
