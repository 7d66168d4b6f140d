package lobby

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/creation"
)

// decide surveys the Peers, and applies the rules.
func (l *Lobby) decide(ctx context.Context, accepted string) ([]survey.Response, clusterid.Decision) {
	c := &l.config
	own := c.Describe()
	targets := slices.DeleteFunc(survey.Sought(c.Node.Peers), func(t survey.Target) bool { return t.ID == c.Node.ID })
	result := c.Client.Ask(ctx, targets)

	var reports []clusterid.Report
	for _, r := range result.Responses {
		report := r.Report()
		report.OtherSettings = l.compareSettings(own, r.Description)
		reports = append(reports, report)
	}
	slices.SortFunc(reports, func(a, b clusterid.Report) int { return cmp.Compare(a.ID, b.ID) })

	wiped := l.checkWiped()
	facts := clusterid.Facts{
		Stage:         clusterid.Waiting,
		Self:          survey.Response{Description: own}.Report(),
		MembersChange: c.Node.MembersChange,
		SelfCreates:   c.SelfCreates && wiped == nil,
		Accepted:      accepted,
		Incompatible:  result.Incompatible,
	}
	d := clusterid.Decide(facts, reports)
	switch {
	case d.Proposal != "" && wiped != nil:
		d.Reason = wiped
	case d.Action == clusterid.Wait && len(result.Errors) > 0:
		d.Reason = fmt.Errorf("%w; %w", d.Reason, result.FirstError())
	}
	return result.Responses, d
}

// compareSettings returns an error unless the handshake with a node would succeed.
func (l *Lobby) compareSettings(own, theirs *survey.Description) error {
	// The transport accepts a known peer that sends no text. A Dynamic host always sends one.
	compared := l.config.Node.Dynamic || own.Settings != "" && theirs.Settings != ""
	if compared && own.Settings != theirs.Settings {
		return fmt.Errorf("%w: node %d has %q, node %d has %q", settings.ErrDiffer, own.Node, own.Settings, theirs.Node, theirs.Settings)
	}
	return settings.CompareNodes(own.Node, own.Shared, theirs.Node, theirs.Shared)
}

// Handle executes a request of an init. If that has created the node's cluster, the response
// has an obstacle until all initial members have stored it. Otherwise they would depend on
// this node's disk.
func (l *Lobby) Handle(ctx context.Context, request creation.Request) creation.Response {
	response := l.attempt(ctx, request.Accepted)
	if !response.Exists || request.Accepted == "" || request.Accepted != response.ClusterID {
		return response
	}
	if err := l.checkMembers(ctx); err != nil {
		response.Obstacle = err.Error()
	}
	return response
}

// checkMembers returns an error unless all initial members have stored this node's cluster.
func (l *Lobby) checkMembers(ctx context.Context) error {
	own := l.config.Describe()
	var targets []survey.Target
	for _, id := range own.Nodes {
		if id != own.Node {
			targets = append(targets, survey.Target{ID: id, Address: own.Addresses[id]})
		}
	}
	responses := l.config.Client.Ask(ctx, targets).Responses
	for _, member := range targets {
		hasStored := func(r survey.Response) bool { return r.Node == member.ID && r.ClusterID == own.ClusterID }
		if !slices.ContainsFunc(responses, hasStored) {
			return fmt.Errorf("node %d has not stored the cluster yet, and does so once it reaches a member", member.ID)
		}
	}
	return nil
}
