package lookup

import (
	"context"
	"net"
	"time"
)

// These have the values of package net, which cannot dial the result of a lookup
// that it has not made itself.
const (
	// fallbackDelay is the head start of the preferred IP version (RFC 6555).
	fallbackDelay = 300 * time.Millisecond
	// minPerAddress is the least time for one of several addresses.
	minPerAddress = 2 * time.Second
)

// dialIP is replaced by tests.
var dialIP = func(ctx context.Context, address string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", address)
}

// Dial is net.Dialer.DialContext for TCP, with a shared lookup.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	name, port, err := net.SplitHostPort(address)
	if err != nil || !isName(name) {
		return dialIP(ctx, address) // which reports a malformed address
	}
	ips, err := addressesOf(ctx, name)
	if err == nil && len(ips) == 0 {
		err = &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}

	// The resolver has sorted the addresses by preference.
	var preferred, fallback []string
	for _, ip := range ips {
		address := net.JoinHostPort(ip.String(), port)
		if isIPv4(ip) == isIPv4(ips[0]) {
			preferred = append(preferred, address)
		} else {
			fallback = append(fallback, address)
		}
	}
	if len(fallback) == 0 {
		return dialInTurn(ctx, preferred)
	}
	return dialBoth(ctx, preferred, fallback)
}

func isIPv4(ip net.IPAddr) bool { return ip.IP.To4() != nil }

// dialInTurn returns the first connection, or the first error. The addresses
// share the time of ctx, so that a dead one does not use it up.
func dialInTurn(ctx context.Context, addresses []string) (net.Conn, error) {
	var first error
	for i, address := range addresses {
		share, cancel := ctx, func() {}
		if deadline, ok := ctx.Deadline(); ok {
			left := time.Duration(len(addresses) - i)
			share, cancel = context.WithTimeout(ctx, max(time.Until(deadline)/left, minPerAddress))
		}
		conn, err := dialIP(share, address)
		cancel()
		if err == nil {
			return conn, nil
		}
		if first == nil {
			first = err
		}
	}
	return nil, first
}

// dialBoth races the addresses of two IP versions.
func dialBoth(ctx context.Context, preferred, fallback []string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	preferredEnded := make(chan struct{})
	second := make(chan net.Conn, 1) // it gets nil for a failure
	go func() {
		select {
		case <-time.After(fallbackDelay):
		case <-preferredEnded:
		}
		conn, err := dialInTurn(ctx, fallback) // which does nothing if ctx has ended
		if err == nil {
			cancel()
		}
		second <- conn
	}()

	conn, err := dialInTurn(ctx, preferred)
	if err == nil {
		cancel()
	}
	close(preferredEnded)
	other := <-second
	if other == nil {
		return conn, err
	}
	if conn != nil { // both have connected at the same moment
		conn.Close()
	}
	return other, nil
}
