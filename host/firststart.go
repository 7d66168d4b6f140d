package host

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
)

// The first start permanently stores the node ID, the cluster name and the
// initial members. A configuration with one mistake may have others, so all
// validation runs before the identity is stored.

// checkFirstStart validates what complete has left to others.
func (c *Config) checkFirstStart(id Identity) error {
	err := c.checkPeers()
	if c.Check != nil && !c.Join {
		err = errors.Join(err, c.Check(id))
	}
	if err != nil {
		return fmt.Errorf("host: configuration: %w", err)
	}
	// A transport without connections checks the certificates.
	trial, err := transport.Start(transport.Config{Self: c.ID, Cluster: c.Cluster, Settings: c.handshakeSettings(id), TLS: c.TLS, Handler: receiver{}})
	if err != nil {
		return err
	}
	return trial.Close()
}

// checkPeers checks the addresses for a new data directory. Later starts get only
// the checks of the transport, which a running deployment has always passed.
func (c *Config) checkPeers() error {
	var wrong []error
	for _, id := range slices.Sorted(maps.Keys(c.Peers)) {
		address := c.Peers[id]
		switch err := checkAddress(address); {
		case id == 0:
			wrong = append(wrong, errors.New("Peers contains node 0, expected node IDs of at least 1"))
		case id == c.ID && (!c.Dynamic || address == ""): // this address is not advertised
		case err != nil:
			wrong = append(wrong, fmt.Errorf("the address of node %d in Peers is %q, expected host:port: %w", id, address, err))
		case id != c.ID && !c.Join && address == c.Peers[c.ID] && !strings.HasSuffix(address, ":0"):
			// A node that joins may have the address of one that it replaces.
			wrong = append(wrong, fmt.Errorf("nodes %d and %d both have the address %s in Peers, expected one for each", c.ID, id, address))
		}
	}
	return errors.Join(wrong...)
}

func checkAddress(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err == nil && port == "" {
		return errors.New("missing port")
	} else if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	return err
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

// Scheduler returns that of the network.
func (r *reserved) Scheduler() *sched.Scheduler { return sched.Of(r.Network) }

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
