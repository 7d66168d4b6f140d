package choose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// failAt fails one request at a backend.
func failAt(pool *Table, address string) {
	for {
		k := pool.Pick(0, 0)
		if k.Backend.Address == address {
			pool.Done(0, k, Failed)
			return
		}
		pool.Done(0, k, Canceled)
	}
}

// retries returns the backends that a request tries after backend 0.
func retries(pool *Table) []string {
	tried := []string{"0"}
	for k := pool.Retry(0, tried); k.Backend != nil; k = pool.Retry(0, tried) {
		tried = append(tried, k.Backend.Address)
		pool.Done(0, k, Canceled)
	}
	return tried[1:]
}

func TestTheOrderOfRetries(t *testing.T) {
	backends := weighted(9, 9, 1, 2, 3, 4, 5)
	backends[3].Zone = "far"
	for i := range 3 {
		backends[i].Zone = "here"
	}
	pool := table(t, backends[:4], Config{Zone: "here"})
	require.Equal(t, []string{"1", "2", "3"}, retries(pool), "by cost, and another zone last")

	pool = table(t, backends, Config{EjectAfter: 2})
	failAt(pool, "4")
	failAt(pool, "5")
	failAt(pool, "5")
	pool.SetHealthy(0, "6", false)
	require.Equal(t, []string{"1", "3", "2", "4", "5"}, retries(pool), "then the failing, then the ejected, and none that is down")

	pool = table(t, backends[:2], Config{})
	pool.SetHealthy(0, "0", false)
	pool.SetHealthy(0, "1", false)
	require.Equal(t, []string{"1"}, retries(pool), "unless all are down")

	require.Len(t, retries(table(t, weighted(make([]uint8, 30)...), Config{})), maxAttempts-1)
}

func TestEqualBackendsShareTheRetries(t *testing.T) {
	pool := table(t, weighted(1, 1, 1, 1), Config{})
	counts := map[string]int{}
	for range 400 {
		k := pool.Retry(0, []string{"0"})
		pool.Done(0, k, Succeeded)
		counts[k.Backend.Address]++
	}
	for _, address := range []string{"1", "2", "3"} {
		require.Greater(t, counts[address], 70, counts)
	}
}

func TestOnlyRetriesWithoutSuccessSpendTheBudget(t *testing.T) {
	pool := table(t, weighted(1, 1), Config{RetryPercent: 10, EjectAfter: -1})
	spend := func(outcome Outcome) (n int) {
		for n < 1000 {
			k := pool.Retry(0, []string{"0"})
			if k.Backend == nil {
				break
			}
			pool.Done(0, k, outcome)
			n++
		}
		return n
	}
	require.Equal(t, 1000, spend(Succeeded))
	pool.Done(0, pool.Upgrade(0, pool.Retry(0, []string{"0"})), Failed) // its handshake has succeeded
	require.Equal(t, 100, spend(Failed))
	owners(pool, 0, 50)
	require.Equal(t, 5, spend(Declined))
	owners(pool, 0, 5000)
	require.Equal(t, 100, spend(Canceled), "no more than the reserve is saved")

	owners(pool, 0, 10)
	var together []Ticket
	for range 3 {
		together = append(together, pool.Retry(0, []string{"0"}))
	}
	for _, k := range together {
		pool.Done(0, k, Failed)
	}
	owners(pool, 0, 30)
	require.Equal(t, 1, spend(Failed), "the debt of two retries is repaid first")
}
