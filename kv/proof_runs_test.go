//go:build proof

package kv_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/kv"
)

// The steps of the proof run on random logs and the storage in memory, once for
// each of some keys and leases. The logs include invalid commands. Between
// commands, the rules change, and a restored snapshot replaces the state.
// kv/server/internal/pebblestore has such a test for the storage on disk.
func TestTheoremsHoldInRuns(t *testing.T) {
	calls := &prooftest.Calls{}
	for seed := range 20 {
		log := rapid.Custom(drawLog).Example(seed)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			for _, key := range []string{"a", "b", "c", "d", "aa", "ab"} {
				for lease := range uint64(4) {
					calls.Run(t, func() { replay(t, uint64(seed), log, key, lease) })
				}
			}
		})
	}
	calls.Check(t)
}

func drawLog(t *rapid.T) []string {
	m := &reference{tick: 1, revision: 1}
	log := []string{"malformed"}
	for range 300 {
		c := drawCommand(t, m)
		if c.Check() == nil {
			m.apply(c)
		}
		log = append(log, c.Encode())
	}
	return log
}

func replay(t *testing.T, seed uint64, log []string, key string, lease uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	coin := func() bool { return random.IntN(2) == 0 }
	run := kv.NewProofRun(kv.NewMemory(), kv.NewState(), key, lease)
	for _, command := range log {
		run.Apply(command, random.IntN(2))
		switch random.IntN(50) {
		case 0:
			require.NoError(t, run.Restore())
		case 1:
			run.SetRules(kv.Rules{PacedExpiry: coin(), CleanRejections: coin(), EtcdSizes: coin()})
		case 2:
			run.Renumber(fmt.Sprint("backup ", random.IntN(2)), time.Unix(1, 0))
		case 3:
			// With these limits, the state compacts itself, and refuses puts.
			limits := kv.Limits{Total: 2000 + random.Uint64N(8000), History: random.Uint64N(3000)}
			run.Apply(kv.Command{Do: kv.Resize{Limits: limits}}.Encode(), 0)
		}
	}
}
