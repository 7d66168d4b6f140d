package group_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// open opens one of three hosts, on a simulated disk and network.
func open(network *transporttest.Net, id machine.NodeID) *host.Host {
	peers := map[machine.NodeID]string{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"}
	h, err := host.Open(host.Config{
		ID: id, Cluster: "example", Listen: peers[id], Peers: peers,
		Folder: disktest.New(uint64(id)).Folder(), Network: network.Host(fmt.Sprint("node", id)),
	})
	if err != nil {
		log.Panic(err)
	}
	return h
}

// Two of three nodes decide. The second proposal comes too late.
func Example() {
	ctx, network := context.Background(), transporttest.NewLocal(1)
	hosts := []*host.Host{open(network, 1), open(network, 2)}
	_ = open(network, 3).Close() // all three create the cluster, and then one is down
	defer func() { _, _ = hosts[0].Close(), hosts[1].Close() }()
	var nodes []*group.Decision
	for _, h := range hosts {
		d, err := group.Start(h, group.Config{ID: 1})
		if err != nil {
			log.Panic(err)
		}
		nodes = append(nodes, d)
	}
	fmt.Println(nodes[0].Propose(ctx, true))
	fmt.Println(nodes[1].Propose(ctx, false))
	// Output:
	// true <nil>
	// true <nil>
}

func TestErrorsWithoutAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		h, second, third := open(network, 1), open(network, 2), open(network, 3)
		require.NoError(t, errors.Join(second.Close(), third.Close()))
		defer func() { require.NoError(t, h.Close()) }()
		_, err := group.Start(h, group.Config{ResendInterval: 5})
		require.ErrorContains(t, err, "ResendInterval is 5ns")
		d, err := group.Start(h, group.Config{})
		require.NoError(t, err)
		fails := func(timeout time.Duration, class, cause error) {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			_, err := d.Propose(ctx, true)
			require.ErrorIs(t, err, class)
			require.ErrorIs(t, err, cause)
		}
		fails(0, machine.ErrNotApplied, context.DeadlineExceeded)
		fails(time.Second, machine.ErrUnknown, context.DeadlineExceeded)
		fails(time.Second, machine.ErrNotApplied, context.DeadlineExceeded) // the node has voted already
		d.Close()
		fails(time.Second, machine.ErrNotApplied, host.ErrClosed)
	})
}
