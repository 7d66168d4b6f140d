package client

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// campaign starts n candidates over 2.5 s. Each sends its lock when it is elected.
func campaign(t *testing.T, log Log, n int) <-chan *Held {
	elected := make(chan *Held, n)
	for i := range n {
		l, err := New(log, Config{})
		require.NoError(t, err)
		go func() {
			if h, err := l.Lead(t.Context(), "e", fmt.Sprint(i)); err == nil {
				elected <- h
			}
		}()
		time.Sleep(2500 * time.Millisecond / time.Duration(n)) // virtual
	}
	return elected
}

func entriesPerSecond(t *testing.T, c *replicatedtest.Cluster) float64 {
	const seconds = 20
	leader := c.Node(c.Leader())
	before, err := leader.Status()
	require.NoError(t, err)
	time.Sleep(seconds * time.Second) // virtual
	after, err := leader.Status()
	require.NoError(t, err)
	return float64(after.Committed-before.Committed) / seconds
}

func waiting(t *testing.T, l *Locks) int {
	h, err := l.Who(t.Context(), "e")
	require.NoError(t, err)
	return int(h.Waiting)
}

type countedQueries struct {
	Log
	n atomic.Int64
}

func (c *countedQueries) Query(ctx context.Context, question string) (string, error) {
	c.n.Add(1)
	return c.Log.Query(ctx, question)
}

func TestIdleCandidatesCostLittle(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		l, log := at(t, c, c.Leader(), Config{}), &countedQueries{Log: c.Dial()}
		first := must(t, l, "e")
		elected := campaign(t, log, 50)
		log.n.Store(0)
		rate := entriesPerSecond(t, c)
		t.Logf("%.1f entries and %d queries per second", rate, log.n.Load()/20)
		require.Less(t, rate, 5.0)
		require.Less(t, log.n.Load(), int64(50*20*6/10))
		require.Equal(t, 50, waiting(t, l))

		began := time.Now()
		require.NoError(t, first.Unlock(t.Context()))
		second := <-elected
		require.Less(t, time.Since(began), 20*time.Millisecond, "the successor is notified")

		c.Network.Isolate("client")
		began = time.Now()
		must(t, l, "e")
		require.Less(t, time.Since(began), defaultTTL+maxBatchDelay+3*lock.Tick, "dead candidates expire together")
		require.Zero(t, second.Remaining())
	})
}

// oldTable is the service of a release without long polls and batches.
type oldTable struct{ *lock.Table }

func (oldTable) ApplicationName() string { return "lock" }

func (o oldTable) Apply(index uint64, command string) string {
	c, _ := lock.DecodeCommand(command)
	if _, is := c.Op.(lock.RenewAll); is {
		panic("an old member has received a batch")
	}
	return o.Table.Apply(index, command)
}

func TestBatchesStartWhenAllMembersAreUpgraded(t *testing.T) {
	upgraded := false
	replicatedtest.Run(t, replicatedtest.Config{AppOf: func(id machine.NodeID) rsm.StateMachine {
		if id == 3 && !upgraded {
			return oldTable{lock.NewTable()}
		}
		return NewService()
	}}, func(t *testing.T, c *replicatedtest.Cluster) {
		l := at(t, c, 1, Config{})
		held := must(t, l, "e")
		campaign(t, l.log, 20)
		require.Greater(t, entriesPerSecond(t, c), 5.0)
		c.Stop(3)
		upgraded = true
		c.Start(3)
		time.Sleep(5 * time.Second) // virtual
		require.Less(t, entriesPerSecond(t, c), 5.0)
		require.Equal(t, 20, waiting(t, l))
		require.NoError(t, held.Context().Err())
	})
}

func TestARenewalJoinsNoSealedOrFullBatch(t *testing.T) {
	var b batcher
	first := b.join(1)
	require.Same(t, first, b.join(2))
	require.True(t, b.seal(first))
	second := b.join(1)
	require.NotSame(t, first, second)
	require.False(t, b.seal(first))
	for range maxBatch {
		b.join(3)
	}
	require.Len(t, second.sessions, maxBatch)
}

func FuzzLongPoll(f *testing.F) {
	for _, p := range []longPoll{
		awaitGrant{Session: 1, Request: 2}, awaitChange{"a", 7}, batchedRenewal{1, time.Second},
		relayed{1, lock.Command{Op: lock.Renew{Session: 1}}.Encode()},
	} {
		require.Equal(f, p, decodeLongPoll(p.encode()))
		f.Add(p.encode())
	}
	require.Nil(f, decodeLongPoll(batchedRenewal{1, time.Hour}.encode()))
	require.Nil(f, decodeLongPoll(relayed{1, lock.Command{Op: lock.Open{TTL: 1}}.Encode()}.encode()))
	f.Fuzz(func(t *testing.T, query string) {
		if p := decodeLongPoll(query); p != nil {
			require.Equal(t, p, decodeLongPoll(p.encode()))
			require.True(t, hasOutcome(lock.NewTable().Query(query), lock.Malformed))
		}
	})
}
