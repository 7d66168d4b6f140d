package shard

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// leased puts a key of the last shard under a new lease of one tick.
func (w *world) leased(id uint64, key string) {
	require.NoError(w, w.do(2, Maintain{kv.Grant{Lease: id, TTL: 1}}).Keys.Err())
	put := kv.Op{Kind: kv.KindPut, Span: kv.Span{Key: key}, Value: "0", Lease: id}
	require.NoError(w, w.do(2, Commit{Part: Part{ID: ID{1, id}, Txn: kv.Txn{Then: []kv.Op{put}}}}).Keys.Err())
}

// ticks ends n ticks of the last shard, and returns the keys that it then has.
func (w *world) ticks(n int) (keys string) {
	for range n {
		now, _ := w.states[2].Ticking()
		w.do(2, Tick{now})
		w.do(2, Tick{now}) // from another node
	}
	for _, p := range w.states[2].Keys().Get(kv.Get(kv.Prefix(""))).Results[0].Pairs {
		keys += p.Key
	}
	return keys
}

func TestALeaseDoesNotEndWhileItsKeysAreLocked(t *testing.T) {
	w := newWorld(t)
	w.leased(1, "x")
	w.leased(2, "y")
	reader := func() *Driver {
		d := w.begin(false)
		require.Equal(t, "x=0", w.read(d, key("x")))
		return w.commit(d, "1", "a")
	}
	first := reader()
	require.Equal(t, Committing, w.round(first))
	require.Equal(t, Blocked, w.do(2, Maintain{kv.Revoke{Lease: 1}}).Outcome)
	require.Equal(t, "xy", w.ticks(1))
	require.Equal(t, "x", w.ticks(3), "the other lease is not held up")
	w.restart()
	require.NotEqual(t, Committing, w.round(reader()), "further readers would keep the key locked")
	require.Equal(t, Ended, w.drive(first))
	require.Empty(t, w.ticks(1))
	_, needed := w.states[2].Ticking()
	require.False(t, needed)
	w.requireNothingLeft()
}

func TestAllExpiriesOfATickAreInItsEra(t *testing.T) {
	w := newWorld(t)
	w.leased(1, "x")
	w.leased(2, "y")
	w.do(2, Advance{1})
	require.Empty(t, w.ticks(2))
	require.Len(t, w.do(2, Recall{kv.Span{Key: "p", End: "z"}, 1}).Keys.Results[0].Pairs, 2)
}

func TestAFrozenShardKeepsItsLeases(t *testing.T) {
	w := newWorld(t)
	w.leased(1, "x")
	require.Equal(t, Done, w.do(2, Freeze{MaxShards}).Outcome)
	for _, action := range []kv.Action{kv.Grant{Lease: 2, TTL: 1}, kv.Renew{Lease: 1}, kv.Revoke{Lease: 1}} {
		require.Equal(t, Moved, w.do(2, Maintain{action}).Outcome)
	}
	require.Equal(t, "x", w.ticks(5))
	w.do(2, Resume{MaxShards})
	require.Equal(t, "x", w.ticks(1))
	require.Empty(t, w.ticks(1))
}
