package admission

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/internal/directoryid"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// isolation returns an error if a majority of the members refuses to connect.
func isolation(f clusterid.Facts, own *survey.Description, result survey.Result) error {
	var refusing []machine.NodeID
	var causes []error
	for _, id := range f.Members {
		if err := refusal(f, own, result, id); err != nil {
			refusing = append(refusing, id)
			causes = append(causes, err)
		}
	}
	if 2*len(refusing) <= len(f.Members) {
		return nil
	}
	return fmt.Errorf("host: node %d is %w %v: %w", own.Node, clusterid.ErrRejected, refusing, causes[0])
}

// refusal returns why a member refuses this node, if this node may be at fault.
func refusal(f clusterid.Facts, own *survey.Description, result survey.Result, id machine.NodeID) error {
	// Once this node has connected to a peer, its settings were right, so those of
	// newcomers do not count.
	neverConnected := len(own.DirectoryIDs) == 1

	i := slices.IndexFunc(result.Responses, func(r survey.Response) bool { return r.Target.Sought && r.Node == id })
	if i < 0 {
		err := result.Errors[id]
		if blamesDirectory(err, own.Node) || neverConnected && blamesSettings(err, f.MembersChange) {
			return err
		}
		return nil
	}
	r := result.Responses[i]
	if !f.IsAlly(r.Report()) {
		return nil // clusterid judges the nodes of other clusters
	}
	if !neverConnected && !own.Knows(id) {
		return nil // a newcomer
	}
	// The transport accepts a known peer that sends no text. A Dynamic host always sends one.
	compared := f.Dynamic || r.Settings != "" && own.Settings != ""
	if compared && r.Settings != own.Settings {
		return fmt.Errorf("%w: node %d has %q, node %d has %q", settings.ErrDiffer, own.Node, own.Settings, id, r.Settings)
	}
	return settings.CompareNodes(own.Node, own.Shared, id, r.Shared)
}

// blamesDirectory reports whether a handshake has failed because of this node's data
// directory. That counts if the peer's response to the survey is late or lost.
func blamesDirectory(err error, self machine.NodeID) bool {
	return errors.Is(err, transport.NotAdmitted) && strings.Contains(err.Error(), directoryid.ChangedText(self))
}

// blamesSettings reports whether a handshake has failed because of the configuration.
func blamesSettings(err error, membersChange bool) bool {
	if errors.Is(err, transport.OtherCluster) || errors.Is(err, transport.OtherSettings) {
		return true
	}
	// With MembersChange, a node may start before its peers list it.
	return errors.Is(err, transport.UnknownNode) && !membersChange
}

// refusedHandshakes returns the errors of the peers that run, but cannot connect.
func refusedHandshakes(peers map[machine.NodeID]transport.PeerStats) map[machine.NodeID]error {
	refused := map[machine.NodeID]error{}
	for id, p := range peers {
		if p.Connected || errors.Is(p.LastError, transport.Busy) || errors.Is(p.LastError, transport.NoCluster) {
			continue
		}
		if errors.As(p.LastError, new(*transport.RefusedError)) {
			refused[id] = p.LastError
		}
	}
	return refused
}
