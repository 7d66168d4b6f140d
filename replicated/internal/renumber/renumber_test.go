package renumber

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

type origins []string

func (o *origins) Renumber(origin string, _ time.Time) { *o = append(*o, origin) }

var restored = host.Identity{Node: 1, Nodes: []machine.NodeID{1}, Origin: "backup", Restored: true}

func TestOnlyAnInitialMemberOfARestoredClusterHoldsBack(t *testing.T) {
	joined := restored
	joined.Node = 2
	fresh := restored
	fresh.Restored = false
	require.True(t, New(nil, Config{App: &origins{}, Identity: restored}).HoldsBack())
	require.False(t, New(nil, Config{App: &origins{}, Identity: joined}).HoldsBack())
	require.False(t, New(nil, Config{App: &origins{}, Identity: fresh}).HoldsBack())
	require.False(t, New(nil, Config{Identity: restored}).HoldsBack())
}

func TestTheGateOpensOnceTheEntryIsApplied(t *testing.T) {
	var app origins
	var g *Gate
	attempts := 0
	g = New(nil, Config{App: &app, Identity: restored, Propose: func(entry string) (rsm.Outcome, error) {
		require.True(t, g.HoldsBack())
		attempts++
		if attempts < 3 {
			return rsm.Outcome{Kind: rsm.Unknown}, nil
		}
		g.Apply(entry)
		return rsm.Outcome{Kind: rsm.Malformed}, nil
	}})
	g.Run()
	g.Apply("\xffanother control entry")
	require.Equal(t, origins{"backup"}, app)
	require.False(t, g.HoldsBack())
	require.NoError(t, g.Await(t.Context()))
}

func TestTheGateStaysClosedAfterAFailure(t *testing.T) {
	stopped := errors.New("stopped")
	g := New(nil, Config{App: &origins{}, Identity: restored, Propose: func(string) (rsm.Outcome, error) {
		return rsm.Outcome{}, stopped
	}})
	g.Run()
	require.True(t, g.HoldsBack())
	require.ErrorIs(t, g.Await(t.Context()), stopped)
}
