//go:build extended && unix

package main

import (
	"bufio"
	"context"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/lock/client"
)

// asProgram is the environment variable that makes the test binary run main.
const asProgram = "TENET_ELECTION_EXAMPLE"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// All processes write to one pipe, so its lines are in the order of the events.
func TestLeadersDoNotOverlapInADeploy(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	config := tenet.Config{ID: 1, Dir: t.TempDir(), Peers: tenet.Peers{1: addresses[0]}, Logger: slog.New(slog.DiscardHandler)}
	server, err := tenet.StartLocks(ctx, config, client.Config{})
	require.NoError(t, err)
	defer func() { require.NoError(t, server.Shutdown(ctx)) }()

	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer func() { require.NoError(t, r.Close()) }()
	defer func() { require.NoError(t, w.Close()) }()
	deadline, _ := ctx.Deadline()
	require.NoError(t, r.SetReadDeadline(deadline))
	output := bufio.NewScanner(r)
	var work []string
	awaitWorkLines := func(n int) {
		for len(work) < n {
			require.True(t, output.Scan(), "after %q: %v", work, output.Err())
			if !strings.HasPrefix(output.Text(), "the work") {
				continue
			}
			inTurn := []string{"the work begins", "the work has ended"}[len(work)%2]
			require.Equal(t, inTurn, output.Text(), "after %q", work)
			work = append(work, output.Text())
		}
	}
	start := func() *exec.Cmd {
		cmd := exec.CommandContext(ctx, os.Args[0], "-servers", addresses[0], "-cleanup", "500ms")
		cmd.Env = append(os.Environ(), asProgram+"=1")
		cmd.Stdout = w
		cmd.Stderr = os.Stderr
		require.NoError(t, cmd.Start())
		return cmd
	}
	terminate := func(cmd *exec.Cmd) {
		require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
		require.NoError(t, cmd.Wait())
	}

	const leaders = 3
	leader := start()
	awaitWorkLines(1)
	for range leaders - 1 {
		next := start()
		require.Eventually(t, func() bool {
			election, err := server.Who(ctx, "scheduler")
			return err == nil && election.Waiting == 1
		}, time.Minute, 10*time.Millisecond)
		terminate(leader)
		awaitWorkLines(len(work) + 2)
		leader = next
	}
	terminate(leader)
	awaitWorkLines(2 * leaders)
}
