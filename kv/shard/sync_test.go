package shard

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

var everyKey = kv.Prefix("")

// mover has a source as shard 0, and its target as shard 1.
type mover struct{ *world }

func newMover(t *testing.T) mover {
	m := mover{&world{T: t, states: []*State{NewState(), NewState()}}}
	m.expect(0, Done, Open{})
	m.expect(1, Done, Create{Shard: MaxShards, Span: everyKey})
	return m
}

// expect executes commands, and then restarts the target from its snapshot.
func (m mover) expect(n int, want Outcome, commands ...Command) {
	m.Helper()
	for _, c := range commands {
		a, err := DecodeAnswer(m.states[n].Apply(0, string(c.AppendTo(nil))))
		require.NoError(m, err)
		require.Equal(m, want, a.Outcome, "%+v", c)
	}
	if target := m.states[1]; n == 1 {
		usage := target.keys.Usage()
		require.NoError(m, target.Restore(bytes.NewReader(image(m.T, target))))
		require.Equal(m, usage, target.keys.Usage())
	}
}

func (m mover) write(o kv.Op) { m.expect(0, Done, Commit{Part: Part{Txn: kv.Txn{Then: []kv.Op{o}}}}) }

func (m mover) freeze() *Copy {
	m.expect(0, Done, Freeze{MaxShards})
	return m.states[0].Copy(MaxShards)
}

func (m mover) pairs(n int) []kv.Pair { return m.states[n].keys.Get(kv.Get(everyKey)).Results[0].Pairs }

func syncsOf(earlier, c *Copy) []Command { return slices.Collect(c.Syncs(earlier, everyKey, 1000)) }

func TestPassesFollowAChangingSource(t *testing.T) {
	for seed := range uint64(5) {
		m, random := newMover(t), rand.New(rand.NewPCG(seed, 0))
		m.expect(0, Done, Maintain{kv.Resize{Limits: kv.Limits{Total: 1 << 20, History: 2000}}})
		var earlier *Copy
		for _, changes := range []int{800, 200, 0, 3, 1} {
			for i := range changes {
				o := kv.Put(fmt.Sprint(random.IntN(600)), fmt.Sprint(i))
				if random.IntN(4) == 0 {
					o = kv.Delete(o.Span)
				}
				m.write(o)
			}
			content, sent := m.states[0].Precopy(), 0
			commands := syncsOf(earlier, content)
			for _, c := range commands {
				sent += len(c.(Sync).Pairs)
			}
			require.LessOrEqual(t, sent, changes)
			commands = slices.Repeat(commands, 2)
			random.Shuffle(len(commands), func(i, j int) { commands[i], commands[j] = commands[j], commands[i] })
			m.expect(1, Done, commands...)
			require.Equal(t, m.pairs(0), m.pairs(1))
			earlier = content
		}
	}
}

// Neither the first nor the last revision has the key, so a pass between them would not delete it.
func TestATargetRefusesAPassThatSkipsItsRevision(t *testing.T) {
	m := newMover(t)
	first := m.states[0].Precopy()
	m.write(kv.Put("a", "1"))
	second := m.states[0].Precopy()
	m.write(kv.Delete(kv.Span{Key: "a"}))
	last := m.freeze()
	m.expect(1, Done, slices.Concat(syncsOf(nil, first), syncsOf(first, second))...)
	m.expect(1, Stale, slices.Concat(syncsOf(first, last), syncsOf(nil, last))...)
	m.expect(1, Done, syncsOf(second, last)...)
	m.expect(1, Stale, syncsOf(first, second)...)
	require.Empty(t, m.pairs(1))
}

// Amid an upgrade, two leaders of a source may copy it in different ways.
func TestATargetAcceptsLoadsOrSyncs(t *testing.T) {
	for first := range 2 {
		m := newMover(t)
		m.write(kv.Put("a", "1"))
		syncs := syncsOf(nil, m.states[0].Precopy())
		m.write(kv.Put("a", "2"))
		ways := [][]Command{syncs, slices.Collect(m.freeze().Commands(MaxShards, everyKey, 1))}
		m.expect(1, Done, ways[first]...)
		m.expect(1, Aborted, ways[1-first]...)
	}
}

func TestALeaseKeepsItsRemainingTime(t *testing.T) {
	m := newMover(t)
	now := func(n int) uint64 { tick, _ := m.states[n].Ticking(); return tick }
	for i, key := range []string{"dead", "renewed", "revoked"} {
		o := kv.Put(key, "")
		o.Lease = uint64(i + 1)
		m.expect(0, Done, Maintain{kv.Grant{Lease: o.Lease, TTL: 5}})
		m.write(o)
	}
	earlier := m.states[0].Precopy()
	m.expect(1, Done, syncsOf(nil, earlier)...)
	for range 4 {
		m.expect(0, Done, Tick{now(0)})
	}
	m.expect(0, Done, Maintain{kv.Renew{Lease: 2}}, Maintain{kv.Revoke{Lease: 3}})
	m.expect(1, Done, syncsOf(earlier, m.freeze())...)
	m.expect(1, Done, Thaw{}, Tick{now(1)}) // a tick that began before Thaw does not count
	require.Equal(t, []kv.LeaseState{{Lease: 1, TTL: 5, Left: 1}, {Lease: 2, TTL: 5, Left: 5}}, m.states[1].keys.Leases())
	for _, left := range []int{2, 1} {
		m.expect(1, Done, Tick{now(1)})
		require.Len(t, m.pairs(1), left)
	}
}

func TestAMergeKeepsTheLongestCopyOfALease(t *testing.T) {
	m := newMover(t)
	for source, left := range []uint64{3, 4, 0} {
		m.expect(1, Done, Sync{Source: source, Revision: 1, Final: true, Limits: kv.DefaultLimits, Leases: []kv.LeaseState{{Lease: 1, TTL: 5, Left: left}}})
	}
	require.Equal(t, []kv.LeaseState{{Lease: 1, TTL: 5, Left: 4}}, m.states[1].keys.Leases())
}

// The largest value that a log has accepted must fit into another log.
func TestASyncIsNoLongerThanTheCommitOfItsPair(t *testing.T) {
	const revision = 1 << 40
	p := kv.Pair{Key: "k", Value: string(make([]byte, 1<<21)), CreateRevision: revision, ModRevision: revision, Version: 1 << 20}
	commit := Commit{Part: Part{ID: ID{1 << 60, 1 << 56}, Txn: kv.Txn{Then: []kv.Op{kv.Put(p.Key, p.Value)}}}}
	sync := Sync{Source: MaxNumber - 1, Since: revision - 1<<20, Revision: revision, Pairs: []kv.Pair{p}}
	require.LessOrEqual(t, len(sync.AppendTo(nil)), len(commit.AppendTo(nil)))
}
