//go:build proof

package pebblestore

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/kv"
)

// The steps of the proof of kv.State run on this storage, and so check the
// contract that the proof assumes of it. Each seed follows one key and one lease.
func TestTheoremsHoldInRuns(t *testing.T) {
	calls := &prooftest.Calls{}
	for seed := range uint64(24) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			calls.Run(t, func() { followProof(t, seed) })
		})
	}
}

func followProof(t *testing.T, seed uint64) {
	recent := []int{0, 2000, 1 << 20}[seed%3]
	watched, _ := open(t, vfs.NewMem(), recent)
	defer func() { require.NoError(t, watched.Close()) }()
	plain, state := open(t, vfs.NewMem(), recent)
	defer func() { require.NoError(t, plain.Close()) }()

	d := draw{rand.New(rand.NewPCG(seed, 0)), state}
	run := kv.NewProofRun(watched.current.Load(), state, d.key(), 1+d.Uint64N(2))
	run.SetRules(pick(d, allRules, kv.Rules{}))
	for i := range 1000 {
		run.Apply(d.command(), 0)
		switch n := d.IntN(200); {
		case n == 0:
			require.NoError(t, run.Restore())
		case n == 1:
			run.Renumber(fmt.Sprint("backup ", i), time.Unix(1, 0))
		case n < 50:
			require.NoError(t, watched.Commit(nil, ""))
			require.NoError(t, plain.Commit(nil, ""))
		}
	}
}
