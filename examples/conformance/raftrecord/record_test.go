package raftrecord

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/trace"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// run records a scenario and checks the recording. The scenario runs on the
// fake clock of package synctest: time passes only while all goroutines are
// blocked, so the load of the machine does not matter.
func run(t *testing.T, scenario func(*testing.T, *Cluster)) *trace.Result {
	dir := t.ArtifactDir()
	synctest.Test(t, func(t *testing.T) {
		c, err := Start(dir)
		require.NoError(t, err)
		defer func() { require.NoError(t, c.Close()) }()
		scenario(t, c)
	})
	rules, err := spec.Files.ReadFile("raft/RaftRules.tla")
	require.NoError(t, err)
	files := fstest.MapFS{"RaftRules.tla": {Data: rules}}
	for _, name := range []string{"Recorded.tla", "Recorded.cfg"} {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		files[name] = &fstest.MapFile{Data: text}
	}
	model, err := tla.Load(files, "Recorded.cfg")
	require.NoError(t, err)
	result, err := model.CheckRecording(t.Context(), trace.Options{}, dir)
	require.NoError(t, err)
	t.Logf("%d events fit, %d states searched", result.Events, result.States)
	return result
}

// settle lets the cluster run for half a second of fake time.
func settle() {
	time.Sleep(500 * time.Millisecond)
	synctest.Wait()
}

func elect(t *testing.T, c *Cluster, id string) {
	require.NoError(t, c.Campaign(id))
	synctest.Wait()
	require.Equal(t, raft.Leader, c.Raft(id).State())
}

// Each round partitions the leader, which appends an entry that is later
// overwritten, elects another, heals the network, and restarts a follower.
func TestElectionsAndPartitions(t *testing.T) {
	result := run(t, func(t *testing.T, c *Cluster) {
		random, leader := rand.New(rand.NewPCG(1, 1)), "a"
		follower := func() string { return IDs[(slices.Index(IDs, leader)+1+random.IntN(2))%3] }
		elect(t, c, leader)
		for round := range 8 {
			old := leader
			c.Drop(func(from, to string, _ any) bool { return from == old || to == old })
			lost := c.Raft(old).Apply([]byte("lost"), 0)
			leader = follower()
			elect(t, c, leader)
			for i := range 5 {
				require.NoError(t, c.Raft(leader).Apply(fmt.Appendf(nil, "set %d.%d", round, i), 0).Error())
			}
			c.Drop(nil)
			settle()
			require.Error(t, lost.Error())
			require.NoError(t, c.Restart(follower(), nil))
			settle()
			for _, id := range IDs {
				require.Equal(t, c.Raft(leader).LastIndex(), c.Raft(id).AppliedIndex())
			}
		}
	})
	require.Nil(t, result.Failure, "%v", result.Failure)
	steps := map[string]int{}
	for _, s := range result.Behavior[1:] {
		steps[s.Action]++
	}
	require.Equal(t, []int{9, 8}, []int{steps["BecomeLeader"], steps["Crash"]})
	require.Len(t, steps, 14, "every recorded action occurs: %v", steps)
}

// forgetful is the injected bug: a store that does not return the vote.
type forgetful struct{ raft.StableStore }

func (f forgetful) Get(key []byte) ([]byte, error) {
	if string(key) == "LastVoteCand" {
		return nil, nil
	}
	return f.StableStore.Get(key)
}

// twoCandidates lets a and c campaign in the same term. They reach only b, which
// restarts in between.
func twoCandidates(fault func(raft.StableStore) raft.StableStore) func(*testing.T, *Cluster) {
	return func(t *testing.T, c *Cluster) {
		c.Drop(func(_, to string, request any) bool {
			_, vote := request.(*raft.RequestVoteRequest)
			return !vote || to != "b"
		})
		elect(t, c, "a")
		require.NoError(t, c.Restart("b", fault))
		require.NoError(t, c.Campaign("c"))
		synctest.Wait()
	}
}

func TestVoteSurvivesRestart(t *testing.T) {
	result := run(t, twoCandidates(nil))
	require.Nil(t, result.Failure, "%v", result.Failure)
}

func TestForgottenVoteIsRejected(t *testing.T) {
	result := run(t, twoCandidates(func(s raft.StableStore) raft.StableStore { return forgetful{s} }))
	require.NotNil(t, result.Failure)
	t.Log(result.Failure)
	require.Len(t, result.Failure.Blocked, 1)
	b := result.Failure.Blocked[0]
	require.Equal(t, []any{"b.ndjson", 7, `Vote("b", 1, "c")`}, []any{filepath.Base(b.File), b.Line, b.Event})
	require.Contains(t, b.Why, `d = c for d = "a"`)
}
