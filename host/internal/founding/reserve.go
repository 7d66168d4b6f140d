package founding

import (
	"fmt"
	"net"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
)

// Reservation is a network that listens already, for a transport that starts later.
type Reservation struct {
	transport.Network
	listener net.Listener // nil after the transport has taken it
}

// Reserve listens at an address. A nil network is TCP.
func Reserve(network transport.Network, address string) (*Reservation, error) {
	if network == nil {
		network = transport.TCP
	}
	listener, err := network.Listen(address)
	if err != nil {
		return nil, fmt.Errorf("host: listening at %s: %w", address, err)
	}
	return &Reservation{Network: network, listener: listener}, nil
}

// Listen implements transport.Network. It hands over the reserved listener.
func (r *Reservation) Listen(string) (net.Listener, error) {
	listener := r.listener
	r.listener = nil
	return listener, nil
}

// Release closes the listener, unless the transport has taken it.
func (r *Reservation) Release() {
	if r.listener != nil {
		r.listener.Close() // it was never used
	}
}

// Scheduler returns that of the network.
func (r *Reservation) Scheduler() *sched.Scheduler { return sched.Of(r.Network) }
