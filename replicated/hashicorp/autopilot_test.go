//go:build extended

package hashicorp_test

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// These tests run the real raft-autopilot over the adapter, in virtual time.

const (
	// stabilizationTime is how long a non-voter must be healthy to be promoted.
	stabilizationTime = 30 * time.Second
	// autopilotRound is enough for autopilot to notice a change, and act on it.
	autopilotRound = autopilot.DefaultUpdateInterval + autopilot.DefaultReconcileInterval
)

// inventory is the application's side of autopilot. It stands in for the gossip
// that tells Consul which servers run, and for the RPC that fetches their Stats.
type inventory struct {
	t *testing.T

	mu      sync.Mutex
	servers map[raft.ServerID]*server
	failed  map[raft.ServerID]bool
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

func (in *inventory) KnownServers() map[raft.ServerID]*autopilot.Server {
	in.mu.Lock()
	defer in.mu.Unlock()
	known := map[raft.ServerID]*autopilot.Server{}
	for id, s := range in.servers {
		known[id] = &autopilot.Server{ID: id, Address: s.Address, NodeStatus: autopilot.NodeAlive, NodeType: autopilot.NodeVoter}
		if in.failed[id] {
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
		if !in.failed[id] {
			all[id] = in.parseStats(s.Stats())
		}
	}
	return all
}

// parseStats runs on autopilot's goroutine, where a test must not use require.
func (in *inventory) parseStats(stats map[string]string) *autopilot.ServerStats {
	parsed := &autopilot.ServerStats{LastContact: -1} // autopilot's "never"
	var err error
	if stats["last_contact"] != "never" {
		parsed.LastContact, err = time.ParseDuration(stats["last_contact"])
		assert.NoError(in.t, err) //nolint:testifylint // see above
	}
	parsed.LastIndex, err = strconv.ParseUint(stats["last_log_index"], 10, 64)
	assert.NoError(in.t, err) //nolint:testifylint // see above
	parsed.LastTerm, err = strconv.ParseUint(stats["last_log_term"], 10, 64)
	assert.NoError(in.t, err)
	return parsed
}

// RemoveFailedServer forgets the server. Autopilot then removes it from Raft.
func (in *inventory) RemoveFailedServer(s *autopilot.Server) {
	in.mu.Lock()
	defer in.mu.Unlock()
	delete(in.servers, s.ID)
}

func (in *inventory) add(s *server) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.servers[s.ID] = s
}

func (in *inventory) markFailed(s *server) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.failed[s.ID] = true
}

// pilotedCluster is a cluster whose leader runs autopilot.
type pilotedCluster struct {
	*cluster
	inventory *inventory
	leader    *server
	follower  *server
	pilot     *autopilot.Autopilot
}

func runPiloted(t *testing.T, f func(*pilotedCluster)) {
	run(t, func(c *cluster) {
		in := &inventory{t: c.T, servers: map[raft.ServerID]*server{}, failed: map[raft.ServerID]bool{}}
		for _, s := range c.servers {
			in.add(s)
		}
		p := &pilotedCluster{cluster: c, inventory: in}
		p.leader, p.follower = c.settle()
		// Autopilot finds no server healthy while the leader's last index is 0.
		require.NoError(c, p.leader.Apply([]byte("first"), 0).Error())
		p.startPilot()
		defer func() { <-p.pilot.Stop() }()

		// A new autopilot waives the stabilization time until it has run that long.
		time.Sleep(stabilizationTime + autopilotRound)
		f(p)
	})
}

func (p *pilotedCluster) startPilot() {
	p.pilot = autopilot.New(p.leader.Raft, p.inventory)
	p.pilot.Start(p.Context())
}

// followLeader moves autopilot to the new leader, as an application does.
func (p *pilotedCluster) followLeader() {
	<-p.pilot.Stop()
	former := p.leader
	p.leader, p.follower = p.settle()
	require.NotSame(p, former, p.leader)
	p.startPilot()
}

// addNonvoter starts a server, and has autopilot add it.
func (p *pilotedCluster) addNonvoter(id string) *server {
	s := p.start(id, true, named(id), p.leader.Server)
	p.inventory.add(s)
	require.NoError(p, p.pilot.AddServer(&autopilot.Server{ID: s.ID, Address: s.Address}))
	return s
}

