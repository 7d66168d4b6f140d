package client

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

var (
	runs = flag.Int("runs", 2, "how many clusters TestFaults runs")
	seed = flag.Uint64("seed", 1, "the seed of the first; even ones run on Multi-Paxos")
)

// resource is what the lock protects. It knows who has had it.
type resource struct {
	mu    sync.Mutex
	last  *Held
	taken int
	lost  map[error]int
}

// take is called by whoever has got the lock. The one before must have been able
// to know that it has it no more.
func (r *resource) take(t *testing.T, h *Held) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last != nil {
		if r.last.Context().Err() == nil {
			t.Errorf("two hold the lock, with the tokens %d and %d", r.last.Token(), h.Token())
		}
		require.Greater(t, h.Token(), r.last.Token())
		r.lost[context.Cause(r.last.Context())]++
	}
	r.last = h
	r.taken++
}

// TestFaults has clients take one lock, whose clocks run at different rates, who
// pause and are cut off, while nodes crash. It also checks itself: some must have
// lost the lock.
func TestFaults(t *testing.T) {
	lost := 0
	for i := range *runs {
		seed := *seed + uint64(i)
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			log := []replicated.Log{replicated.MultiPaxos, replicated.Raft}[seed%2]
			clusterOn(t, log, func(t *testing.T, c *replicatedtest.Cluster) { lost += faults(t, c, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
	require.Positive(t, lost, "nobody has lost the lock")
}

func faults(t *testing.T, c *replicatedtest.Cluster, random *rand.Rand) (lost int) {
	const drift = 0.2
	r := &resource{lost: map[error]int{}}
	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	clocks := make([]*process, 5)
	for i := range clocks {
		clocks[i] = newProcess(1 - drift*float64(i)/4)
		conn, err := replicated.Dial(ctx, []string{"node1:7000", "node2:7000", "node3:7000"}, replicated.ClientConfig{Network: c.Network.Host(fmt.Sprint("client", i))})
		require.NoError(t, err)
		l, err := New(conn, Config{TTL: 4 * time.Second, Drift: drift, clock: clocks[i]})
		require.NoError(t, err)
		random := rand.New(rand.NewPCG(random.Uint64(), 0))
		working.Go(func() {
			work(ctx, t, l, r, clocks[i], random)
			over, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			require.NoError(t, l.Close(over))
			require.NoError(t, conn.Close())
		})
	}
	for range 30 {
		i := random.IntN(len(clocks))
		pause := time.Duration(random.IntN(8000)) * time.Millisecond
		switch random.IntN(3) {
		case 0:
			clocks[i].pause()
			time.Sleep(pause)
			clocks[i].resume()
		case 1:
			c.Network.Isolate(fmt.Sprint("client", i))
			time.Sleep(pause)
			c.Network.Rejoin(fmt.Sprint("client", i))
		case 2:
			id := machine.NodeID(1 + random.IntN(3))
			c.Crash(id)
			time.Sleep(pause / 4)
			c.Start(id)
		}
		time.Sleep(time.Duration(random.IntN(2000)) * time.Millisecond)
	}
	stop()
	working.Wait()
	t.Logf("the lock was taken %d times, and ended by %v", r.taken, r.lost)
	require.Greater(t, r.taken, 50)
	return r.lost[ErrLost]
}

// work takes the lock, keeps it for a while, and gives it back, unless the process
// pauses.
func work(ctx context.Context, t *testing.T, l *Locks, r *resource, clock *process, random *rand.Rand) {
	for ctx.Err() == nil {
		one, cancel := context.WithTimeout(ctx, 10*time.Second)
		h, err := l.Lock(one, "a")
		cancel()
		if err != nil {
			continue
		}
		r.take(t, h)
		select {
		case <-h.Context().Done():
		case <-time.After(time.Duration(random.IntN(500)) * time.Millisecond):
			clock.runs()
			_ = h.Unlock(ctx) // tried again in the background if it fails
		}
	}
}
