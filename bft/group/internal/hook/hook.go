// Package hook connects package group to its simulator and its faulty nodes, for
// Tenet's own tests. Applications cannot import it, so they cannot set hooks.
package hook

import (
	"crypto/ed25519"
	"net"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/machine"
)

// Source is a transport.Network that has hooks.
type Source interface {
	// Hooks is called once for each node or client.
	Hooks(*format.Keys) Set
}

// Set has the hooks. Each may be nil.
type Set struct {
	// Handshake replaces TLS, which cannot run under the simulator.
	Handshake func(conn net.Conn, dialed bool) (net.Conn, ed25519.PublicKey, error)
	// Protocol replaces the protocol that the host runs.
	Protocol func(machine.Protocol) machine.Protocol
	// Tell changes a message to a peer.
	Tell func(*format.Message)
	// Respond changes a response before it is sent.
	Respond func(body string) string
}
