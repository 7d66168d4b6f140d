package balance

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// The ejection limit leaves some dead backends in the pool. They fail at once,
// so they have no open requests.
func TestDeadBackendsInThePoolGetOnlyTheirShare(t *testing.T) {
	for _, c := range []struct{ dead, healthy, percent int }{{2, 1, 50}, {6, 2, 50}, {5, 3, 25}} {
		for policy := RoundRobin; policy <= Maglev; policy++ {
			synctest.Test(t, func(t *testing.T) {
				var addresses []string
				for i := range c.dead {
					addresses = append(addresses, fmt.Sprint("dead-", i))
				}
				for i := range c.healthy {
					addresses = append(addresses, fmt.Sprint("healthy-", i))
				}
				p := newPool(t, Backends(addresses...), Config{Policy: policy})
				const requests = 2000
				var open sync.WaitGroup
				failed := 0
				for i := range requests {
					if b, done := p.PickKey(fmt.Sprint("user-", i)); strings.HasPrefix(b.Address, "dead") {
						failed++
						done(errRefused)
					} else {
						open.Go(func() {
							time.Sleep(20 * time.Millisecond)
							done(nil)
						})
					}
					time.Sleep(time.Millisecond)
				}
				open.Wait()
				require.LessOrEqual(t, 100*failed/requests, c.percent+10, "%v, %+v", policy, c)
			})
		}
	}
}

// dialWebSocket upgrades a connection, and then ends the context of the handshake.
func dialWebSocket(t *testing.T, p *Pool, handshake time.Duration) (conn io.ReadWriteCloser, backend net.Conn) {
	near, far := net.Pipe()
	base := tripper(func(*http.Request) (*http.Response, error) {
		time.Sleep(handshake)
		return &http.Response{StatusCode: http.StatusSwitchingProtocols, Body: near}, nil
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://chat.invalid/", nil)
	require.NoError(t, err)
	resp, err := (&Transport{Pool: p, Base: base, Proxy: http.ProxyURL(nil)}).RoundTrip(req) //nolint:bodyclose // it is returned
	require.NoError(t, err)
	return resp.Body.(io.ReadWriteCloser), far
}

func TestWebSocketsAreOpenRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(Backends("a:80", "b:80"), LeastRequests)
		var conns []io.Closer
		for i := range 90 {
			if i == 60 {
				p.Update(Backends("a:80", "b:80", "c:80"))
			}
			conn, _ := dialWebSocket(t, p, 0)
			conns = append(conns, conn)
		}
		p.Update(Backends("b:80", "c:80"))
		synctest.Wait()
		require.Len(t, p.Status(), 3, "a:80 has not drained")
		for _, s := range p.Status() {
			require.Equal(t, 30, s.Open, s.Address)
		}
		for _, conn := range conns {
			require.NoError(t, conn.Close())
		}
		require.Len(t, p.Status(), 2)
		require.Zero(t, p.Status()[0].Open)
	})
}

func TestOnlyTheHandshakeOfAWebSocketIsMeasured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(Backends("a:80"), PeakEWMA)
		conn, backend := dialWebSocket(t, p, time.Millisecond)
		time.Sleep(time.Hour)
		require.NoError(t, backend.Close())
		_, err := conn.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
		require.NoError(t, conn.Close())
		s := p.Status()[0]
		require.Zero(t, s.Open)
		require.Zero(t, s.Failures)
		require.Equal(t, time.Millisecond, s.Latency)
	})
}

// Otherwise a backend that was slow once would not be tried while it has a WebSocket.
func TestTheLatencyOfABackendWithOnlyWebSocketsDecays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(Backends("a:80"), PeakEWMA)
		dialWebSocket(t, p, time.Second)
		for range 3 {
			time.Sleep(time.Minute)
			_, done := p.Pick(t.Context())
			done(context.Canceled)
		}
		require.Less(t, p.Status()[0].Latency, 600*time.Millisecond)
	})
}
