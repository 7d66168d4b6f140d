package lookup

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
)

// Listener describes where a node listens.
type Listener struct {
	// Listen is the configured host:port, and Advertised the one that peers dial.
	Listen, Advertised string
	// Bound is the address that Listen has led to, or nil.
	Bound net.Addr
}

// LoopbackByName reports whether the node listens at its own name, and that has
// led to a loopback address. Debian maps a machine's name to 127.0.1.1. A node
// behind a proxy or tunnel has an IP address or another name in Listen instead.
func (l Listener) LoopbackByName() bool {
	bound, isTCP := l.Bound.(*net.TCPAddr)
	if !isTCP || !bound.IP.IsLoopback() {
		return false
	}
	name, _, _ := net.SplitHostPort(l.Listen)
	if !isName(name) || isLocalhost(name) {
		return false
	}
	advertised, _, _ := net.SplitHostPort(l.Advertised)
	machine, _ := os.Hostname()
	return strings.EqualFold(name, advertised) || strings.EqualFold(name, machine)
}

func isLocalhost(name string) bool {
	return slices.Contains(strings.Split(strings.ToLower(name), "."), "localhost")
}

// Problem describes the fault of a Listener with LoopbackByName, given the
// address of a peer that is [Elsewhere].
func (l Listener) Problem(peer string) string {
	name, port, _ := net.SplitHostPort(l.Listen)
	return fmt.Sprintf("the node listens at the loopback address %v, because %s resolves to that here, so the peer at %s cannot connect: "+
		"map the name to this machine's real address in /etc/hosts, or set Listen (flag -listen) to %q and keep advertising %s; then restart the node",
		l.Bound, name, peer, ":"+port, l.Advertised)
}

// Elsewhere reports whether a host:port is known to lead to another machine.
func Elsewhere(ctx context.Context, address string) bool {
	name, _, _ := net.SplitHostPort(address)
	hosts, _ := Host(ctx, name) // a failure shows nothing
	own, _ := net.InterfaceAddrs()
	return slices.ContainsFunc(hosts, func(host string) bool {
		ip := net.ParseIP(host)
		isOwn := slices.ContainsFunc(own, func(a net.Addr) bool {
			prefix, ok := a.(*net.IPNet)
			return ok && prefix.IP.Equal(ip)
		})
		return ip.IsGlobalUnicast() && !isOwn
	})
}
