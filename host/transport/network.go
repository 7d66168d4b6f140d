package transport

import (
	"context"
	"errors"
	"net"
	"syscall"

	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/sched"
)

// Network creates connections. [TCP] is the real network, and package
// transporttest has a simulated one.
type Network interface {
	Listen(address string) (net.Listener, error)
	// Dial resolves the name in address at each call: a node may come back with
	// another address. A Dial that fails with a timeout of DNS ([net.DNSError]) is
	// repeated with a later deadline, so that another name server can respond.
	//
	// A connection that Dial returns may have the method "DialTLS() *TLS". Its
	// result then replaces the configured credentials for that connection, and nil
	// means plaintext. Only credentials with NoRoles are replaced, and
	// accepted connections always use the configured ones.
	Dial(ctx context.Context, address string) (net.Conn, error)
}

// forDialed returns the credentials for a connection that Network.Dial has made.
func (c *TLS) forDialed(raw net.Conn) *TLS {
	if c != nil && !c.NoRoles { // roles need a certificate
		return c
	}
	if chooser, ok := raw.(interface{ DialTLS() *TLS }); ok {
		return chooser.DialTLS()
	}
	return c
}

// TCP is the network of the operating system. Concurrent dials share one lookup
// of a name. If that has taken 100 ms or more, its result is also used for twice
// that time, and at most for 10 s.
var TCP Network = tcp{}

type tcp struct{}

func (tcp) Listen(address string) (net.Listener, error) { return net.Listen("tcp", address) }

// Dial leaves TCP_NODELAY set, as package net does: small messages leave at
// once.
func (tcp) Dial(ctx context.Context, address string) (net.Conn, error) {
	return lookup.Dial(ctx, address)
}

// dialWithin dials for at most handshakeTimeout, not counting a slow lookup.
func dialWithin(ctx context.Context, network Network, address string) (conn net.Conn, err error) {
	err = lookup.Within(ctx, sched.Of(network), handshakeTimeout, func(ctx context.Context) error {
		conn, err = network.Dial(ctx, address)
		return err
	})
	return conn, err
}

// connectionRefused reports whether a dial has failed because nothing listens
// at the address.
func connectionRefused(err error) bool {
	const wsaeconnrefused = syscall.Errno(10061) // Windows
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, wsaeconnrefused)
}
