package fuzz

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/twopc"
)

// shardCommands are a command of each kind, for the first of three shards. They
// leave a claim, a branch and a decision.
func shardCommands() []shard.Command {
	seen := shard.Seen{Spans: shard.SpansOf(kv.Span{Key: "b"}, kv.Prefix("c")), Revision: 1}
	part := func(n uint64, key string) shard.Part {
		return shard.Part{ID: shard.ID{Time: n, Number: n}, Seen: seen, Txn: kv.Txn{Then: []kv.Op{kv.Put(key, "1")}}}
	}
	id, own := shard.ID{Time: 9, Number: 9}, twopc.Txn{Epoch: 1, Number: 1}
	return []shard.Command{
		shard.Open{Splits: shard.Splits{"h", "p"}},
		shard.Commit{Part: part(1, "a"), Epoch: 1, Votes: []shard.Vote{{Shard: 1, Yes: true}, {Shard: 2, Yes: true}}, Era: 1},
		shard.Prepare{Txn: twopc.Txn{Coordinator: shard.Coordinator(1), Epoch: 1, Number: 2}, Part: part(2, "d")},
		shard.Advance{Era: 2}, shard.Recall{Span: kv.Prefix("a"), Era: 2}, shard.Look{Seen: seen, Get: kv.Get(kv.Prefix("a"))},
		shard.Claim{ID: id, Footprint: shard.Footprint{Writes: seen.Spans}}, shard.Wait{ID: id}, shard.Renew{ID: id}, shard.Release{},
		shard.Deliver{From: 1, Message: twopc.Ack{Txn: own}}, shard.Deliver{From: 2, Message: twopc.Inquiry{Txn: own}},
		shard.Deliver{From: 1, Message: twopc.Decision{Txn: twopc.Txn{Coordinator: shard.Coordinator(1), Epoch: 1, Number: 3}, Outcome: twopc.Committed}},
		shard.Maintain{Action: kv.Compact{Revision: 2}},
	}
}

// handoffCommands take a shard that a handoff creates through all its phases.
func handoffCommands() []shard.Command {
	const first = shard.MaxShards
	txn := twopc.Txn{Coordinator: shard.Coordinator(1), Epoch: 1, Number: 2}
	return []shard.Command{
		shard.Create{Shard: first, Span: kv.Span{Key: "a", End: "h"}, Revision: 1 << 62, Era: 2, Limits: kv.Limits{Total: 1 << 20, History: 1 << 10}},
		shard.Load{
			Leases: []kv.LeaseState{{Lease: 7, TTL: 1, User: "u"}},
			Pairs:  []kv.Pair{{Key: "b", Value: "1", CreateRevision: 2, ModRevision: 4, Version: 2, Lease: 7}},
		},
		shard.Thaw{}, shard.Prepare{Txn: txn, Part: shard.Part{Txn: kv.Txn{Then: []kv.Op{kv.Put("b", "2")}}}}, shard.Freeze{Handoff: first + 1},
		shard.Resume{Handoff: first + 1}, shard.Tick{}, shard.Freeze{Handoff: first + 2},
		shard.Deliver{From: 1, Message: twopc.Decision{Txn: txn, Outcome: twopc.Committed}},
		shard.Retire{}, shard.Changes{Span: kv.Prefix("b")}, shard.Drop{},
	}
}

// syncCommands fill a shard in two passes.
func syncCommands() []shard.Command {
	return []shard.Command{
		shard.Create{Shard: shard.MaxShards, Span: kv.Span{Key: "a", End: "h"}},
		shard.Sync{Revision: 4, Pairs: []kv.Pair{{Key: "b", Value: "1", CreateRevision: 2, ModRevision: 4, Version: 2, Lease: 7}}},
		shard.Sync{Since: 4, Revision: 5, Pairs: []kv.Pair{{Key: "b"}}, Final: true, Limits: kv.DefaultLimits, Leases: []kv.LeaseState{{Lease: 7, TTL: 3, Left: 1}}},
	}
}

// shardAfter returns a shard that has executed commands.
func shardAfter(commands []shard.Command) *shard.State {
	s := shard.NewState()
	for _, c := range commands {
		s.Apply(0, string(c.AppendTo(nil)))
	}
	return s
}

func imageOfShard(t testing.TB, s *shard.State) []byte {
	var b bytes.Buffer
	_, err := s.Snapshot().WriteTo(&b)
	require.NoError(t, err)
	return b.Bytes()
}

// FuzzDecodeShard takes the bytes of a command to a shard, and of an answer.
// Accepted bytes must be the same as the encoding of what they decode to, and
// whatever is applied leaves a state that can be restored.
func FuzzDecodeShard(f *testing.F) {
	commands, life, seeding := shardCommands(), handoffCommands(), shard.NewState()
	for _, c := range slices.Concat(commands, life, syncCommands()) {
		f.Add(string(c.AppendTo(nil)))
		f.Add(seeding.Apply(0, string(c.AppendTo(nil))))
	}
	f.Fuzz(func(t *testing.T, s string) {
		if c, err := shard.DecodeCommand(s); err == nil {
			require.Equal(t, s, string(c.AppendTo(nil)))
		}
		if a, err := shard.DecodeAnswer(s); err == nil {
			require.Equal(t, s, string(a.AppendTo(nil)))
		}
		// The last three are filling, draining and frozen.
		for _, before := range [][]shard.Command{nil, commands, syncCommands()[:2], life[:2], life[:5], life[:9]} {
			state := shardAfter(before)
			_, err := shard.DecodeAnswer(state.Apply(0, s))
			require.NoError(t, err)
			image := imageOfShard(t, state)
			require.NoError(t, state.Restore(bytes.NewReader(image)))
			require.Equal(t, image, imageOfShard(t, state))
		}
	})
}

// FuzzRestoreShard takes the bytes of a snapshot. Accepted bytes must be the same
// as a snapshot of what was restored, which takes commands and can end its
// branches.
func FuzzRestoreShard(f *testing.F) {
	for _, commands := range [][]shard.Command{shardCommands(), handoffCommands(), syncCommands()} {
		for i := range len(commands) + 1 {
			f.Add(imageOfShard(f, shardAfter(commands[:i])))
		}
	}
	commands := slices.Concat(shardCommands(), handoffCommands())
	f.Fuzz(func(t *testing.T, b []byte) {
		state := shard.NewState()
		if state.Restore(bytes.NewReader(b)) != nil {
			return
		}
		require.Equal(t, b, imageOfShard(t, state))
		require.GreaterOrEqual(t, len(state.Errands()), len(state.Branches())+len(state.Decisions())+len(state.Claims()))
		for _, branch := range state.Branches() {
			commit := twopc.Decision{Txn: branch.Txn, Outcome: twopc.Committed}
			state.Apply(0, string(shard.Deliver{From: shard.OfNode(branch.Txn.Coordinator), Message: commit}.AppendTo(nil)))
		}
		require.Empty(t, state.Branches())
		for _, c := range commands {
			_, err := shard.DecodeAnswer(state.Apply(0, string(c.AppendTo(nil))))
			require.NoError(t, err)
		}
	})
}
