package tenet_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/detector"
	membership "github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/kv/ring"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// join starts a cluster of one node and a second node that joins it, and calls
// test in virtual time.
func join[C any, S tenet.Service](t *testing.T, start func(context.Context, tenet.Config, C) (S, error),
	test func(t *testing.T, first, second S, peers tenet.Peers),
) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		one, two := simulated(1, 1, disktest.New(1), network), simulated(2, 2, disktest.New(2), network)
		two.Join = true
		var defaults C
		first, err := start(background, one, defaults)
		require.NoError(t, err)
		defer func() { require.NoError(t, first.Shutdown(background)) }()
		second, err := start(background, two, defaults)
		require.NoError(t, err)
		defer func() { require.NoError(t, second.Shutdown(background)) }()
		test(t, first, second, two.Peers)
	})
}

func requireValue(t *testing.T, store kv.Weak) {
	time.Sleep(10 * time.Second) // virtual time, in which the nodes converge
	found, err := store.Read(background, "k")
	require.NoError(t, err)
	require.Equal(t, []string{"v"}, found.Values)
}

func TestJoinCausal(t *testing.T) {
	join(t, tenet.StartCausal, func(t *testing.T, first, second *causal.Store, peers tenet.Peers) {
		require.NoError(t, first.Write(background, kv.Write{Key: "k", Value: "v"}))
		require.NoError(t, first.SetPeers(background, peers))
		require.NoError(t, second.SetPeers(background, peers))
		requireValue(t, second)
	})
}

func TestJoinEventual(t *testing.T) {
	join(t, tenet.StartEventual, func(t *testing.T, first, second *eventual.Store, _ tenet.Peers) {
		require.NoError(t, first.Write(background, kv.Write{Key: "k", Value: "v"}))
		time.Sleep(time.Second) // virtual time, in which they connect
		require.NoError(t, first.Change(background, []ring.Node{{ID: 2}}))
		require.NoError(t, first.Shutdown(background))
		requireValue(t, second)
	})
}

func TestJoinRegister(t *testing.T) {
	join(t, tenet.StartRegister[int], func(t *testing.T, first, second *register.Register[int], peers tenet.Peers) {
		require.NoError(t, first.Join(background))
		require.NoError(t, second.Join(background))
		require.NoError(t, first.Update(background, func(int) (int, error) { return 7, nil }))
		next, err := quorum.Majority(1, 2)
		require.NoError(t, err)
		require.NoError(t, first.Move(background, next, peers))
		value, err := second.Read(background)
		require.NoError(t, err)
		require.Equal(t, 7, value)
	})
}

func TestJoinDetector(t *testing.T) {
	start := func(ctx context.Context, c tenet.Config, d detector.Config) (*membership.Detector, error) {
		if c.SegmentBytes = 0; !c.Join {
			return membership.Join(membership.Config{ID: c.ID, Address: c.Peers[c.ID], Group: c.Cluster, Folder: c.Folder, Network: c.Network})
		}
		return tenet.StartDetector(ctx, c, d)
	}
	join(t, start, func(t *testing.T, first, _ *membership.Detector, peers tenet.Peers) {
		for change := range first.Changes(background) {
			require.Equal(t, "2 is alive in 1.0", change.String())
			break
		}
		require.Equal(t, peers[2], first.Address(2))
	})
}
