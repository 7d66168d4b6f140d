package roster

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/clusterid"
)

// Arrive waits until the node may run its groups, or until ctx ends. Only a node with a
// new address and new seeds has to wait. Call it after [Roster.Opened].
func (r *Roster) Arrive(ctx context.Context, h *host.Host) error {
	reported := r.rt.Now()
	for s := r.last; ; s = r.survey(ctx) {
		d := clusterid.Decide(r.arrivalFacts(), reports(s.cards))
		if d.Action == clusterid.Serve {
			h.Locate(addresses(within(r.stored.Cluster, s.cards)))
			return r.storePlace()
		}
		if err := h.Err(); err != nil {
			return err
		}
		if s.incompatible != nil {
			d.Reason = fmt.Errorf("%w; %w", s.incompatible, d.Reason)
		}
		if ctx.Err() != nil {
			return fmt.Errorf("the node %q was waiting for its cluster: %w: %w", r.config.Name, d.Reason, ctx.Err())
		}
		if r.rt.Since(reported) >= reportInterval {
			r.config.Logger.Warn("the node is waiting for its cluster", "reason", d.Reason)
			reported = r.rt.Now()
		}
		r.pause(ctx, busyInterval)
	}
}

func (r *Roster) arrivalFacts() clusterid.Facts {
	self := r.card()
	return clusterid.Facts{
		Stage:   clusterid.Arriving,
		Self:    self.Report,
		Moved:   r.hasMoved(),
		Members: slices.Sorted(maps.Keys(self.with([]card{self}).Names)),
	}
}

// hasMoved returns clusterid.Facts.Moved.
func (r *Roster) hasMoved() bool {
	last := r.stored.Place
	if last.Address == "" || last.Address == r.config.Advertise {
		return false
	}
	// Such a founder has to change its seed with its address.
	wasOwnSeed := slices.Equal(last.Seeds, []string{last.Address})
	if wasOwnSeed && slices.Equal(r.config.Seeds, []string{r.config.Advertise}) {
		return false
	}
	kept := func(seed string) bool { return slices.Contains(r.config.Seeds, seed) }
	return !slices.ContainsFunc(last.Seeds, kept)
}

func (r *Roster) storePlace() error {
	next := r.stored
	next.Place = place{Address: r.config.Advertise, Seeds: r.config.Seeds}
	return r.store(next)
}
