//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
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
		n := startAlone(t, "--cert="+cert, "--key="+key, "--ca="+cert, "--cert-roles=false")
		n.awaitProblem("the node's certificate expires at")
	})
	t.Run("client port", func(t *testing.T) {
		n := startAlone(t, "--client-cert="+cert, "--client-key="+key)
		n.awaitProblem(cert + " expires at")
	})
}

// If the port served its connections in turn, the probe would wait until all idle
// ones had timed out. There are so many that this would outlast longestWait.
func TestTheMonitoringPortServesProbesBesideIdleConnections(t *testing.T) {
	t.Parallel()
	n := startAlone(t)
	for range monitorConns * (longestWait/monitorTimeout + 1) {
		conn, err := net.Dial("tcp", n.monitor)
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
	}
	ctx, cancel := context.WithTimeout(t.Context(), longestWait)
	defer cancel()
	_, err := fetchPage(ctx, n.monitor, "/live")
	require.NoError(t, err)
}
