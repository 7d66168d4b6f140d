package rank

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/internal/directoryid"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/machine"
)

var (
	// ErrTwoClusters is host.ErrTwoClusters.
	ErrTwoClusters = errors.New("two clusters have the same name")
	// ErrRejected is host.ErrRejected.
	ErrRejected = errors.New("rejected by its peers")
)

const seeTwoClusters = `See "Two clusters with one name" in docs/operate/failures.md`

// Exclusion returns why the node must not run, or nil, and the nodes that show it.
func (v *View) Exclusion() (by []machine.NodeID, _ error) {
	responses := v.Survey.Responses
	prevailing := v.which(v.prevails)
	rejecting := v.rejecting()

	// A node that knew the prevailing nodes with other disks has the disk of a third party.
	foreignDisk := len(prevailing) == 0 || v.isReplacement(responses[prevailing[0]])
	if foreignDisk && v.isMajority(rejecting) {
		return rejecting, fmt.Errorf("host: node %d is %w %v: %s. "+
			`Start it on its own data directory, or see "A lost disk" in docs/operate/failures.md`,
			v.Own.Node, ErrRejected, rejecting, v.difference(responses[rejecting[0]]))
	}
	if len(prevailing) == 0 {
		return nil, nil
	}
	if knewID := v.which(v.refusesThisNode); v.Empty && len(knewID) > 0 {
		return knewID, fmt.Errorf("host: node %d is %w %v: %w; an empty data directory needs a new one. "+
			`See "A lost disk" in docs/operate/failures.md`, v.Own.Node, ErrRejected, knewID, hostapi.ErrUsedID)
	}
	return prevailing, v.TwoClusters(prevailing, responses[prevailing[0]])
}

// rejects reports whether a node counts toward a majority against this node. A majority
// that was restored supersedes the node, but an empty one does not.
func (v *View) rejects(r survey.Response) bool {
	if v.MembersPresumed && !v.expectsThisNode(r) {
		return false // it may only have the address of a former member
	}
	restoredApart := r.Origin != "" && r.Origin != v.Own.Origin
	return restoredApart || v.refusesThisNode(r)
}

// rejecting returns the nodes that reject this node. If there is one, those that stopped
// the node count even while they are down: otherwise a node in a restart loop would
// serve during the restart of a peer.
func (v *View) rejecting() []machine.NodeID {
	ids := v.which(v.rejects)
	if len(ids) == 0 {
		return nil
	}
	for _, id := range nodeset.Sorted(v.ExcludedBy) {
		if _, responded := v.Survey.Responses[id]; !responded {
			ids = append(ids, id)
		}
	}
	return ids
}

// StillYields returns an error if the nodes to which this one has given way before are
// all silent. Silence does not show that their cluster is gone.
func (v *View) StillYields(yieldedTo map[machine.NodeID]string) error {
	if len(yieldedTo) == 0 {
		return nil
	}
	for id, address := range yieldedTo {
		if v.Survey.Responses[id].Address == address {
			return nil // Exclusion has judged its response
		}
	}
	// If its cluster runs without it, this node would not start a second one.
	ownClusterRuns := func(r survey.Response) bool {
		return v.isAlly(r) && (r.HasQuorum() || v.Empty && r.Established())
	}
	if v.any(ownClusterRuns) {
		return nil
	}

	cause := ErrTwoClusters
	if v.Empty { // it may have been either
		cause = fmt.Errorf("%w, or node %d is %w", ErrTwoClusters, v.Own.Node, ErrRejected)
	}
	ids := nodeset.Sorted(yieldedTo)
	return fmt.Errorf("host: %w: nodes %v have stopped this node before, and do not respond now. %s. "+
		"If their cluster is gone for good, delete %s in the data directory",
		cause, ids, v.remedy(yieldedTo[ids[0]]), datadir.RivalsFolder)
}

// TwoClusters returns the error of a node that gives way to the prevailing nodes. r is
// the response of one of them.
func (v *View) TwoClusters(prevailing []machine.NodeID, r survey.Response) error {
	reason := "older"
	if datadir.Recoveries(r.Origin) > datadir.Recoveries(v.Own.Origin) {
		reason = "recovered"
	}
	remedy := v.remedy(r.Address)
	// The node may have been meant as an addition, and its ID is still free for that.
	canJoin := v.Config.Dynamic && !r.Knows(v.Own.Node) && slices.Contains(v.Own.Nodes, r.Node)
	if canJoin && !v.Empty {
		remedy += ". " + v.joinCommand("move its data directory away, ", r.Address)
	}
	return fmt.Errorf("host: %w, and nodes %v have the %s one: %s. %s",
		ErrTwoClusters, prevailing, reason, v.difference(r), remedy)
}

