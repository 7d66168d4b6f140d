// Package node holds what a host's configuration says about the node and its cluster,
// and derives from that the texts that peers compare.
package node

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/machine"
)

// Config is plain data. host.Config documents the fields of the same name.
type Config struct {
	ID            machine.NodeID
	Cluster       string
	Listen        string
	Peers         map[machine.NodeID]string
	MembersChange bool
	AnyPeer       bool
	Dynamic       bool
	PeersAreHints bool
	Join          bool
	Settings      string
	// Shared has all settings that are sent to peers, including the application's
	// name. Fixed has those of them that are stored.
	Shared, Fixed settings.Values
}

// Nodes returns this node and those in Peers, in order.
func (c Config) Nodes() []machine.NodeID {
	return nodeset.Union(nodeset.Sorted(c.Peers), []machine.NodeID{c.ID})
}

// Address returns the node's own entry in Peers, or else its listen address.
func (c Config) Address() string { return cmp.Or(c.Peers[c.ID], c.Listen) }

// Reachable reports whether nodes on other machines may know this node's address.
func (c Config) Reachable() bool {
	if c.Listen == "" {
		return false
	}
	name, port, err := net.SplitHostPort(c.Address())
	if err != nil || port == "0" {
		return false
	}
	return name != "localhost" && !net.ParseIP(name).IsLoopback()
}

// SettingsText returns Settings, marked if the cluster is restored. The nodes of
// release 7 compare the text byte for byte, so the mark keeps its wording.
func (c Config) SettingsText(id identity.Identity) string {
	if !id.Restored {
		return c.Settings
	}
	return strings.TrimPrefix(c.Settings+", restored or recovered by a release after 20c9781", ", ")
}

// HandshakeSettings returns the text that peers compare byte for byte.
func (c Config) HandshakeSettings(id identity.Identity) string {
	if !c.Dynamic {
		return c.SettingsText(id)
	}
	// Nodes that began with other initial members have another history.
	return strings.TrimPrefix(fmt.Sprintf("%s, first nodes %v", c.SettingsText(id), id.Nodes), ", ")
}

// HandshakeShared returns the settings that peers compare by name.
func (c Config) HandshakeShared() string {
	text, _ := json.Marshal(c.Shared) // it has only strings
	return string(text)
}

// CheckPeers checks the addresses for a new data directory. Later starts get only the
// checks of the transport, which a running deployment has always passed.
func (c Config) CheckPeers() error {
	var wrong []error
	for _, id := range nodeset.Sorted(c.Peers) {
		wrong = append(wrong, c.checkPeer(id))
	}
	return errors.Join(wrong...)
}

func (c Config) checkPeer(id machine.NodeID) error {
	if id == 0 {
		return errors.New("the map Peers contains node 0, expected node IDs of at least 1")
	}
	address := c.Peers[id]
	if id == c.ID && (!c.Dynamic || address == "") {
		return nil // this address is not advertised
	}
	if err := checkAddress(address); err != nil {
		return fmt.Errorf("the address of node %d in Peers is %q, expected host:port: %w", id, address, err)
	}
	if c.Join {
		return nil // a node that joins may have the address of one that it replaces
	}
	if id != c.ID && address == c.Peers[c.ID] && !strings.HasSuffix(address, ":0") {
		return fmt.Errorf("nodes %d and %d both have the address %s in Peers, expected one for each",
			c.ID, id, address)
	}
	return nil
}

func checkAddress(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	if port == "" {
		return errors.New("missing port")
	}
	_, err = net.LookupPort("tcp", port)
	return err
}
