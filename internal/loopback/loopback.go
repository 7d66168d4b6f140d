// Package loopback finds free loopback addresses, for Tenet's own tests and
// benchmarks.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
)

const lowest, ports = 20_000, 12_000

var (
	first = rand.Int64N(ports) // so that processes seldom meet
	tried atomic.Int64
)

// Addresses returns n addresses at which nobody listens. Their ports are below
// those that systems choose themselves, and calls take them in turn, so that nothing
// else takes one of them before its node has started, or while the node is down.
func Addresses(n int) ([]string, error) {
	var addresses []string
	for left := ports; len(addresses) < n; left-- {
		address := fmt.Sprintf("127.0.0.1:%d", lowest+(first+tried.Add(1))%ports)
		l, err := net.Listen("tcp", address)
		if err != nil && left > 1 {
			continue // the error for a port in use differs between systems
		}
		if err == nil {
			err = l.Close()
		}
		if err != nil {
			return nil, fmt.Errorf("find a free port: %w", err)
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}