// remedy returns what to do with a node that gives way to the one at an address.
func (v *View) remedy(address string) string {
	if v.Empty {
		return v.joinCommand("", address)
	}
	return "Both clusters may have accepted writes, and nothing was erased. " + seeTwoClusters
}

func (v *View) joinCommand(firstStep, address string) string {
	return fmt.Sprintf("To add this node to their cluster, %sstart it with Join (flag -join), "+
		`and run "tenet node add %d=%s %s"`, firstStep, v.Own.Node, v.Config.Address(), address)
}

// difference describes why a responding node is no ally.
func (v *View) difference(r survey.Response) string {
	own := v.Own
	switch {
	case r.Origin != own.Origin:
		return fmt.Sprintf("the origin (a backup or a recovery) is %s at node %d, but %s at node %d",
			cmp.Or(own.Origin, "none"), own.Node, cmp.Or(r.Origin, "none"), r.Node)
	case v.refusesThisNode(r):
		return fmt.Sprintf("%s, according to node %d", directoryid.ChangedText(own.Node), r.Node)
	case v.foundedApart(r):
		return fmt.Sprintf("node %d has the initial members %v, but node %d has %v",
			own.Node, own.Nodes, r.Node, r.Nodes)
	}
	return fmt.Sprintf("%s, according to node %d", directoryid.ChangedText(r.Node), own.Node)
}

// Warning describes the conflicting nodes for a node that keeps running, or is "".
func (v *View) Warning() string {
	ids := v.Conflicting()
	if len(ids) == 0 {
		return ""
	}
	return fmt.Sprintf("nodes %v belong to another cluster with this name: %s. %s",
		ids, v.difference(v.Survey.Responses[ids[0]]), seeTwoClusters)
}

// Isolation returns an error if a majority of the members refuses to connect.
func (v *View) Isolation() error {
	refusing := nodeset.Filter(v.Members, func(id machine.NodeID) bool { return v.refusal(id) != nil })
	if !v.isMajority(refusing) {
		return nil
	}
	return fmt.Errorf("host: node %d is %w %v: %w", v.Own.Node, ErrRejected, refusing, v.refusal(refusing[0]))
}

// refusal returns why a member refuses this node, if this node may be at fault.
func (v *View) refusal(id machine.NodeID) error {
	// Once this node has connected to a peer, its settings were right, so those of
	// newcomers do not count.
	neverConnected := len(v.Own.DirectoryIDs) == 1

	r, responded := v.Survey.Responses[id]
	if !responded {
		err := v.Survey.Errors[id]
		if v.blamesDirectory(err) || neverConnected && v.blamesSettings(err) {
			return err
		}
		return nil
	}
	if !v.isAlly(r) {
		return nil // Exclusion judges the nodes of other clusters
	}
	if !neverConnected && !v.Own.Knows(id) {
		return nil // a newcomer
	}
	// The transport accepts a known peer that sends no text. A Dynamic host always sends one.
	compared := v.Config.Dynamic || r.Settings != "" && v.Own.Settings != ""
	if compared && r.Settings != v.Own.Settings {
		return fmt.Errorf("%w: node %d has %q, node %d has %q",
			settings.ErrDiffer, v.Own.Node, v.Own.Settings, id, r.Settings)
	}
	return settings.CompareNodes(v.Own.Node, v.Own.Shared, id, r.Shared)
}

// blamesDirectory reports whether a handshake has failed because of this node's data
// directory. Hosts of release d16ed477 and earlier respond to a survey only if they are
// Dynamic, but all send this text.
func (v *View) blamesDirectory(err error) bool {
	if !errors.Is(err, transport.NotAdmitted) {
		return false
	}
	return strings.Contains(err.Error(), directoryid.ChangedText(v.Own.Node))
}

// blamesSettings reports whether a handshake has failed because of the configuration.
func (v *View) blamesSettings(err error) bool {
	if errors.Is(err, transport.OtherCluster) || errors.Is(err, transport.OtherSettings) {
		return true
	}
	// With MembersChange, a node may start before its peers list it.
	return errors.Is(err, transport.UnknownNode) && !v.Config.MembersChange
}
