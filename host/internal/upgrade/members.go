package upgrade

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// takeCensus asks the other members. A process may run other groups than its peers, so the
// members of each member count too.
func takeCensus(ctx context.Context, client survey.Client, own *survey.Description) *census {
	c := &census{known: []*survey.Description{own}, asked: map[machine.NodeID]bool{own.Node: true}}
	for targets := c.nextTargets(); len(targets) > 0; targets = c.nextTargets() {
		responses, _ := client.FetchEach(ctx, targets) // the verdict names those that are missing
		c.add(targets, responses)
	}
	return c
}

// findMembers returns the responses of the other members that run this release. It fails
// unless all members do.
func findMembers(ctx context.Context, client survey.Client, own *survey.Description) ([]survey.Response, error) {
	c := takeCensus(ctx, client, own)
	return c.upgraded, errors.Join(c.verdict(), ctx.Err())
}

// census collects what the members of a cluster say about themselves and each other.
type census struct {
	// known has the description of this node, and of each member that has responded.
	known    []*survey.Description
	asked    map[machine.NodeID]bool
	upgraded []survey.Response
	// old are the members that run release 7, and silent those that have not responded.
	old, silent []machine.NodeID
}

// nextTargets returns the members that a known node lists, and that were not asked yet.
func (c *census) nextTargets() (targets []survey.Target) {
	for _, d := range c.known {
		for _, id := range d.Members {
			if !c.asked[id] {
				c.asked[id] = true
				targets = append(targets, survey.Target{ID: id, Address: d.Addresses[id]})
			}
		}
	}
	return targets
}

func (c *census) add(targets []survey.Target, responses []survey.Response) {
	for _, target := range targets {
		i := slices.IndexFunc(responses, func(r survey.Response) bool { return r.Target.ID == target.ID })
		switch {
		case i < 0 || !c.isMember(responses[i]):
			c.silent = append(c.silent, target.ID)
		case responses[i].Upgrade == "":
			c.old = append(c.old, target.ID)
		default:
			c.known = append(c.known, responses[i].Description)
			c.upgraded = append(c.upgraded, responses[i])
		}
	}
}

// isMember is false if another node, or one of another cluster, has taken the address.
func (c *census) isMember(r survey.Response) bool {
	if r.Node != r.Target.ID || r.Origin != c.known[0].Origin || clusterid.Differ(r.ClusterID, c.known[0].ClusterID) {
		return false
	}
	return !slices.ContainsFunc(c.known, func(d *survey.Description) bool {
		return d.Knows(r.Node) && d.DirectoryIDs[r.Node] != r.DirectoryID()
	})
}

// verdict returns why the upgrade cannot be final yet, or nil.
func (c *census) verdict() error {
	var obstacles []error
	for _, id := range c.old {
		obstacles = append(obstacles, fmt.Errorf("node %d runs release 7: upgrade it", id))
	}
	for _, id := range c.silent {
		if !c.hasNeverStarted(id) {
			obstacles = append(obstacles, fmt.Errorf("node %d does not respond, so it may run release 7: start it with this release, or remove it", id))
		}
	}
	return errors.Join(obstacles...)
}

// hasNeverStarted reports whether all nodes that have responded confirm that they have never
// met a founder. It has no data then, and cannot lose any by being refused.
func (c *census) hasNeverStarted(id machine.NodeID) bool {
	return !slices.ContainsFunc(c.known, func(d *survey.Description) bool {
		return !slices.Contains(d.Nodes, id) || d.Knows(id)
	})
}
