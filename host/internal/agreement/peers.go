package agreement

import (
	"encoding/json"
	"fmt"
	"maps"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/machine"
)

// CheckHandshake compares the settings in a peer's handshake with those of this node.
// It is the transport's Compare.
func (a *Agreement) CheckHandshake(peer machine.NodeID, shared string) error {
	var theirs settings.Values
	if shared != "" { // it is optional in the transport
		if err := json.Unmarshal([]byte(shared), &theirs); err != nil {
			return fmt.Errorf("the settings of node %d cannot be read: %w", peer, err)
		}
	}
	return settings.CompareNodes(a.config.Self, a.config.Shared, peer, theirs)
}

// ForgetPeer drops the settings of a peer, which sends them again if it reconnects.
func (a *Agreement) ForgetPeer(peer machine.NodeID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.tally.announced, peer)
}

// Announce sends the settings of all groups to a peer.
func (a *Agreement) Announce(peer machine.NodeID) {
	a.announcing.Lock()
	defer a.announcing.Unlock()
	groups := map[uint64]settings.Values{}
	a.mu.Lock()
	for group, own := range a.tally.own {
		groups[group] = own.all
	}
	a.mu.Unlock()
	if len(groups) > 0 {
		a.config.Network.Send(peer, control.Channel, control.Message{Groups: groups})
	}
}

// Receive handles the announcement of a peer. It may wait for the disk.
func (a *Agreement) Receive(peer machine.NodeID, groups map[uint64]settings.Values) {
	a.mu.Lock()
	before := a.tally.announced[peer]
	a.tally.announced[peer] = groups
	a.notify()
	a.mu.Unlock()

	for group := range groups {
		// Each announcement repeats all groups. Only a change is logged.
		if !maps.Equal(before[group], groups[group]) {
			a.logDifference(group, peer)
		}
	}
	if err := a.storeConfirmed(); err != nil {
		a.config.Logger.Warn("confirmed settings could not be stored", "error", err)
	}
}

func (a *Agreement) logDifference(group uint64, peer machine.NodeID) {
	a.mu.Lock()
	err := a.tally.difference(group, peer)
	a.mu.Unlock()
	if err != nil {
		a.config.Logger.Error("a peer is configured differently: restart the node whose value is wrong",
			"group", group, "error", err)
	}
}