// requireVoters checks the leader's configuration, and not autopilot's view.
func (p *pilotedCluster) requireVoters(want ...*server) {
	p.Helper()
	var voters []raft.Server
	for _, s := range want {
		voters = append(voters, s.Server)
	}
	future := p.leader.GetConfiguration()
	require.NoError(p, future.Error())
	require.ElementsMatch(p, voters, future.Configuration().Servers)
}

func (p *pilotedCluster) requireHealthy(servers, failureTolerance int) {
	p.Helper()
	state := p.pilot.GetState()
	require.Len(p, state.Servers, servers)
	for id, s := range state.Servers {
		require.True(p, s.Health.Healthy, "server %s has %+v, and the leader %v", id, s.Stats, p.leader.Stats())
	}
	require.Equal(p, p.leader.ID, state.Leader)
	require.Equal(p, failureTolerance, state.FailureTolerance)
}

func (p *pilotedCluster) allBut(gone *server) []*server {
	return slices.DeleteFunc(slices.Clone(p.servers), func(s *server) bool { return s == gone })
}

func TestAutopilotPromotesAStableNonvoter(t *testing.T) {
	runPiloted(t, func(p *pilotedCluster) {
		for range 10 { // so that the new servers need a snapshot
			require.NoError(p, p.leader.Apply(make([]byte, 1<<10), 0).Error())
		}
		time.Sleep(autopilotRound)
		p.requireHealthy(3, 1)
		d := p.addNonvoter("d")
		p.addNonvoter("e")

		time.Sleep(stabilizationTime - time.Second)
		p.requireHealthy(5, 1)
		require.Equal(p, autopilot.RaftNonVoter, p.pilot.GetState().Servers[d.ID].State)

		time.Sleep(2 * autopilotRound)
		p.requireVoters(p.servers...)
		p.requireHealthy(5, 2)
		require.Positive(p, d.fsm.restores)
	})
}

// The inventory calls the server alive, so only its Stats can show the partition.
func TestAutopilotDoesNotPromoteAPartitionedNonvoter(t *testing.T) {
	runPiloted(t, func(p *pilotedCluster) {
		d := p.addNonvoter("d")
		time.Sleep(autopilotRound)
		p.requireHealthy(4, 1)

		p.net.Isolate("d")
		time.Sleep(2 * stabilizationTime)
		state := p.pilot.GetState().Servers[d.ID]
		require.False(p, state.Health.Healthy)
		require.Equal(p, autopilot.RaftNonVoter, state.State)

		p.net.Rejoin("d")
		time.Sleep(stabilizationTime + 3*autopilotRound)
		p.requireVoters(p.servers...)
	})
}

func TestAutopilotRemovesADeadServer(t *testing.T) {
	runPiloted(t, func(p *pilotedCluster) {
		dead := p.follower
		require.NoError(p, dead.Shutdown().Error())
		p.inventory.markFailed(dead)

		// MinQuorum keeps the server until it has a replacement.
		time.Sleep(3 * autopilotRound)
		p.requireVoters(p.servers...)
		require.False(p, p.pilot.GetState().Healthy)
		require.Zero(p, p.pilot.GetState().FailureTolerance)

		p.addNonvoter("d")
		time.Sleep(stabilizationTime + 3*autopilotRound)
		p.requireVoters(p.allBut(dead)...)
		p.requireHealthy(3, 1)
		require.NoError(p, p.leader.Apply([]byte("last"), 0).Error())
	})
}

// No command is applied in the new term, as in an idle cluster.
func TestAutopilotAfterALeadershipTransfer(t *testing.T) {
	runPiloted(t, func(p *pilotedCluster) {
		require.NoError(p, p.leader.LeadershipTransfer().Error())
		p.followLeader()
		time.Sleep(autopilotRound)
		p.requireHealthy(3, 1)

		p.addNonvoter("d")
		time.Sleep(stabilizationTime + 2*autopilotRound)
		p.requireVoters(p.servers...)
		p.requireHealthy(4, 1)
	})
}

func TestAutopilotReplacesADeadLeader(t *testing.T) {
	runPiloted(t, func(p *pilotedCluster) {
		dead := p.leader
		p.net.Isolate(string(dead.ID))
		p.inventory.markFailed(dead)
		p.followLeader()

		p.addNonvoter("d")
		time.Sleep(stabilizationTime + 3*autopilotRound)
		p.requireVoters(p.allBut(dead)...)
		p.requireHealthy(3, 1)
	})
}
