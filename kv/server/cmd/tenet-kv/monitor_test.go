package main

import (
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
)

// monitorPort runs f in virtual time, beside a port whose responses take 100 ms.
func monitorPort(t *testing.T, f func(t *testing.T, send func(request string) net.Conn)) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		l, err := network.Host("server").Listen(":80")
		require.NoError(t, err)
		defer l.Close()
		go serveMonitor(l, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(100 * time.Millisecond) }))
		f(t, func(request string) net.Conn {
			conn, err := network.Host("client").Dial(t.Context(), "server:80")
			require.NoError(t, err)
			t.Cleanup(func() { _ = conn.Close() })
			_, err = io.WriteString(conn, request)
			require.NoError(t, err)
			return conn
		})
	})
}

const probeRequest = "GET /ready HTTP/1.1\r\nHost: server\r\n\r\n"

// expectResponse waits for as long as the probes of the manifests do.
func expectResponse(t *testing.T, conn net.Conn) {
	unset := conn.SetReadDeadline(time.Now().Add(2 * time.Second))
	response, err := io.ReadAll(conn)
	if assert.NoError(t, errors.Join(unset, err)) {
		assert.Contains(t, string(response), "200 OK")
	}
}

func TestProbeBesideIdleConnections(t *testing.T) {
	for _, sent := range []string{"", "GET /ready HTTP/1.1\r\n"} {
		monitorPort(t, func(t *testing.T, send func(string) net.Conn) {
			for range 4 * monitorConns {
				send(sent)
			}
			expectResponse(t, send(probeRequest))
		})
	}
}

func TestABurstOfProbesIsServed(t *testing.T) {
	monitorPort(t, func(t *testing.T, send func(string) net.Conn) {
		var probes sync.WaitGroup
		for range 4 * monitorConns {
			conn := send(probeRequest)
			probes.Go(func() { expectResponse(t, conn) })
		}
		probes.Wait()
	})
}
