package founding

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// ErrNoResponse is host.ErrNoResponse.
var ErrNoResponse = errors.New("none of its peers responds")

// join completes a new node's identity from the responses of running nodes, and stores
// what they know about their peers.
func (s Start) join(id identity.Identity) (identity.Identity, error) {
	descriptions, err := s.fetchDescriptions()
	if err != nil {
		return id, fmt.Errorf("host: node %d cannot join: %w", s.Node.ID, err)
	}
	id.Origin = descriptions[0].Origin
	id.Nodes = descriptions[0].Nodes
	id.Restored = descriptions[0].Restored

	directoryIDs := map[machine.NodeID]string{}
	addresses := map[machine.NodeID]string{}
	for _, d := range descriptions {
		if err := s.checkJoinable(id, d); err != nil {
			return id, fmt.Errorf("host: node %d cannot join: %w", s.Node.ID, err)
		}
		maps.Copy(directoryIDs, d.DirectoryIDs)
		maps.Copy(addresses, d.Addresses)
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

// fetchDescriptions returns the descriptions of the peers that respond, by ascending
// node ID. It fails if none does.
func (s Start) fetchDescriptions() ([]*survey.Description, error) {
	others := nodeset.Filter(s.Node.Nodes(), func(id machine.NodeID) bool { return id != s.Node.ID })
	if len(others) == 0 {
		return nil, errors.New("it has no peers, expected the address of a running node")
	}
	byNode, err := s.Client.FetchEach(context.Background(), others, s.Node.Peers)
	if len(byNode) == 0 {
		return nil, fmt.Errorf("%w: %w", ErrNoResponse, err)
	}
	var descriptions []*survey.Description
	for _, id := range nodeset.Sorted(byNode) {
		descriptions = append(descriptions, byNode[id])
	}
	return descriptions, nil
}

// checkJoinable returns why a node with this identity cannot join a peer's cluster, or
// nil.
func (s Start) checkJoinable(id identity.Identity, d *survey.Description) error {
	c := s.Node
	if d.Origin != id.Origin || !slices.Equal(d.Nodes, id.Nodes) {
		return fmt.Errorf("its peers belong to different clusters named %q, expected one cluster", c.Cluster)
	}
	if own := c.SettingsText(id); own != d.Settings {
		return fmt.Errorf("its settings are %q, and the cluster has %q", own, d.Settings)
	}
	if err := settings.Compare(c.Shared, "at this node", d.Shared, "in the cluster"); err != nil {
		return err
	}
	if d.Knows(c.ID) || slices.Contains(d.Nodes, c.ID) {
		return fmt.Errorf("%w; an empty data directory needs a new one", hostapi.ErrUsedID)
	}
	return nil
}
