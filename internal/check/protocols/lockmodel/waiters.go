package lockmodel

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/lock"
)

// Names returns the names of the locks of all systems.
func Names() []string { return slices.Clone(names[:]) }

// NoNeedlessWait returns an error if the first waiter of a lock is compatible with
// its holders. It knows the limits of requests from their clients, so no message may be
// in flight.
func NoNeedlessWait(w *explore.World) error {
	_, _, service := ServiceOf(w.Nodes[0])
	table := service.Table()
	for _, name := range names {
		var limits []uint64
		for _, r := range table.Queue(name) {
			limits = append(limits, cmp.Or(limitOf(w, r), 1)) // other clients than contenders use 1
			if r.Grant.Token != 0 {
				continue
			}
			if canShare(limits) {
				return fmt.Errorf("session %d waits for the lock %q, although it and the holders have the limits %v", r.Session, name, limits)
			}
			break
		}
	}
	return nil
}

// holdersAreCompatible ignores a holder whose client has sent its release.
func holdersAreCompatible(w *explore.World) error {
	table := w.Nodes[0].Innermost().(*Guarded).Table()
	for _, name := range names {
		var limits []uint64
		for _, r := range table.Queue(name) {
			if limit := limitOf(w, r); r.Grant.Token != 0 && limit != 0 {
				limits = append(limits, limit)
			}
		}
		if limits != nil && !canShare(limits) {
			return fmt.Errorf("the holders of the lock %q have the limits %v", name, limits)
		}
	}
	return nil
}

// limitOf returns the limit of a request, or 0 if no contender has it.
func limitOf(w *explore.World, r lock.Handover) uint64 {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		c, contends := n.Innermost().(*contender)
		if !contends {
			continue
		}
		for _, own := range [...]lock.Acquire{c.request, c.other} {
			if own.Session == r.Session && own.Request == r.Request {
				return own.Limit
			}
		}
	}
	return 0
}

// canShare reports whether requests with these limits may hold a lock together.
func canShare(limits []uint64) bool {
	smallest, largest := slices.Min(limits), slices.Max(limits)
	if largest == lock.Unlimited {
		return smallest == lock.Unlimited
	}
	return uint64(len(limits)) <= smallest
}
