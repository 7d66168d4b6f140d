//go:build extended

package main

import (
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A readiness check of a follower needs two round trips, here of 140 ms each.
func TestDistantFollowersGetReady(t *testing.T) {
	t.Parallel()
	all := planNamed(t, 3, 3)
	for _, n := range all {
		n.listen = unusedAddress(t)
		relaySlowly(t, n.peer, n.listen, 70*time.Millisecond)
	}
	supervise(t, all...)
}

// relaySlowly forwards the connections of one address to another, with a delay in each direction.
func relaySlowly(t *testing.T, outer, inner string, delay time.Duration) {
	l, err := net.Listen("tcp", outer)
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			caller, err := l.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", inner)
			if err != nil { // the server has not started yet
				_ = caller.Close()
				continue
			}
			go copyWithDelay(server, caller, delay)
			go copyWithDelay(caller, server, delay)
		}
	}()
}

// copyWithDelay closes to when from has ended.
func copyWithDelay(to net.Conn, from io.Reader, delay time.Duration) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	inFlight := make(chan chunk, 1024)
	var writing sync.WaitGroup
	writing.Go(func() {
		for c := range inFlight {
			time.Sleep(time.Until(c.due))
			_, _ = to.Write(c.data) // the other direction notices a failure, and ends both
		}
	})
	for {
		buffer := make([]byte, 16<<10)
		n, err := from.Read(buffer)
		if err != nil {
			break
		}
		inFlight <- chunk{buffer[:n], time.Now().Add(delay)}
	}
	close(inFlight)
	writing.Wait()
	_ = to.Close()
}
