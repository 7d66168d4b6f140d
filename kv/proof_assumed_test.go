//go:build proof

package kv

import (
	"iter"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
)

func NewMemory() Storage { return newMemory() }

// Enough leases are in use to split and merge the tree's nodes.
func TestTheoremsHoldInRunsOfTheTreeOfLeases(t *testing.T) {
	const leases = 200
	random := rand.New(rand.NewPCG(1, 0))
	calls := &prooftest.Calls{}
	for watched := uint64(0); watched < leases; watched += 10 {
		var tree kvindex.Tree[lease]
		w := &watcher{lease: watched}
		w.define()
		calls.Run(t, func() {
			for step := range 2000 {
				id := random.Uint64N(leases)
				// The tree first grows, and then shrinks.
				if random.IntN(2000) > step {
					setsLease(&tree, lease{id: id, ttl: 1 + random.Uint64N(9)}, w)
				} else {
					deletesLease(&tree, kvindex.Key{Lease: id}, w)
				}
				getsLease(&tree, kvindex.Key{Lease: watched}, w)
				countsLeases(&tree, w)
			}
		})
	}
}

// Each of these storages breaks one part of the contract.
type (
	staleFind     struct{ *memory }
	emptyScan     struct{ *memory }
	lostAttach    struct{ *memory }
	repeatedKeys  struct{ *memory }
	futureHistory struct{ *memory }
	lowMiddle     struct{ *memory }
	wrongFreed    struct{ *memory }
	wrongCount    struct{ *memory }
)

func (s staleFind) Find(key string, _ uint64, values bool) *Pair {
	return s.memory.Find(key, 2, values)
}

func (emptyScan) Live(Span, uint64, uint64, bool) Cursor { return &changeCursor{} }

func (lostAttach) Attach(uint64, string) {}

func (s repeatedKeys) LeaseKeys(id uint64) iter.Seq[string] {
	return slices.Values(slices.Repeat(slices.Collect(s.memory.LeaseKeys(id)), 2))
}

func (futureHistory) Middle(uint64) uint64 { return 99 }

func (lowMiddle) Middle(uint64) uint64 { return 1 }

func (s wrongFreed) Compact(from, to uint64) Limits {
	freed := s.memory.Compact(from, to)
	freed.Total++
	return freed
}

func (wrongCount) Count(Span, uint64) uint64 { return 99 }

// firstFalse is a proof.Runtime that panics with the first false assertion.
type firstFalse struct{ proof.Runtime }

func (firstFalse) Assert(name string, ok bool) {
	if !ok {
		panic(name)
	}
}

func (r firstFalse) Assume(what string, ok bool) { r.Assert(what, ok) }

func TestRunsRefuteAStorageThatBreaksTheContract(t *testing.T) {
	leased := Put("key", "second")
	leased.Lease = 1
	log := []Action{
		Grant{Lease: 1, TTL: 5},
		&Txn{Then: []Op{Put("key", "first")}},
		&Txn{Then: []Op{leased}},
		&Txn{If: []Condition{Unchanged("key", 3)}, Then: []Op{Get(Prefix("k"))}},
		&Txn{Then: []Op{{Kind: KindGet, Span: Prefix("k"), Without: WithoutPairs}}},
		Revoke{Lease: 1},
		Resize{Limits{Total: 1 << 20}},
	}
	replay := func(storage Storage) {
		proof.Run(firstFalse{}, func() {
			run := NewProofRun(storage, NewState(), "key", 1)
			for _, action := range log {
				run.Apply(Command{Do: action}.Encode(), 0)
			}
		})
	}

	require.NotPanics(t, func() { replay(newMemory()) })
	for refuted, storage := range map[string]Storage{
		"the pair is the last version":              staleFind{newMemory()},
		"a scan has exactly the keys of its span":   emptyScan{newMemory()},
		"the key is listed if it is attached":       lostAttach{newMemory()},
		"the key is listed once":                    repeatedKeys{newMemory()},
		"the revision is not after the last change": futureHistory{newMemory()},
	} {
		require.PanicsWithValue(t, refuted, func() { replay(storage) })
	}
	// With these, replicas would only differ.
	for _, storage := range []Storage{lowMiddle{newMemory()}, wrongFreed{newMemory()}, wrongCount{newMemory()}} {
		require.PanicsWithValue(t, "the storage returns what the reference has", func() { replay(storage) }, "%T", storage)
	}
}

// Random logs have too few leases to fill a batch. Here the watched lease expires
// before the pause, or is renewed or revoked during it, or expires after it.
func TestTheoremsHoldInRunsWithAPausedExpiry(t *testing.T) {
	const leases = expiryBatch + 2
	calls := &prooftest.Calls{}
	for _, watched := range []uint64{1, leases} {
		for _, action := range []Action{Pass{}, Renew{Lease: watched}, Revoke{Lease: watched}, Grant{Lease: watched, TTL: 1}} {
			calls.Run(t, func() {
				run := NewProofRun(newMemory(), NewState(), "key", watched)
				run.SetRules(Rules{PacedExpiry: true})
				for id := range uint64(leases) {
					run.Apply(Command{Do: Grant{Lease: id + 1, TTL: 1}}.Encode(), 0)
				}
				run.Apply(Command{Seen: 1, Do: Pass{}}.Encode(), 0)

				run.Apply(Command{Seen: 2, Do: action}.Encode(), 0)
				require.EqualValues(t, 2, run.watched.tick, "the expiry has paused")
				run.Apply(Command{Seen: 2, Do: Pass{}}.Encode(), 0)
				require.EqualValues(t, 3, run.watched.tick)
			})
		}
	}
}
