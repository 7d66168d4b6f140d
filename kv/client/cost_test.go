package client

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock"
)

func putting(keys ...string) string {
	var t kv.Txn
	for _, key := range keys {
		t.Then = append(t.Then, kv.Put(key, ""))
	}
	return kv.Command{Do: &t}.Encode()
}

func TestAPutWakesExactlyItsWatchers(t *testing.T) {
	s, random := NewService(), rand.New(rand.NewPCG(1, 1))
	key := func() string { return fmt.Sprint(random.IntN(300)) }
	waiting := map[*kv.Span]bool{}
	for revision := uint64(2); revision < 200; revision++ {
		for range 10 {
			span := &kv.Span{Key: key()}
			span.End = []string{"", kv.Last, key(), span.Key + "5"}[random.IntN(4)]
			stop := s.Notify(*span, revision, func(uint64) {
				require.True(t, waiting[span])
				waiting[span] = false
			})
			if random.IntN(4) == 0 {
				stop()
			} else {
				waiting[span] = true
			}
		}
		a, b := key(), key()+"!"
		s.Apply(0, putting(a, b))
		for span, waits := range waiting {
			if require.NotEqual(t, span.Contains(a) || span.Contains(b), waits, span); !waits {
				delete(waiting, span)
			}
		}
	}
}

func TestAPutSkipsOtherWatchers(t *testing.T) {
	s := NewService()
	for i := range 5000 {
		s.Notify(kv.Prefix(fmt.Sprint(i, "/")), 2, func(uint64) {})
	}
	// The expected depth of the tree is 17.
	require.Less(t, kvindex.Measure(func() { s.Apply(0, putting("2500/a")) }), uint64(200))
}

// commitTime is so long that a mass expiry outlasts the timeout of one command.
const commitTime = 3 * lock.Tick

// direct is a node without replication.
type direct struct{ *Service }

func (d direct) Do(ctx context.Context, command string) (string, error) {
	time.Sleep(commitTime)
	return d.Apply(0, command), ctx.Err()
}

func TestPacedExpiryDoesNotWaitForTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewService()
		s.SetRules(kv.Rules{PacedExpiry: true})
		for id := range uint64(4500) {
			s.Apply(0, kv.Command{Do: kv.Grant{Lease: id + 1, TTL: 1}}.Encode())
		}
		s.clock.Start(direct{s})
		time.Sleep(lock.Tick*5/2 + 6*commitTime)
		s.View(func(state *kv.State) { require.Empty(t, state.Leases()) })
	})
}
