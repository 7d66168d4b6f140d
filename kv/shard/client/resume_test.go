//go:build extended

package client

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// The functions in this file call the store, to order handoffs and writes between
// their reads. None of those calls waits for the function's own claims.

func mustWrite(ctx context.Context, t *testing.T, s *Store, ops ...kv.Op) {
	t.Helper()
	_, err := s.Strong().Txn(ctx, kv.Txn{Then: ops})
	require.NoError(t, err)
}

// reshape replaces the shard of the keys from "a" to "f" by splitting it at "c", or
// by merging it there again.
func reshape(ctx context.Context, t *testing.T, s *Store) {
	t.Helper()
	if s.Layout().Shards[1].Span.Key == "c" {
		require.NoError(t, s.Merge(ctx, "c"))
	} else {
		require.NoError(t, s.Split(ctx, "c"))
	}
}

func TestACommitContinuesAfterAHandoff(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s := c.leader
		// The shard of "b" and "d" is split and merged in turn. That of "y" stays.
		for _, keys := range [][]string{{"b", "d"}, {"b", "d"}, {"b", "y"}, {"d", "y"}} {
			runs := 0
			require.NoError(t, s.Txn(ctx, func(txn *kv.Txn) error {
				runs++
				require.Equal(t, 1, runs)
				err := add(ctx, txn, 1, keys...)
				reshape(ctx, t, s)
				return err
			}))
		}
		require.Equal(t, map[string]string{"a": "1", "b": "3", "d": "3", "y": "2", "z": "1"}, contents(ctx, t, s))
	})
}

// The repeated reads must be validated like the original ones.
func TestAWriteAfterAHandoffIsAConflict(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s, runs := c.leader, 0
		require.NoError(t, s.Txn(ctx, func(txn *kv.Txn) error {
			runs++
			require.NoError(t, add(ctx, txn, 1, "a"))
			if runs == 1 {
				reshape(ctx, t, s)
				require.NoError(t, add(ctx, txn, 1, "d"))
				mustWrite(ctx, t, s, kv.Put("a", "10"))
			}
			return nil
		}))
		require.Equal(t, map[string]string{"a": "11", "z": "1"}, contents(ctx, t, s))
	})
}

func TestARetriedViewHasASnapshotAfterAHandoff(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s, runs := c.leader, 0
		require.NoError(t, c.dial(ctx).View(ctx, func(txn *kv.Txn) error {
			runs++
			want, err := number(ctx, txn, "a")
			require.NoError(t, err)
			if runs == 2 {
				// Other views make the new shards younger than the next era.
				require.NoError(t, s.spread(ctx, seriesLength+10))
				reshape(ctx, t, s)
				_, err := number(ctx, txn, "d")
				require.NoError(t, err)
			}
			mustWrite(ctx, t, s, kv.Put("a", fmt.Sprint(want+1)))
			got, err := number(ctx, txn, "a")
			if runs == 2 {
				require.NoError(t, err)
				require.Equal(t, want, got)
			}
			return err
		}))
		require.Equal(t, 2, runs)
	})
}

// The function ignores a read that has timed out during a handoff.
func TestAHandoffHidesNoFailedRead(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s := c.leader
		err := s.Txn(ctx, func(txn *kv.Txn) error {
			_, err := txn.Value(ctx, "z")
			require.NoError(t, err)
			reshape(ctx, t, s)
			// The shard of "z" loses its majority, so that read cannot be repeated.
			c.crash(c.learners[0])
			c.crash(c.learners[1])
			_, err = txn.Value(limited(t, time.Second), "a")
			require.ErrorIs(t, err, context.DeadlineExceeded)
			return txn.Put("b", "1")
		})
		require.ErrorIs(t, err, replicated.ErrNotApplied)
	})
}

// readEachWay reads in each way that a function can, and returns all that it has seen.
func readEachWay(ctx context.Context, txn *kv.Txn) (seen []kv.Pair, _ error) {
	for _, span := range []kv.Span{{Key: "a"}, {Key: "a-missing"}, {Key: "b", End: "d"}, {Key: "z"}} {
		pairs, err := txn.Read(ctx, span)
		if err != nil {
			return nil, err
		}
		seen = append(seen, pairs...)
	}
	pairs, err := txn.ReadKeys(ctx, "e-missing", "e", "e")
	return append(seen, pairs...), err
}

func fillForReads(ctx context.Context, t *testing.T, s *Store) {
	t.Helper()
	mustWrite(ctx, t, s, kv.Put("a", "1"), kv.Put("b1", "1"), kv.Put("c1", "1"), kv.Put("e", "1"), kv.Put("z", "1"))
	mustWrite(ctx, t, s, kv.Delete(kv.Span{Key: "a-missing"}), kv.Delete(kv.Span{Key: "b2"}), kv.Delete(kv.Span{Key: "e-missing"}))
}

