//go:build extended

package pinning_test

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

// One connection fits into the deadline, but two in a row do not.
func TestADistantClientConnects(t *testing.T) {
	const roundTrip = 200 * time.Millisecond // a connection takes two
	simulate(t, services[0], func(t *testing.T, w *world) {
		hosts := []string{"p0", "p1", "p2"}
		w.found(hosts...)
		for _, host := range hosts {
			w.net.Delay("app", host, roundTrip/2, roundTrip/2)
			w.net.Delay(host, "app", roundTrip/2, roundTrip/2)
		}
		for _, given := range [][]string{hosts[:1], hosts} {
			ctx, cancel := context.WithTimeout(t.Context(), 3*roundTrip)
			conn, err := replicated.Dial(ctx, addressesOf(given...), replicated.ClientConfig{Network: w.dns})
			cancel()
			require.NoError(t, err)
			require.NoError(t, conn.Close())
		}
	})
}

// failingDNS connects to a name, but cannot list its records.
type failingDNS struct {
	*dns
	slow bool
}

func (d failingDNS) LookupHost(ctx context.Context, _ string) ([]string, error) {
	if d.slow {
		<-ctx.Done()
	}
	return nil, errors.New("the name server has failed")
}

// A name whose records are unknown must not pass for the address of a load balancer.
func TestAFailedLookupDoesNotMoveAClient(t *testing.T) {
	for _, slow := range []bool{false, true} {
		simulate(t, services[0], func(t *testing.T, w *world) {
			disks := w.found("p0", "p1", "p2")
			w.dns.set("p0", "p1", "p2")
			c, err := w.dial(w, addressesOf("service"), failingDNS{w.dns, slow})
			require.NoError(t, err)
			w.stop("p0", "p1", "p2")
			w.found("s0", "s1", "p2")
			require.ErrorContains(t, c.add(w.soon(), "refused"), "another cluster")

			w.stop("s0", "s1", "p2")
			w.restart(disks, "p0", "p1", "p2")
			w.requireWritesTo(c, "second", "p0", "p1")
		})
	}
}

// The lookup uses up its time, and the members' addresses still get theirs.
func TestASlowLookupDoesNotHideTheMembers(t *testing.T) {
	simulate(t, services[0], func(t *testing.T, w *world) {
		w.found("p0", "p1", "p2")
		w.dns.set("p0", "p1", "p2")
		c, err := w.dial(w, addressesOf("service"), failingDNS{w.dns, true})
		require.NoError(t, err)
		w.stop("p0", "p1", "p2")
		w.found("p0", "p1", "p2")
		require.ErrorContains(t, c.add(w.soon(), "refused"), "created again after this client connected")
	})
}

// slowName is a network whose lookups of one name take 6 s, once slow is set.
type slowName struct {
	*dns
	address string
	slow    atomic.Bool
}

func (n *slowName) Dial(ctx context.Context, address string) (net.Conn, error) {
	if address == n.address && n.slow.Load() {
		select {
		case <-time.After(6 * time.Second):
		case <-ctx.Done():
			return nil, &net.DNSError{Err: "i/o timeout", Name: address, IsTimeout: true}
		}
	}
	return n.dns.Dial(ctx, address)
}

// A member whose name is slow is not gone.
func TestASlowNameDoesNotMoveAClient(t *testing.T) {
	simulate(t, services[0], func(t *testing.T, w *world) {
		w.found("p0", "p1", "p2")
		network := &slowName{dns: w.dns, address: "p2:7000"}
		c, err := w.dial(w, addressesOf("p0", "p1", "p2"), network)
		require.NoError(t, err)
		network.slow.Store(true)
		w.stop("p0", "p1")
		// Only the client reaches the last member, and it needs a new connection.
		for _, host := range []string{"p0", "p1"} {
			w.net.Cut("p2", host)
			w.net.Cut(host, "p2")
		}
		w.net.Reset("app", "p2")
		w.found("p0", "p1", "s2")
		require.Error(t, c.add(w.soon(), "refused"))
	})
}
