package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// A ring has one level of failure domains. To spread the eventual keys over regions,
// the store installs a ring that has the regions as its zones. That is an ordinary
// change of the ring.

// minRegions is the fewest regions of which one can fail without the loss of a
// majority. With fewer, zones protect better.
const minRegions = 3

// owners returns the ring that the plan wants installed.
func (p *plan) owners() []ring.Node {
	if !p.ByRegion {
		return p.Ring
	}
	nodes := slices.Clone(p.Ring)
	for i, n := range nodes {
		// A new member may not have announced its region yet.
		nodes[i].Zone = cmp.Or(p.Regions[n.ID], n.Zone)
	}
	return nodes
}

// announceRegion keeps this node's region in the plan, until the node stops.
func (s *Store) announceRegion() {
	for s.pause(context.Background(), time.Second) {
		p := s.plan()
		if p.Regions[s.id] == s.region || p.removes(s.id) || !slices.Contains(s.memberIDs(), s.id) {
			continue
		}
		if p.Regions == nil {
			p.Regions = map[machine.NodeID]string{}
		}
		p.Regions[s.id] = s.region
		ctx, cancel := s.rt.WithTimeout(context.Background(), 5*s.server.Config().ElectionTimeout)
		_ = s.decide(ctx, p) // the next round repeats it
		cancel()
	}
}

// adoptRegions decides whether the ring follows the regions, while p is the plan.
func (s *Store) adoptRegions(ctx context.Context, p plan) {
	for s.pause(ctx, time.Second) {
		next := p.withRegionsOf(s.memberIDs())
		if next.ByRegion == p.ByRegion && len(next.Regions) == len(p.Regions) {
			return
		}
		if next.Ring == nil {
			status, err := s.eventual.Status(ctx)
			if err != nil {
				return
			}
			next.Ring = status.Nodes
		}
		if s.decide(ctx, next) == nil && next.ByRegion != p.ByRegion {
			s.server.Config().Logger.Info("moving the eventual keys to other failure domains", "byRegion", next.ByRegion)
		}
	}
}

// withRegionsOf returns the plan with the regions of the given members only, and
// with ByRegion as those call for.
func (p *plan) withRegionsOf(members []machine.NodeID) plan {
	next := *p
	next.Regions = map[machine.NodeID]string{}
	for _, id := range members {
		if region := p.Regions[id]; region != "" {
			next.Regions[id] = region
		}
	}
	distinct := slices.Compact(slices.Sorted(maps.Values(next.Regions)))
	// A member without a Region announces nothing. The first move waits for all
	// members, so that the keys move only once.
	complete := len(next.Regions) == len(members)
	next.ByRegion = len(distinct) >= minRegions && (complete || p.ByRegion)
	return next
}
