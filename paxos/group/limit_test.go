package group_test

import (
	"context"
	"crypto/sha256"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

func TestValueLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		nodes, err := quorum.Majority(1, 2, 3)
		require.NoError(t, err)
		for _, limit := range []int{-1, 63<<20 + 1} {
			_, err := group.Open[string](c.hosts[1], group.Config{Group: 1, Nodes: nodes, MaxValue: limit})
			require.ErrorContains(t, err, "MaxValue is")
		}
		strict, err := group.Open[string](c.hosts[1], group.Config{Group: 1, Nodes: nodes, MaxValue: 10})
		require.NoError(t, err)
		usual := register[string](c, 2)
		require.NoError(t, strict.Join(t.Context()))
		require.NoError(t, usual.Join(t.Context()))

		stored := ""
		for _, step := range []struct {
			at      *group.Register[string]
			encoded int
			fits    bool
		}{
			{strict, 11, false}, {strict, 10, true}, {usual, 1<<20 + 1, true}, {usual, 100, true},
			{strict, 101, false}, {strict, 100, true}, {strict, 50, true}, {strict, 51, false},
		} {
			value := strings.Repeat("x", step.encoded-len(`""`))
			err := step.at.Update(t.Context(), func(string) (string, error) { return value, nil })
			if step.fits {
				require.NoError(t, err)
				stored = value
			} else {
				require.ErrorIs(t, err, group.ErrTooLarge)
				require.ErrorIs(t, err, machine.ErrNotApplied)
			}
			got, err := strict.Read(t.Context())
			require.NoError(t, err)
			require.Equal(t, stored, got)
		}
	})
}

func TestTheLargestValue(t *testing.T) {
	sample.Deep(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		r, other := register[string](c, 1), register[string](c, 2)
		require.NoError(t, r.Join(t.Context()))
		require.NoError(t, other.Join(t.Context()))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		value := strings.Repeat("x", 63<<20-len(`""`))
		require.ErrorIs(t, r.Update(ctx, func(string) (string, error) { return value + "x", nil }), group.ErrTooLarge)
		require.NoError(t, r.Update(ctx, func(string) (string, error) { return value, nil }))
		got, err := other.Read(ctx)
		require.NoError(t, err)
		require.Equal(t, sha256.Sum256([]byte(value)), sha256.Sum256([]byte(got))) // too long to print

		err = r.Update(ctx, func(string) (string, error) { c.network.Isolate("node1"); return value[:1000], nil })
		require.ErrorIs(t, err, machine.ErrUnknown)
		require.Less(t, len(err.Error()), 500, "the error does not quote the whole value")
	})
}
