//go:build extended

package faulttest

import (
	"context"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPauseLosesNothing(t *testing.T) {
	c, dir := servers(t, 1, Pause), ""
	c.Init = func(n *Node) []string {
		dir = n.Dir
		return []string{"touch", "data"}
	}
	Check(t, c)
	require.NotEmpty(t, dir)
	require.NoDirExists(t, dir)
}

func TestKillOfTheOnlyNodeWaitsForNoReaction(t *testing.T) {
	c := servers(t, 1, Kill)
	c.Outage = 0
	r, _ := RunWith(t.Context(), c, Options{Failover: time.Hour})
	require.Equal(t, "no operation succeeded during this fault, so it tested only the recovery", r.Faults()[0].Warning)
}

func TestCustomFaultRestartsANode(t *testing.T) {
	c := servers(t, 1, "restart")
	faults := map[Fault]Injector{"restart": func(_ context.Context, n *Node) (func(context.Context) error, error) {
		restart := n.Kill()
		n.Kill()() // it is not running
		restart()
		restart() // a second server would exit, because its port is in use
		return nil, nil
	}}
	r, err := RunWith(t.Context(), c, Options{CustomFaults: faults})
	require.EqualError(t, err, r.String(), "the lost data is the only problem")
	requireSaved(t, r, "invalid")
}

func TestCustomFaultMustRestartItsNode(t *testing.T) {
	faults := map[Fault]Injector{"stop": func(_ context.Context, n *Node) (func(context.Context) error, error) {
		n.Cluster[1].Kill() // no client uses it
		return nil, nil
	}}
	_, err := RunWith(t.Context(), servers(t, 2, "stop"), Options{CustomFaults: faults})
	require.ErrorContains(t, err, "node 2 is not running")
}

func TestKilledServerKeepsItsPort(t *testing.T) {
	var listenErr, dialErr error
	faults := map[Fault]Injector{"restart": func(_ context.Context, n *Node) (func(context.Context) error, error) {
		restart := n.Kill()
		defer restart()
		var l net.Listener
		if l, listenErr = net.Listen("tcp", "127.0.0.1:"+n.Port("")); listenErr == nil {
			return nil, l.Close()
		}
		_, dialErr = net.Dial("tcp", "127.0.0.1:"+n.Port(""))
		return nil, nil
	}}
	r, err := RunWith(t.Context(), servers(t, 1, "restart"), Options{CustomFaults: faults})
	require.ErrorIs(t, listenErr, syscall.EADDRINUSE)
	require.ErrorIs(t, dialErr, syscall.ECONNREFUSED)
	require.EqualError(t, err, r.String(), "the server has restarted, and its lost data is the only problem")
}

func TestKillLosesVolatileData(t *testing.T) {
	for _, c := range []Config{servers(t, 1, Kill), servers(t, 2, KillAll)} {
		r, _ := Run(t.Context(), c)
		requireSaved(t, r, "invalid")
	}
}
