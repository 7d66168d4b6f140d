package priority

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// statuses returns those of node 1, which is fit to lead, and of its leader.
func statuses() (own, leader Status) {
	own = Status{ID: 1, Applied: 5, Healthy: true, Connected: []machine.NodeID{2, 3}}
	leader = Status{
		ID:        2,
		Committed: 5,
		Voters:    []machine.NodeID{1, 2, 3, 4},
		Connected: []machine.NodeID{1, 3},
		Followers: []replog.Follower{{ID: 1, Match: 5}},
	}
	return own, leader
}

func TestCanReplace(t *testing.T) {
	own, leader := statuses()
	require.True(t, own.canReplace(leader, 5))
	for name, spoil := range map[string]func(own, leader *Status){
		"unhealthy":            func(own, _ *Status) { own.Healthy = false },
		"not applied":          func(own, _ *Status) { own.Applied-- },
		"reaches fewer voters": func(own, _ *Status) { own.Connected = own.Connected[:1] },
		"not stored":           func(_, leader *Status) { leader.Followers[0].Match-- },
		"has lost data":        func(_, leader *Status) { leader.Followers[0].Lost = true },
	} {
		own, leader := statuses()
		spoil(&own, &leader)
		require.False(t, own.canReplace(leader, 5), name)
	}
}

func TestTheProbationDoublesWithEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		n.Elect(2, 1, replog.Voters(1, 2, 3)...)
		own, leader := statuses()
		begun := time.Now()
		var requests []time.Duration
		New(nil, Config{
			Life: n.Life, Views: n.Views, Logger: fake.Logger, Priority: 1, ElectionTimeout: time.Second,
			OwnStatus: func() (Status, error) { return own, nil },
			StatusOf:  func(machine.NodeID) (Status, error) { return leader, nil },
			Propose: func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
				return rsm.Outcome{Kind: rsm.Expired}, nil
			},
			Edit: func(context.Context, message.Edit) (rsm.Outcome, error) {
				requests = append(requests, time.Since(begun))
				if len(requests) == 3 {
					n.Stop()
				}
				return rsm.Outcome{}, nil
			},
		}).Run()
		require.Equal(t, []time.Duration{10 * time.Second, 30 * time.Second, 70 * time.Second}, requests)
	})
}
