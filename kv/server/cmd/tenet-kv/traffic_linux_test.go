//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// buckets is the number of key prefixes. Each is small enough for one response.
const buckets = 32

func bucket(n int) string { return fmt.Sprintf("b%02d-", n%buckets) }

// attempt is the only write to its key.
type attempt struct {
	key          string
	sum          uint32
	node         int
	began, ended time.Time
	err          error
}

// traffic writes new keys through every node, and records the outcomes.
type traffic struct {
	stop func()

	mu       sync.Mutex
	attempts []attempt
}

// startTraffic starts two writers for each node. tenet-kv queues large writes apart from
// small ones, so there is one for each kind.
func startTraffic(t *testing.T, clients []storeClient) *traffic {
	ctx, cancel := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	tr := &traffic{stop: func() {
		cancel()
		writers.Wait()
	}}
	t.Cleanup(tr.stop)
	for node, client := range clients {
		for _, size := range []int{1 << 10, 64 << 10} {
			writers.Go(func() { tr.write(ctx, client, node, size) })
		}
	}
	return tr
}

func (tr *traffic) write(ctx context.Context, client storeClient, node, size int) {
	random := rand.NewChaCha8([32]byte{byte(node)}) // so that no value can be compressed
	value := make([]byte, size)
	for n := 0; ctx.Err() == nil; n++ {
		_, _ = random.Read(value) // it never fails
		a := attempt{key: fmt.Sprint(bucket(n), node, "-", size, "-", n), sum: checksum(string(value)), node: node}
		call, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
		a.began = time.Now()
		a.err = client.put(call, a.key, string(value))
		a.ended = time.Now()
		cancel()

		tr.mu.Lock()
		tr.attempts = append(tr.attempts, a)
		tr.mu.Unlock()
		time.Sleep(40 * time.Millisecond) // limits the traffic to 5 MB/s
	}
}

// since returns the finished attempts that began after a time.
func (tr *traffic) since(begin time.Time) (found []attempt) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for _, a := range tr.attempts {
		if a.began.After(begin) {
			found = append(found, a)
		}
	}
	return found
}

// awaitSuccess waits until a write has succeeded through each of the nodes after a time,
// and returns how long that took.
func (tr *traffic) awaitSuccess(t *testing.T, begin time.Time, nodes int) (took time.Duration) {
	retryUntil(t, "writes succeed through each node", func(context.Context) error {
		succeeded := map[int]bool{}
		for _, a := range tr.since(begin) {
			if a.err == nil && !succeeded[a.node] {
				succeeded[a.node] = true
				took = a.ended.Sub(begin)
			}
		}
		if len(succeeded) < nodes {
			return fmt.Errorf("only through %v", succeeded)
		}
		return nil
	})
	return took
}

// summarize describes the outcomes of some attempts.
func summarize(attempts []attempt) string {
	var succeeded, refused, other int
	var slowest time.Duration
	var refusal, failure error
	for _, a := range attempts {
		slowest = max(slowest, a.ended.Sub(a.began))
		switch {
		case a.err == nil:
			succeeded++
		case errors.Is(a.err, errRefused):
			refused++
			refusal = a.err
		default:
			other++
			failure = a.err
		}
	}
	return fmt.Sprintf("%d succeeded, %d were refused (%v), %d failed otherwise (%v); the slowest took %v",
		succeeded, refused, refusal, other, failure, slowest.Round(time.Millisecond))
}

// requireOutcomes checks that all nodes have the same keys and values, with each write that
// was acknowledged, and none that was refused. The traffic has stopped.
func (tr *traffic) requireOutcomes(t *testing.T, clients []storeClient) {
	var first map[string]uint32
	for i, client := range clients {
		stored := map[string]uint32{}
		for n := range buckets {
			retryUntil(t, "a range is read", func(ctx context.Context) error {
				sums, err := client.checksums(ctx, bucket(n))
				maps.Copy(stored, sums)
				return err
			})
		}
		if i == 0 {
			first = stored
		}
		require.True(t, maps.Equal(first, stored), "node %d differs from node 0", i)
	}
	for _, a := range tr.attempts {
		sum, found := first[a.key]
		switch {
		case errors.Is(a.err, errRefused):
			require.False(t, found, "the refused write of %s was applied", a.key)
		case a.err == nil || found:
			require.True(t, found, "the acknowledged write of %s is missing", a.key)
			require.Equal(t, a.sum, sum, "the value of %s", a.key)
		}
	}
}
