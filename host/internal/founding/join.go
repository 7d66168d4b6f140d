package founding

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// ErrNoResponse is host.ErrNoResponse.
var ErrNoResponse = errors.New("none of its peers responds")

// join completes a new node's identity from the responses of running nodes, and stores
// what they know about their peers.
func (s Start) join(id identity.Identity) (identity.Identity, error) {
	members, err := s.findMembers()
	if err != nil {
		return id, fmt.Errorf("host: node %d cannot join: %w", s.Node.ID, err)
	}
	id.Origin = members[0].Origin
	id.Nodes = members[0].Nodes
	id.ClusterID = ""
	id.Restored = members[0].Restored
	id.Final = slices.ContainsFunc(members, func(r survey.Response) bool { return r.Upgrade == control.UpgradeFinal })

	directoryIDs := map[machine.NodeID]string{}
	addresses := map[machine.NodeID]string{}
	for _, r := range members {
		if err := s.compareSettings(id, r.Description); err != nil {
			return id, fmt.Errorf("host: node %d cannot join: %w", s.Node.ID, err)
		}
		id.ClusterID = cmp.Or(id.ClusterID, r.ClusterID) // some may not have stored it yet
		maps.Copy(directoryIDs, r.DirectoryIDs)
		maps.Copy(addresses, r.Addresses)
	}
	err = errors.Join(
		metafile.WriteJSON(s.Dir, layout.PeersFile, directoryIDs),
		metafile.WriteJSON(s.Dir, layout.AddressesFile, addresses),
	)
	if err != nil {
		return id, fmt.Errorf("host: store the cluster's peers: %w", err)
	}
	return id, nil
}

// findMembers returns the responses of the cluster that the node joins. There is at
// least one.
func (s Start) findMembers() ([]survey.Response, error) {
	targets := slices.DeleteFunc(survey.Sought(s.Node.Peers), func(t survey.Target) bool { return t.ID == s.Node.ID })
	if len(targets) == 0 {
		return nil, errors.New("it has no peers, expected the address of a running node")
	}
	responses, err := s.Client.FetchEach(context.Background(), targets)
	if len(responses) == 0 {
		return nil, fmt.Errorf("%w: %w", ErrNoResponse, err)
	}
	var reports []clusterid.Report
	for _, r := range responses {
		reports = append(reports, r.Report())
	}
	d := clusterid.Decide(clusterid.Facts{Stage: clusterid.Joining, Self: clusterid.Report{ID: s.Node.ID}}, reports)
	if d.Action != clusterid.Join {
		return nil, d.Reason
	}
	return slices.DeleteFunc(responses, func(r survey.Response) bool {
		return !slices.ContainsFunc(d.Peers, func(peer clusterid.Report) bool { return peer.Address == r.Target.Address })
	}), nil
}

// compareSettings returns an error unless a node with this identity has a peer's settings.
func (s Start) compareSettings(id identity.Identity, d *survey.Description) error {
	if own := s.Node.SettingsText(id); own != d.Settings {
		return fmt.Errorf("its settings are %q, and the cluster has %q", own, d.Settings)
	}
	return settings.Compare(s.Node.Shared, "at this node", d.Shared, "in the cluster")
}
