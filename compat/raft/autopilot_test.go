package raft_test

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	autopilot "github.com/hashicorp/raft-autopilot"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

const (
	// stabilizationTime is how long a nonvoter must be healthy to be promoted.
	stabilizationTime = 30 * time.Second
	// autopilotRound is enough for autopilot to notice a change, and act on it.
	autopilotRound = autopilot.DefaultUpdateInterval + autopilot.DefaultReconcileInterval
)

// inventory is the program's side of autopilot. It knows which servers run.
type inventory struct {
	t       testingT
	mu      sync.Mutex
	servers map[raft.ServerID]*server
}

func (*inventory) AutopilotConfig() *autopilot.Config {
	return &autopilot.Config{
		CleanupDeadServers:      true,
		LastContactThreshold:    200 * time.Millisecond, // Consul's default
		MaxTrailingLogs:         5,
		MinQuorum:               3,
		ServerStabilizationTime: stabilizationTime,
	}
}

func (*inventory) NotifyState(*autopilot.State) {}

func (in *inventory) add(s *server) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.servers[s.ID] = s
}

func (in *inventory) RemoveFailedServer(s *autopilot.Server) {
	in.mu.Lock()
	defer in.mu.Unlock()
	delete(in.servers, s.ID)
}

func (in *inventory) KnownServers() map[raft.ServerID]*autopilot.Server {
	in.mu.Lock()
	defer in.mu.Unlock()
	known := map[raft.ServerID]*autopilot.Server{}
	for id, s := range in.servers {
		known[id] = &autopilot.Server{ID: id, Address: s.Address, NodeStatus: autopilot.NodeAlive, NodeType: autopilot.NodeVoter}
		if s.State() == raft.Shutdown {
			known[id].NodeStatus = autopilot.NodeFailed
		}
	}
	return known
}

func (in *inventory) FetchServerStats(context.Context, map[raft.ServerID]*autopilot.Server) map[raft.ServerID]*autopilot.ServerStats {
	in.mu.Lock()
	defer in.mu.Unlock()
	all := map[raft.ServerID]*autopilot.ServerStats{}
	for id, s := range in.servers {
		stats := s.Stats()
		if s.State() != raft.Shutdown && stats["last_contact"] != "never" {
			all[id] = &autopilot.ServerStats{
				LastContact: parsed(in.t, time.ParseDuration, stats["last_contact"]),
				LastIndex:   uint64(parsed(in.t, strconv.Atoi, stats["last_log_index"])),
				LastTerm:    uint64(parsed(in.t, strconv.Atoi, stats["last_log_term"])),
			}
		}
	}
	return all
}

// parsed runs on autopilot's goroutine, where a test must not use require.
func parsed[T any](t testingT, parse func(string) (T, error), text string) T {
	value, err := parse(text)
	assert.NoError(t, err)
	return value
}

func TestAutopilotReplacesADeadServer(t *testing.T) {
	runOnBoth(t, func(c *cluster) {
		leader, followers := c.found(3)
		in := &inventory{t: c, servers: map[raft.ServerID]*server{}}
		for _, s := range c.servers {
			in.add(s)
		}
		pilot := autopilot.New(leader.api, in, autopilot.WithLogger(hclog.NewNullLogger()))
		pilot.Start(context.Background())
		defer func() { <-pilot.Stop() }()
		// A new autopilot waives the stabilization time until it has run that long.
		pass(stabilizationTime + autopilotRound)
		require.True(c, pilot.GetState().Healthy)
		require.Equal(c, 1, pilot.GetState().FailureTolerance)

		// MinQuorum keeps the dead server until it has a replacement.
		c.stop(followers[0])
		pass(2 * autopilotRound)
		require.False(c, pilot.GetState().Healthy)
		require.Len(c, leader.GetConfiguration().Configuration().Servers, 3)

		added := c.plan("d")
		c.start(added)
		in.add(added)
		require.NoError(c, pilot.AddServer(&autopilot.Server{ID: added.ID, Address: added.Address}))
		pass(stabilizationTime / 2)
		require.Equal(c, autopilot.RaftNonVoter, pilot.GetState().Servers[added.ID].State)

		pass(stabilizationTime + 3*autopilotRound)
		c.requireVoters(leader, followers[1], added)
		require.True(c, pilot.GetState().Healthy)
		require.Equal(c, 1, pilot.GetState().FailureTolerance)
	})
}
