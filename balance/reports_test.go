package balance

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// These tests replay public reports on other load balancers.

// https://github.com/kubernetes/ingress-nginx/pull/9882: a backend that rejects
// requests at once gets the best latency score, and traffic skews to it.
func TestReportQuickErrorsAttractTheTraffic(t *testing.T) {
	for _, policy := range []Policy{LeastRequests, PowerOfTwo, PeakEWMA, BoundedHash} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("a", responds(http.StatusBadRequest))
			for _, name := range []string{"b", "c", "d"} {
				f.start(name, func(http.ResponseWriter, *http.Request) { time.Sleep(45 * time.Millisecond) })
			}
			transport := &Transport{Pool: newPool(t, four, Config{Policy: policy}), Base: f.base}
			statuses := make([]int, 200)
			var calls sync.WaitGroup
			for i := range statuses {
				calls.Go(func() { statuses[i] = statusOf(t, transport, "GET", nil) })
				time.Sleep(10 * time.Millisecond)
			}
			calls.Wait()
			counts := map[int]int{}
			for _, status := range statuses {
				counts[status]++
			}
			require.Greater(t, counts[200], 140, "%v: round robin has 150", policy)
			require.Empty(t, ejected(transport.Pool))
		})
	}
}

// https://github.com/caddyserver/caddy/issues/7546: after a dial error, a proxy's
// retry of a POST fails with "invalid Read on closed Body".
func TestReportAProxyLosesTheBodyAfterADialError(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("alive", responds(200))
		proxy := Proxy(New(Backends("dead", "alive"), RoundRobin))
		proxy.Transport.(*Transport).Base = f.base
		f.startRaw("service.invalid", proxy.ServeHTTP)
		for range 4 {
			require.Equal(t, 200, statusOf(t, f.base, "POST", strings.NewReader("an order")))
		}
		require.Equal(t, []string{"an order", "an order", "an order", "an order"}, f.bodies())
	})
}

// https://github.com/traefik/traefik/issues/12306: one of five equal backends gets
// a few expensive jobs early, and then only 5 of 1,500 requests.
func TestReportAFewSlowResponsesStarveABackend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(t, Backends("1", "2", "3", "4", "5"), Config{Policy: PeakEWMA})
		jobs := []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, time.Second}
		random := rand.New(rand.NewPCG(1, 1))
		counts := map[string]int{}
		var open sync.WaitGroup
		for range 1500 {
			b, done := p.Pick(t.Context())
			counts[b.Address]++
			took := jobs[random.IntN(len(jobs))]
			if b.Address == "2" && counts["2"] <= 5 {
				took = time.Second
			}
			open.Go(func() {
				time.Sleep(took)
				done(nil)
			})
			time.Sleep(41 * time.Millisecond)
		}
		open.Wait()
		t.Log(counts)
		for i := 1; i <= 5; i++ {
			require.InDelta(t, 300, counts[fmt.Sprint(i)], 75, counts)
		}
	})
}
