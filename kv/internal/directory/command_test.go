package directory_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

const first = shard.MaxShards

func after(t *testing.T, commands ...directory.Command) *directory.Directory {
	t.Helper()
	d := new(directory.Directory)
	for _, c := range commands {
		var accepted bool
		d, accepted = d.Apply(c)
		require.True(t, accepted, "%#v", c)
	}
	return d
}

func TestAMergeCommitsWithItsLastCopy(t *testing.T) {
	merge := []directory.Command{
		directory.Found{shard.Splits{"h"}, 1}, directory.Begin{[]int{0, 1}, nil, [][]machine.NodeID{{2}}},
		directory.Copied{first, 1}, directory.Copied{first, 0}, directory.Forget{1},
	}
	d := after(t, merge[:3]...)
	require.Equal(t, []bool{true, true, false, false}, []bool{d.Serves(0), d.Serves(1), d.Serves(first), d.Gone(first)})
	d = after(t, merge...)
	require.Equal(t, []directory.Shard{{first, shard.Splits{}.Span(0), []machine.NodeID{2}, []int{0, 1}}}, d.Serving)
	require.Equal(t, []bool{false, true, false}, []bool{d.Gone(0), d.Gone(1), d.Gone(first + 1)})
	require.Equal(t, d.Serving, d.Successors(0))
}

func TestInvalidAndLateCommandsAreRefused(t *testing.T) {
	one, two := [][]machine.NodeID{{1}}, [][]machine.NodeID{{1}, {2}}
	d := after(t, directory.Found{shard.Splits{"h", "p", "w"}, 1}, directory.SetLeaving{[]machine.NodeID{3}},
		directory.Begin{[]int{3}, nil, one}, directory.Abort{first}, directory.Begin{[]int{3}, nil, one})
	for name, c := range map[string]directory.Command{
		"a second founding":           directory.Found{nil, 1},
		"no replicas":                 directory.SetFactor{0},
		"unsorted nodes":              directory.SetLeaving{[]machine.NodeID{2, 1}},
		"no sources":                  directory.Begin{nil, nil, one},
		"sources with a gap":          directory.Begin{[]int{0, 2}, nil, one},
		"a source in a handoff":       directory.Begin{[]int{2, 3}, nil, one},
		"more targets than ranges":    directory.Begin{[]int{0}, nil, two},
		"a split outside the source":  directory.Begin{[]int{0}, shard.Splits{"k"}, two},
		"a target without nodes":      directory.Begin{[]int{0}, nil, [][]machine.NodeID{{}}},
		"a node twice in a target":    directory.Begin{[]int{0}, nil, [][]machine.NodeID{{1, 1}}},
		"a target on a leaving node":  directory.Begin{[]int{0}, nil, [][]machine.NodeID{{3}}},
		"a copy for an ended handoff": directory.Copied{first, 3},
		"a copy by another shard":     directory.Copied{first + 1, 2},
		"a second abort":              directory.Abort{first},
		"forgetting a serving shard":  directory.Forget{0},
	} {
		next, accepted := d.Apply(c)
		require.False(t, accepted, name)
		require.Same(t, d, next, name)
	}
}

func TestSuccessorsAreInKeyOrderEvenIfRetired(t *testing.T) {
	d := after(t, directory.Found{nil, 1}, directory.Begin{[]int{0}, shard.Splits{"h"}, [][]machine.NodeID{{1}, {2}}}, directory.Copied{first, 0},
		directory.Begin{[]int{first}, nil, [][]machine.NodeID{{3}}}, directory.Copied{first + 2, first})
	require.Equal(t, []directory.Shard{d.Retired[1], d.Serving[1]}, d.Successors(0))
}

func decision(home, to int) shard.Request {
	txn := twopc.Txn{Coordinator: shard.Coordinator(home), Epoch: 1, Number: 1}
	return shard.Request{Shard: to, Command: shard.Deliver{From: home, Message: twopc.Decision{Txn: txn, Outcome: twopc.Committed}}}
}

func TestAnOutboxCountsOnlyAfterItsHandoffHasCommitted(t *testing.T) {
	merging := func(then ...directory.Command) *directory.Directory {
		return after(t, append([]directory.Command{
			directory.Found{shard.Splits{"h", "p"}, 1}, directory.Begin{[]int{1, 2}, nil, [][]machine.NodeID{{1}}},
			directory.CopiedWithOutbox{first, directory.Outbox{1, []shard.Request{decision(1, 0), decision(1, 2)}}},
		}, then...)...)
	}
	_, known := merging().Undelivered(1)
	require.False(t, known, "the source may resume")
	require.Empty(t, merging(directory.Abort{first}).Outboxes)
	require.Empty(t, merging(directory.Copied{first, 2}, directory.Forget{1}).Outboxes)

	d, err := directory.Decode(string(merging(directory.Copied{first, 2}).AppendTo(nil)))
	require.NoError(t, err)
	requests, known := d.Undelivered(1)
	require.True(t, known)
	require.Equal(t, []shard.Request{decision(1, 0)}, requests)
	_, known = d.Undelivered(2)
	require.False(t, known, "it has recorded no outbox")
}
