//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// startAlone starts a server without peers, and waits until it is ready.
func startAlone(t *testing.T, flags ...string) *namedProcess {
	n := planNamed(t, 1, 1)[0]
	args := []string{"serve", "--dir=" + n.dir, "--listen=" + n.peer, "--client-listen=" + n.clients, "--http=" + n.monitor}
	n.exec(append(args, flags...)...)
	retryUntil(t, "the server is ready", func(ctx context.Context) error {
		require.True(t, n.running(), "the server has exited")
		_, err := fetchPage(ctx, n.monitor, "/ready")
		return err
	})
	return n
}

// awaitProblem waits until the monitoring port lists a problem that contains want.
func (n *namedProcess) awaitProblem(want string) {
	n.t.Helper()
	retryUntil(n.t, "the problem is listed", func(ctx context.Context) error {
		page, err := fetchPage(ctx, n.monitor, "/problems")
		if !strings.Contains(page, want) {
			return errors.Join(err, fmt.Errorf("%q lacks %q", page, want))
		}
		return nil
	})
}

func TestTheMonitoringPortReportsAFullStore(t *testing.T) {
	t.Parallel()
	n := startAlone(t, "--memory=8", "--history=1")
	fillStore(t, n.client())
	n.awaitProblem("the store is full")
}

func TestTheMonitoringPortReportsCertificatesBeforeTheyExpire(t *testing.T) {
	t.Parallel()
	cert, key := selfSigned(t, time.Hour)
	t.Run("peer port", func(t *testing.T) {
		n := startAlone(t, "--cert="+cert, "--key="+key, "--ca="+cert)
		n.awaitProblem("the node's certificate expires at")
	})
	t.Run("client port", func(t *testing.T) {
		n := startAlone(t, "--client-cert="+cert, "--client-key="+key)
		n.awaitProblem(cert + " expires at")
	})
}

func TestTheMonitoringPortServesProbesBesideIdleConnections(t *testing.T) {
	t.Parallel()
	n := startAlone(t)
	var newest net.Conn
	for range monitorConns {
		conn, err := net.Dial("tcp", n.monitor)
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		newest = conn
	}
	_, err := fetchPage(t.Context(), n.monitor, "/live")
	require.NoError(t, err)

	// The probe has not waited until the idle connections timed out: this one still works.
	fmt.Fprint(newest, "GET /live HTTP/1.0\r\n\r\n")
	response, err := io.ReadAll(newest)
	require.NoError(t, err)
	require.Contains(t, string(response), "200 OK")
}
