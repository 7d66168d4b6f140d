package balance_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
)

// The settings are those that the manual recommends for a gateway.
func TestAProxyWithMoreIdleConnectionsReusesThemAfterABurst(t *testing.T) {
	const burst = 10
	var connections atomic.Int64
	var arrived sync.WaitGroup
	backend := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		// Each request of a burst needs its own connection.
		arrived.Done()
		arrived.Wait()
	}))
	backend.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	backend.Start()
	defer backend.Close()
	pool := balance.New(balance.Backends(backend.Listener.Addr().String()), balance.RoundRobin)

	base := http.DefaultTransport.(*http.Transport).Clone()
	base.MaxIdleConns = 0 // no limit for all backends together
	base.MaxIdleConnsPerHost = 100
	proxy := balance.Proxy(pool)
	proxy.Transport = &balance.Transport{Pool: pool, Base: base}
	defer base.CloseIdleConnections()

	for range 3 {
		arrived.Add(burst)
		var calls sync.WaitGroup
		for range burst {
			calls.Go(func() {
				response := httptest.NewRecorder()
				proxy.ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/", http.NoBody))
				assert.Equal(t, http.StatusOK, response.Code)
			})
		}
		calls.Wait()
	}
	// With the default of two, each later burst would open eight more.
	require.Less(t, connections.Load(), int64(2*burst))
}
