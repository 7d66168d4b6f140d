// Package loopback finds addresses of this machine for processes that tests start.
package loopback

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"syscall"
)

// Addresses returns n addresses at which nobody listens. Their ports are below
// those that systems choose themselves, so that nothing else takes one of them
// before its node has started, or while the node is down.
func Addresses(n int) ([]string, error) {
	var addresses []string
	for len(addresses) < n {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", 20_000+rand.IntN(12_000)))
		if errors.Is(err, syscall.EADDRINUSE) {
			continue
		}
		if err != nil {
			return nil, err
		}
		defer func() { _ = l.Close() }() //nolint:gocritic // when all have theirs, so that all differ
		addresses = append(addresses, l.Addr().String())
	}
	return addresses, nil
}
