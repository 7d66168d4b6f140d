package reads

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/rsm/replog"
)

// run calls test with a Batcher that has no lease. read begins a read.
func run(t *testing.T, test func(n *fake.Node, b *Batcher, read func() <-chan uint64)) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		defer n.Stop()
		n.Elect(2, 1)
		b := New(nil, Config{
			Life:      n.Life,
			Views:     n.Views,
			Calls:     n.Calls,
			Lease:     func() (uint64, bool) { return 0, false },
			ReadIndex: func() machine.Op { return nil },
			Timeout:   time.Second,
		})
		test(n, b, func() <-chan uint64 {
			result := make(chan uint64, 1)
			go func() {
				index, _ := b.Index(t.Context()) // 0 after an error
				result <- index
			}()
			synctest.Wait()
			return result
		})
	})
}

func done(index uint64) replog.Answer { return replog.Answer{Outcome: replog.Done, Index: index} }

func TestLaterReadsShareTheNextRound(t *testing.T) {
	run(t, func(n *fake.Node, _ *Batcher, read func() <-chan uint64) {
		first, second, third := read(), read(), read()
		n.Calls.Reply(<-n.Requests, done(5))
		n.Calls.Reply(<-n.Requests, done(6))
		require.Equal(t, []uint64{5, 6, 6}, []uint64{<-first, <-second, <-third})
		require.Empty(t, n.Requests)
	})
}

func TestARoundIsRetriedUntilItSucceeds(t *testing.T) {
	run(t, func(n *fake.Node, b *Batcher, read func() <-chan uint64) {
		begun := time.Now()
		result := read()
		<-n.Requests
		b.LeaderChanged()
		<-n.Requests
		require.Zero(t, time.Since(begun), "another leader is asked at once")

		n.Calls.Reply(<-n.Requests, replog.Answer{Outcome: replog.Nothing}) // after a timeout
		n.Calls.Reply(<-n.Requests, done(5))
		require.EqualValues(t, 5, <-result)
	})
}
