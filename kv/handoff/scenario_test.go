package handoff_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// first is the number of the first target, and so of the first handoff.
const first = shard.MaxShards

var (
	nodes = []machine.NodeID{1}
	move  = directory.Begin{From: []int{0}, To: [][]machine.NodeID{nodes}}
	merge = directory.Begin{From: []int{0, 1}, To: move.To}
)

// store begins with the key "a" in shard 0, and the key "z" in shard 1.
type store struct {
	*testing.T
	*directory.Directory
	shards map[int]*shard.State
}

func newStore(t *testing.T) *store {
	s, splits := &store{t, new(directory.Directory), map[int]*shard.State{}}, shard.Splits{"m"}
	s.change(directory.Found{Splits: splits, Factor: 1}, true)
	for n, key := range []string{"a", "z"} {
		s.do(n, shard.Open{Splits: splits, Shard: n}, shard.Done)
		s.do(n, write(kv.Put(key, "1")), shard.Done)
	}
	return s
}

func write(o kv.Op) shard.Commit {
	return shard.Commit{Part: shard.Part{Txn: kv.Txn{Then: []kv.Op{o}}}}
}
func look(key string) shard.Look { return shard.Look{Get: kv.Get(kv.Span{Key: key})} }

func (s *store) change(c directory.Command, want bool) {
	var accepted bool
	s.Directory, accepted = s.Apply(c)
	require.Equal(s, want, accepted, "%#v", c)
}

// do executes a command, and restarts the shard from its snapshot.
func (s *store) do(n int, c shard.Command, want shard.Outcome) shard.Answer {
	if s.shards[n] == nil {
		s.shards[n] = shard.NewState()
	}
	a, err := shard.DecodeAnswer(s.shards[n].Apply(0, string(c.AppendTo(nil))))
	require.NoError(s, err)
	require.Equal(s, want, a.Outcome, "%#v", c)
	var image bytes.Buffer
	_, err = s.shards[n].Snapshot().WriteTo(&image)
	require.NoError(s, err)
	require.NoError(s, s.shards[n].Restore(&image))
	return a
}

// copy fills a target before and after its source freezes. It returns the target's
// commands, and those that a node of release d16ed477 would send instead.
func (s *store) copy(source int) (all []shard.Command) {
	h, earlier := s.HandoffOf(source), s.shards[source].Precopy()
	span := h.To[0].Span
	if earlier != nil {
		all = slices.Collect(earlier.Syncs(nil, span, 1))
	}
	s.do(source, shard.Freeze{Handoff: h.ID()}, shard.Done)
	content := s.shards[source].Copy(h.ID())
	all = slices.AppendSeq(all, content.Syncs(earlier, span, 1))
	s.do(h.ID(), shard.Create{Shard: h.ID(), Span: span}, shard.Done)
	for _, c := range all {
		s.do(h.ID(), c, shard.Done)
	}
	return slices.AppendSeq(all, content.Commands(h.ID(), span, 1))
}

// handOff runs a handoff with one target until the target serves.
func (s *store) handOff(c directory.Begin) (all []shard.Command) {
	target := s.Next
	s.change(c, true)
	for _, source := range c.From {
		all = append(all, s.copy(source)...)
		s.change(directory.Copied{Handoff: target, Shard: source}, true)
	}
	s.do(target, s.Step(target, s.shards[target]).Command, shard.Done)
	return all
}

func TestScenarioS03_ALateCopyOverwritesNothing(t *testing.T) {
	s := newStore(t)
	late := s.handOff(move)
	s.do(first, write(kv.Delete(kv.Span{Key: "a"})), shard.Done)
	for _, c := range late {
		s.do(first, c, shard.Aborted)
	}
	require.Empty(t, s.do(first, look("a"), shard.Done).Keys.Results[0].Pairs)
}

