package transport

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Network creates connections. [TCP] is the real network, and package
// transporttest has a simulated one.
type Network interface {
	Listen(address string) (net.Listener, error)
	// Dial resolves the name in address at each call: a node may come back with
	// another address.
	Dial(ctx context.Context, address string) (net.Conn, error)
}

// TCP is the network of the operating system.
var TCP Network = tcp{}

type tcp struct{}

func (tcp) Listen(address string) (net.Listener, error) { return net.Listen("tcp", address) }

// Dial leaves TCP_NODELAY set, as package net does: small messages leave at
// once.
func (tcp) Dial(ctx context.Context, address string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", address)
}

// connectionRefused reports whether a dial has failed because nothing listens
// at the address.
func connectionRefused(err error) bool {
	const wsaeconnrefused = syscall.Errno(10061) // Windows
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, wsaeconnrefused)
}
