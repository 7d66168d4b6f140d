package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// plan is the store's decision about its nodes. It is kept as JSON in the log of the
// first shard, and changes only by compare-and-swap. That shard's leader executes it.
type plan struct {
	// Serial counts the decisions. A plan that is not in the log has 0.
	Serial uint64
	// Members is the target of the change in progress, by ID. Without one it is nil,
	// and the members are those of the first shard.
	Members []Member `json:",omitempty"`
	// Leaving are the nodes that the latest change removes, or no longer adds.
	Leaving []machine.NodeID `json:",omitempty"`
	// Ring has the owners of the eventual keys. nil leaves the ring as it is.
	Ring []ring.Node `json:",omitempty"`
	// Dead are the members that are left out of Ring until they return.
	Dead []ring.Node `json:",omitempty"`
	// Regions has the region that each member has announced. ByRegion means that the
	// eventual keys are spread over those, instead of the zones of Ring.
	Regions  map[machine.NodeID]string `json:",omitempty"`
	ByRegion bool                      `json:",omitempty"`
	// Removed are the latest nodes that have handed over their data. From then on,
	// their removal cannot be undone.
	Removed []machine.NodeID `json:",omitempty"`
	// Awaited is a leaving node that must hand over its data, however long it is silent.
	Awaited machine.NodeID `json:",omitempty"`
	// Refused is why a log has rejected the last change.
	Refused string `json:",omitempty"`

	// stored is the text in the log that this plan was read from.
	stored string
}

// A storedPlan is the form of a plan in the log. Its Ring is the one that the
// eventual store installs, and so has the regions as its zones if ByRegion is set.
// Logs and the nodes of release 7 have this form.
type storedPlan struct {
	plan
	// Zones is the plan's own Ring, if ByRegion is set.
	Zones []ring.Node `json:",omitempty"`
}

func (p *plan) encode() string {
	stored := storedPlan{plan: *p}
	if p.ByRegion {
		stored.Zones = p.Ring
		stored.Ring = p.owners()
	}
	text, _ := json.Marshal(stored) // no field can fail
	return string(text)
}

func decodePlan(text string) plan {
	var stored storedPlan
	_ = json.Unmarshal([]byte(text), &stored) // it is from decide, or empty
	p := stored.plan
	p.stored = text
	if stored.Zones != nil {
		p.Ring = stored.Zones
	}
	return p
}

// keptRemovals is how many earlier removals a plan remembers.
const keptRemovals = 64

var (
	errSuperseded = errors.New("a later membership change has replaced this one")
	errChanging   = errors.New("another membership change is in progress")
)

// plan returns a copy of the last plan that this node has applied.
func (s *Store) plan() plan { return decodePlan(s.shards.Register(private.Key{}).Value()) }

// currentPlan is a linearizable read of the plan.
func (s *Store) currentPlan(ctx context.Context) (plan, error) {
	if err := s.first.Read(ctx, func() {}); err != nil {
		return plan{}, fmt.Errorf("%w; %s", err, lostMajority)
	}
	return s.plan(), nil
}

// confirm returns an error unless p is the current plan.
func (s *Store) confirm(ctx context.Context, p plan) error {
	current, err := s.currentPlan(ctx)
	if err == nil && current.stored != p.stored {
		return errSuperseded
	}
	return err
}

// decide stores a modified plan, or returns errSuperseded if the original is outdated.
func (s *Store) decide(ctx context.Context, p plan) error {
	p.Serial++
	swapped, err := s.shards.Register(private.Key{}).Swap(ctx, p.stored, p.encode())
	if err == nil && !swapped {
		return errSuperseded
	}
	return err
}

// retarget replaces the change in progress. Dead members stay out of the ring if it
// has enough nodes without them.
func (p *plan) retarget(present []machine.NodeID, members []Member, replicas int) {
	if p.Members != nil {
		present = slices.Concat(present, p.Leaving, idsOf(ringOf(p.Members)))
	}
	p.Leaving = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(present))), func(id machine.NodeID) bool { return isMember(members, id) })
	alive, dead := partition(ringOf(members), func(id machine.NodeID) bool { return inRing(p.Dead, id) })
	if len(alive) < replicas {
		alive, dead = ringOf(members), nil
	}
	p.Members, p.Ring, p.Dead, p.Refused = members, alive, dead, ""
	if isMember(members, p.Awaited) {
		p.Awaited = 0
	}
	p.Removed = slices.DeleteFunc(p.Removed, func(id machine.NodeID) bool { return isMember(members, id) })
}

// removes reports whether the change in progress leaves a node out.
func (p *plan) removes(id machine.NodeID) bool { return p.Members != nil && !isMember(p.Members, id) }

// gone returns the nodes that the last change has removed, if it is complete.
func (p *plan) gone() []machine.NodeID {
	if p.Members != nil {
		return nil
	}
	// Leaving also has the nodes of an addition that was undone before they were members.
	return slices.DeleteFunc(slices.Clone(p.Leaving), func(id machine.NodeID) bool { return !slices.Contains(p.Removed, id) })
}

// awaits reports whether the store must not give up a node's eventual keys.
func (p *plan) awaits(id machine.NodeID) bool {
	return inRing(p.Ring, id) || id == p.Awaited && !slices.Contains(p.Removed, id)
}

func isMember(members []Member, id machine.NodeID) bool {
	return slices.ContainsFunc(members, func(m Member) bool { return m.ID == id })
}

func inRing(nodes []ring.Node, id machine.NodeID) bool {
	return slices.ContainsFunc(nodes, func(n ring.Node) bool { return n.ID == id })
}

func ringOf(members []Member) (nodes []ring.Node) {
	for _, m := range members {
		nodes = append(nodes, ring.Node{ID: m.ID, Zone: m.Zone})
	}
	return nodes
}

func idsOf(nodes []ring.Node) (ids []machine.NodeID) {
	for _, n := range nodes {
		ids = append(ids, n.ID)
	}
	return ids
}

// zonesOf returns the zone of each node in the last ring that has it.
func zonesOf(rings ...[]ring.Node) map[machine.NodeID]string {
	zones := map[machine.NodeID]string{}
	for _, n := range slices.Concat(rings...) {
		zones[n.ID] = n.Zone
	}
	return zones
}

func sameRing(a, b []ring.Node) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(n ring.Node) bool { return !slices.Contains(b, n) })
}

func partition(nodes []ring.Node, matches func(machine.NodeID) bool) (others, matching []ring.Node) {
	for _, n := range nodes {
		if matches(n.ID) {
			matching = append(matching, n)
		} else {
			others = append(others, n)
		}
	}
	return others, matching
}