func TestScenarioS04_TheLatestDirectorySufficesToDiscardASource(t *testing.T) {
	s := newStore(t)
	s.handOff(merge)
	for n := range 2 {
		s.do(n, s.Step(n, s.shards[n]).Command, shard.Done)
		s.change(directory.Forget{Shard: n}, s.Step(n, s.shards[n]).Forget)
		require.True(t, s.Gone(n))
	}
	s.do(0, s.Step(0, s.shards[0]).Command, shard.Done)
	require.Empty(t, s.shards[0].Keys().Get(kv.Get(kv.Prefix(""))).Results[0].Pairs)

	commit := twopc.Decision{Txn: twopc.Txn{Coordinator: shard.Coordinator(first), Epoch: 1}, Outcome: twopc.Committed}
	ack := shard.Request{Shard: first, Command: shard.Deliver{From: 1, Message: twopc.Ack{Txn: commit.Txn}}}
	require.Equal(t, []shard.Request{ack}, shard.Gone(shard.Request{Shard: 1, Command: shard.Deliver{From: first, Message: commit}}).Sends)
}

func TestScenarioS07_CommandsOfAnAbortedHandoffDoNotCountInTheNext(t *testing.T) {
	s := newStore(t)
	old := s.Directory
	s.change(move, true)
	s.copy(0)
	require.Zero(t, old.Step(0, s.shards[0]), "a copy from before the handoff does not show an abort")
	s.change(directory.Abort{Handoff: first}, true)
	s.change(move, true)
	require.True(t, s.Gone(first))
	s.change(directory.Copied{Handoff: first}, false)
	s.copy(0)
	s.do(0, shard.Resume{Handoff: first}, shard.Aborted)
	s.do(0, shard.Freeze{Handoff: first}, shard.Aborted)
	s.change(directory.Copied{Handoff: first + 1}, true)
	s.change(directory.Abort{Handoff: first + 1}, false)
	s.change(move, false)
}

func TestScenarioS08_ATargetBeginsAboveAllItsSources(t *testing.T) {
	s := newStore(t)
	s.do(0, shard.Advance{Era: 3}, shard.Done)
	revision := s.do(0, write(kv.Delete(kv.Span{Key: "a"})), shard.Done).Keys.Revision
	s.handOff(merge)
	s.do(first, shard.Recall{Span: kv.Span{Key: "a"}, Era: 3}, shard.Stale)
	a := s.do(first, write(kv.Put("z", "2")), shard.Done)
	require.EqualValues(t, 3, a.Era)
	require.Greater(t, a.Keys.Revision, revision)
}

func TestScenarioS09_NoShardServesBetweenFreezeAndCommit(t *testing.T) {
	s := newStore(t)
	s.change(merge, true)
	s.copy(0)
	s.change(directory.Copied{Handoff: first}, true)
	require.Zero(t, s.Step(first, s.shards[first]), "shard 1 has not copied its keys")
	for _, n := range []int{0, first} {
		for _, c := range []shard.Command{
			look("a"), shard.Recall{Span: kv.Span{Key: "a"}}, write(kv.Put("a", "2")), shard.Advance{Era: 1},
			shard.Tick{}, shard.Maintain{Action: kv.Grant{Lease: 7, TTL: 5}}, shard.Maintain{Action: kv.Compact{Revision: 2}},
		} {
			s.do(n, c, shard.Moved)
		}
	}
}

func TestAMergeKeepsLeasesAndLimitsThoughItExceedsThem(t *testing.T) {
	s := newStore(t)
	leased := kv.Put("b", "2")
	leased.Lease = 7
	s.do(0, shard.Maintain{Action: kv.Grant{Lease: 7, TTL: 5}}, shard.Done)
	s.do(0, write(leased), shard.Done)
	limits, all := kv.Limits{Total: s.shards[0].Keys().Usage().Total, History: 1}, kv.Get(kv.Prefix(""))
	var pairs []kv.Pair
	for n := range 2 {
		s.do(n, shard.Maintain{Action: kv.Resize{Limits: limits}}, shard.Done)
		pairs = append(pairs, s.shards[n].Keys().Get(all).Results[0].Pairs...)
	}
	s.handOff(merge)
	require.Len(t, pairs, 3)
	require.Equal(t, pairs, s.do(first, shard.Look{Get: all}, shard.Done).Keys.Results[0].Pairs)
	require.Equal(t, limits, s.shards[first].Keys().Limits())
	s.do(first, shard.Maintain{Action: kv.Revoke{Lease: 7}}, shard.Done)
	changes := s.do(first, shard.Changes{Span: kv.Prefix("")}, shard.Done).Keys.Results[0].Pairs
	require.Len(t, changes, 1, "the copy is no change")
	require.Equal(t, "b", changes[0].Key)
}
