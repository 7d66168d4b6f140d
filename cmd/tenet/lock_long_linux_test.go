//go:build extended

package main

import (
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestLockRunWaitsForChildren(t *testing.T) {
	s := startLockServer(t)
	who := func(flags ...string) string {
		return startLock(t, slices.Concat([]string{"who", "a", "--servers", s.address}, flags)...).exits(0)
	}
	// The child leaves the process group, and prints its ID once the command has ended.
	const script = `echo $TENET_LOCK_TOKEN
		setsid sh -c 'trap "echo finished; exit" USR1; while kill -0 $0; do sleep 0.01; done; echo $$; while :; do sleep 0.01; done' $$ &
		exit 7`
	for _, signalsTenet := range []bool{false, true} {
		p := s.shell("a", script, "--wait-children", "--note", "host\n1")
		token, receiver := p.number(), p.number()
		require.Equal(t, fmt.Sprintf("\"a\" is held, with 0 waiting\n  token %d, permit 0, note \"host\\n1\"\n", token), who())
		require.JSONEq(t, fmt.Sprintf(`{"name":"a","holders":[{"token":"%d","permit":0,"note":"host\n1"}],"waiting":0}`, token), who("--json"))
		if signalsTenet {
			receiver = p.Process.Pid
		}
		require.NoError(t, syscall.Kill(receiver, syscall.SIGUSR1))
		require.Equal(t, "finished\n", p.exits(7))
		require.Equal(t, "\"a\" is free\n", who())
	}
	require.JSONEq(t, `{"name":"a","holders":[],"waiting":0}`, who("--json"))

	// A stop signal that ends the command also reaches a child outside its group.
	daemon := s.shell("a", `setsid sh -c 'echo $$; exec sleep 1000' & exec sleep 1000`, "--wait-children")
	daemon.number()
	require.NoError(t, daemon.Process.Signal(syscall.SIGTERM))
	daemon.exits(128 + int(syscall.SIGTERM))

	// The children do not outlive tenet.
	p := s.shell("a", script, "--wait-children")
	_, child := p.number(), p.number()
	require.NoError(t, p.Process.Kill())
	s.shell("a", fmt.Sprintf("! kill -0 %d", child)).exits(0)
}

func TestLockRunNamesAnotherCluster(t *testing.T) {
	s := startLockServer(t)
	p := s.shell("a", "echo $$; exec sleep 1000")
	p.number()
	require.NoError(t, s.Process.Kill())
	_ = s.Wait() // it was killed

	startLock(t, "serve", "--dir", t.TempDir(), "--listen", s.address)
	p.exits(exitLockLost)
	require.Contains(t, p.errs.String(), "another cluster")
}

func TestLockRun(t *testing.T) {
	s := startLockServer(t)
	first := s.shell("a", `trap "exit 7" USR1; echo $TENET_LOCK_TOKEN; `+lockDaemon+`while :; do sleep 0.1; done`)
	token, daemon := first.number(), first.number()
	require.Empty(t, s.shell("a", "echo ran", "--wait", "0").exits(exitLockBusy))

	second := s.shell("a", fmt.Sprintf(`kill -0 %d && exit; echo $TENET_LOCK_TOKEN; %s sleep 1000`, daemon, lockDaemon))
	require.NoError(t, first.Process.Signal(syscall.SIGUSR1))
	first.exits(7)
	require.Greater(t, second.number(), token)

	third := s.shell("a", fmt.Sprintf(`kill -0 %d && exit; echo $TENET_LOCK_NAME; kill -TERM $$`, second.number()))
	require.NoError(t, second.Process.Kill())
	require.Equal(t, "a\n", third.exits(exitSignaled+int(syscall.SIGTERM)))

	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		p := s.shell(signal.String(), "echo $PPID; "+lockDaemon+"sleep 1000")
		worker, _ := p.number(), p.number()
		require.NoError(t, syscall.Kill(worker, signal))
		p.exits(exitLockFailed)
	}
	startLock(t, "run", "a", "--servers", s.address, "--", "./missing").exits(exitNotFound)
	require.NoError(t, s.Process.Signal(syscall.SIGTERM))
	s.exits(0)
}

// lockServer is a single-node cluster.
type lockServer struct {
	*lockProcess
	address string
}

func startLockServer(t *testing.T) lockServer {
	addresses, err := loopback.Addresses(2)
	require.NoError(t, err)
	p := startLock(t, "serve", "--dir", t.TempDir(), "--listen", addresses[0], "--http", addresses[1])
	require.Eventually(t, func() bool {
		response, err := http.Get("http://" + addresses[1] + "/ready")
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}, time.Minute, 20*time.Millisecond)
	return lockServer{p, addresses[0]}
}

func (s lockServer) shell(name, script string, flags ...string) *lockProcess {
	return startLock(s.t, slices.Concat([]string{"run", name, "--servers", s.address, "--ttl", "1m", "--grace", "10ms"}, flags, []string{"--", "sh", "-c", script})...)
}

// lockDaemon starts a process that ignores SIGTERM, leaves its parent and its
// process group, and prints its ID.
const lockDaemon = `(trap "" TERM; setsid sh -c 'echo $$; exec sleep 1000' &); `

func TestLockRunStopsTheCommandBeforeTheLockExpires(t *testing.T) {
	sample.Deep(t)
	s := startLockServer(t)
	p := s.shell("a", `trap "echo terminated" TERM; `+lockDaemon+`while :; do sleep 0.1; done`, "--ttl", "10s", "--grace", "2s")
	daemon := p.number()
	require.Empty(t, s.shell("a", "echo ran", "--wait", "3s").exits(exitLockBusy))
	require.NoError(t, s.Process.Signal(syscall.SIGSTOP))
	require.Eventually(t, func() bool { return syscall.Kill(daemon, 0) != nil }, 10*time.Second, 10*time.Millisecond)
	require.Equal(t, "terminated\n", p.exits(exitLockLost))
	require.Empty(t, s.shell("a", "echo ran", "--wait", "1s").exits(exitLockFailed))
}
