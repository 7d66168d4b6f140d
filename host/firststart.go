package host

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

// The first start stores the node ID, the cluster's name and the first nodes for
// good. A configuration that is wrong in one place may be wrong in these too. So
// everything that can refuse it runs before the identity is stored.

// checkFirstStart validates what complete has left to others.
func (c *Config) checkFirstStart(id Identity) error {
	if !c.Join {
		err := c.checkFirstNodes()
		if c.Check != nil {
			err = errors.Join(err, c.Check(id))
		}
		if err != nil {
			return fmt.Errorf("host: configuration: %w", err)
		}
	}
	// A transport without connections checks the certificates.
	trial, err := transport.Start(transport.Config{Self: c.ID, Cluster: c.Cluster, Settings: c.handshakeSettings(id), TLS: c.TLS, Handler: receiver{}})
	if err != nil {
		return err
	}
	return trial.Close()
}

// checkFirstNodes refuses first nodes that share an address. Later, a new node
// may have the address of one that it replaces.
func (c *Config) checkFirstNodes() error {
	owners := map[string]machine.NodeID{}
	for _, id := range c.nodes() {
		address := c.Peers[id]
		if other := owners[address]; other != 0 && address != "" && !strings.HasSuffix(address, ":0") {
			return fmt.Errorf("nodes %d and %d both have the address %s in Peers, expected one for each", other, id, address)
		}
		owners[address] = id
	}
	return nil
}

// reserved is a network that listens already.
type reserved struct {
	transport.Network
	listener net.Listener // nil after the transport has taken it
}

// Listen implements transport.Network.
func (r *reserved) Listen(string) (net.Listener, error) {
	l := r.listener
	r.listener = nil
	return l, nil
}

// reserve listens at the node's address, for the transport that starts later.
func (c *Config) reserve() error {
	if c.Listen == "" {
		return nil
	}
	network := c.Network
	if network == nil {
		network = transport.TCP
	}
	l, err := network.Listen(c.Listen)
	if err != nil {
		return fmt.Errorf("host: listening at %s: %w", c.Listen, err)
	}
	c.Network = &reserved{network, l}
	return nil
}

// unreserve closes the listener of reserve, unless the transport has it.
func (c *Config) unreserve() {
	if r, ok := c.Network.(*reserved); ok && r.listener != nil {
		r.listener.Close() // it was never used
	}
}