func TestAFunctionContinuesAfterHandoffs(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s := c.leader
		fillForReads(ctx, t, s)
		handoffs := []func() error{
			func() error { return s.Split(ctx, "c") },
			func() error { return s.Move(ctx, "c", c.voters[0], c.learners[0], c.learners[1]) },
			func() error { return s.Merge(ctx, "c") },
			func() error {
				// The old shard is gone before the function's next read.
				defer eventually(t, func() bool { return s.Layout().Retired == 0 })
				return errors.Join(s.Split(ctx, "b5"), s.Merge(ctx, "b5"))
			},
		}
		for _, client := range []*Store{s, c.dial(ctx)} {
			runs := 0
			require.NoError(t, client.View(ctx, func(txn *kv.Txn) error {
				runs++
				require.Equal(t, 1, runs)
				want, err := readEachWay(ctx, txn)
				require.NoError(t, err)
				for _, handOff := range handoffs {
					require.NoError(t, handOff())
					require.NoError(t, putKey(ctx, s, "f"), "a key that is not read")
					got, err := readEachWay(ctx, txn)
					require.NoError(t, err)
					require.Equal(t, want, got)
				}
				return nil
			}))
		}
	})
}

func TestAFunctionRunsAgainIfItsReadsChangeDuringAHandoff(t *testing.T) {
	writes := map[string][]kv.Op{
		"a key is written":           {kv.Put("a", "2")},
		"a key is deleted":           {kv.Delete(kv.Span{Key: "a"})},
		"a key is created again":     {kv.Delete(kv.Span{Key: "a"}), kv.Put("a", "1")},
		"a missing key is created":   {kv.Put("a-missing", "2")},
		"a range has a write":        {kv.Put("c1", "2")},
		"a range has a phantom":      {kv.Put("b2", "2")},
		"a range has a deletion":     {kv.Delete(kv.Span{Key: "b1"})},
		"one of ReadKeys is written": {kv.Put("e", "2")},
		"one of ReadKeys is created": {kv.Put("e-missing", "2")},
		"another shard has a write":  {kv.Put("z", "2")},
	}
	for name, ops := range writes {
		t.Run(name, func(t *testing.T) {
			runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
				for _, view := range []bool{true, false} {
					testRerun(ctx, t, c.leader, view, ops)
				}
			})
		})
	}
}

// testRerun executes ops between two handoffs, so that no shard has their history.
func testRerun(ctx context.Context, t *testing.T, s *Store, view bool, ops []kv.Op) {
	t.Helper()
	fillForReads(ctx, t, s)
	var runs [][]kv.Pair
	require.NoError(t, s.run(ctx, view, func(txn *kv.Txn) error {
		seen, err := readEachWay(ctx, txn)
		require.NoError(t, err)
		runs = append(runs, seen)
		if len(runs) == 1 {
			reshape(ctx, t, s)
			for _, op := range ops {
				mustWrite(ctx, t, s, op)
			}
			reshape(ctx, t, s)
		}
		if !view {
			return txn.Put("f", "1")
		}
		// The function ignores the conflict, which must not let it succeed.
		for range 2 {
			_, err = txn.Read(ctx, kv.Span{Key: "f"})
			require.Equal(t, len(runs) == 1, errors.Is(err, errConflict))
		}
		return nil
	}))
	require.Len(t, runs, 2)
	require.NotEqual(t, runs[0], runs[1])
}

func TestARetriedTransactionHasClaimsAfterAHandoff(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s, runs := c.leader, 0
		require.NoError(t, s.Txn(ctx, func(txn *kv.Txn) error {
			runs++
			require.NoError(t, add(ctx, txn, 1, "a", "z"))
			if runs == 1 {
				mustWrite(ctx, t, s, kv.Put("a", "10"))
				return nil
			}
			reshape(ctx, t, s)
			// The new claim on "z" must not have to wait for the old one to lapse.
			require.NoError(t, add(limited(t, s.timeout/2), txn, 1, "d"))
			// The claims would lapse in this time, unless they are renewed.
			for _, key := range []string{"a", "z"} {
				require.ErrorIs(t, putKey(limited(t, 3*s.timeout), s, key), context.DeadlineExceeded)
			}
			return nil
		}))
		require.Equal(t, 2, runs)
		require.Equal(t, map[string]string{"a": "11", "d": "1", "z": "2"}, contents(ctx, t, s))
	})
}
