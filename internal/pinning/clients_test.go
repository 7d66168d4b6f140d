//go:build extended

package pinning_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The stranger stays, so the cluster returns with another address for one node.
func TestAClientReturnsToItsClusterBesideAStranger(t *testing.T) {
	for _, s := range services[:2] {
		simulate(t, s, func(t *testing.T, w *world) {
			disks := w.found("p0", "p1", "p2")
			c := w.connect("p2", "p1", "p0")
			same := w.conn.SameCluster()
			w.stop("p0", "p1", "p2")
			w.found("p2", "s1", "s2")
			time.Sleep(time.Minute)
			w.restart(disks[:2], "p0", "p1")
			w.requireWritesTo(c, "second", "p0", "p1")
			require.NoError(t, same.Err())
		})
	}
}

func TestTheFirstDialChoosesTheMajority(t *testing.T) {
	eachService(t, func(_ *testing.T, w *world) {
		w.found("p0", "p1", "p2")
		w.found("s0", "s1", "s2")
		for _, given := range [][]string{{"s0", "p1", "p2"}, {"p0", "s1", "p2"}} {
			w.requireWritesTo(w.connect(given...), given[0], "p0", "p1")
		}
	})
}

func TestTheFirstDialRefusesATie(t *testing.T) {
	eachService(t, func(t *testing.T, w *world) {
		w.found("p0")
		w.found("s0")
		c, err := w.dial(w, addressesOf("s0", "p0", "down"), w.dns)
		if err == nil { // it connects at its first call
			err = c.add(w.soon(), "refused")
		}
		require.ErrorContains(t, err, "lead to different clusters")
	})
}

func TestTheFirstDialDoesNotNeedSilentAddresses(t *testing.T) {
	simulate(t, services[0], func(t *testing.T, w *world) {
		w.found("p0", "p1", "p2")
		w.net.Cut("app", "p1")
		w.net.Cut("app", "p2")
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		conn, err := replicated.Dial(ctx, addressesOf("p0", "p1", "p2"), replicated.ClientConfig{Network: w.dns})
		require.NoError(t, err)
		require.NoError(t, conn.Close())
	})
}

func TestAClientNeverFollowsAClusterThatIsCreatedAgain(t *testing.T) {
	for name, test := range map[string]struct{ given, next []string }{
		"at the members' addresses": {[]string{"p0"}, []string{"p0", "p1", "p2"}},
		"behind a DNS name":         {[]string{"service"}, []string{"q0", "q1", "q2"}},
	} {
		t.Run(name, func(t *testing.T) {
			eachService(t, func(t *testing.T, w *world) {
				w.found("p0", "p1", "p2")
				w.dns.set("p0", "p1", "p2")
				c := w.connect(test.given...)
				var same context.Context
				if w.conn != nil {
					same = w.conn.SameCluster()
				}
				w.stop("p0", "p1", "p2")
				w.found(test.next...)
				w.dns.set(test.next...)
				time.Sleep(10 * time.Second)
				w.requireNoWritesTo(c, test.next...)
				if same != nil {
					time.Sleep(time.Minute) // virtual: the members' addresses are only silent
					require.ErrorIs(t, c.add(w.soon(), "refused"), replicated.ErrReplaced)
					require.ErrorIs(t, context.Cause(same), replicated.ErrReplaced)
				}
			})
		})
	}
}

// The client is partitioned while its only node is replaced, so it has met no member.
func TestAClientStaysWhenAllMembersAreReplaced(t *testing.T) {
	simulate(t, services[0], func(t *testing.T, w *world) {
		w.found("p0")
		c := w.connect("p0", "q1", "down")
		same := w.conn.SameCluster()
		w.net.Isolate("app")
		w.net.Cut("app", "q1")
		config := w.config(1, disktest.New(1), []string{"p0", "q1"})
		config.Join = true
		joined, err := tenet.StartKV(w.soon(), config)
		require.NoError(t, err)
		w.running["q1"] = joined
		first := w.running["p0"].(*tenet.KV).Node()
		require.NoError(t, first.Add(w.soon(), replicated.Member{ID: 2, Address: "q1:7000"}))
		require.NoError(t, joined.Node().Remove(w.soon(), machine.NodeID(1)))
		w.stop("p0")
		w.net.Rejoin("app")
		w.requireWritesTo(c, "second", "q1")
		require.NoError(t, same.Err())
	})
}
