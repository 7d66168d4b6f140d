//go:build extended

package proctree

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// startTree starts a process, a child in its own session, and a daemon.
func startTree(t *testing.T, dir *Dir) (*Process, []int) {
	const script = `leaf='echo $$; exec sleep 600'; setsid sh -c "$leaf" & (setsid sh -c "$leaf" &); eval "$leaf"`
	r, w, err := os.Pipe()
	require.NoError(t, err)
	p, err := Start(Command{Args: []string{"sh", "-c", script}, Dir: dir, Stdout: w})
	require.NoError(t, err)
	t.Cleanup(p.Kill)
	require.NoError(t, w.Close())
	pids := make([]int, 3)
	_, err = fmt.Fscan(r, &pids[0], &pids[1], &pids[2])
	require.NoError(t, err)
	require.NoError(t, r.Close())
	return p, pids
}

func awaitState(t *testing.T, pids []int, state string) {
	t.Helper()
	differs := func(pid int) bool {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		return !strings.Contains(string(status), "("+state+")")
	}
	require.Eventually(t, func() bool { return !slices.ContainsFunc(pids, differs) }, time.Minute, time.Millisecond, state)
}

func requireGone(t *testing.T, pids []int) {
	t.Helper()
	for _, pid := range pids {
		require.NoDirExists(t, fmt.Sprint("/proc/", pid))
	}
}

func TestSignalsReachOneWholeTree(t *testing.T) {
	p, pids := startTree(t, nil)
	_, others := startTree(t, nil)
	p.Pause()
	awaitState(t, pids, "stopped")
	awaitState(t, others, "sleeping")
	p.Resume()
	awaitState(t, pids, "sleeping")
	p.Kill()
	require.Equal(t, -1, p.Wait())
	requireGone(t, pids)
	awaitState(t, others, "sleeping")
}

func TestExitCodeAndErrors(t *testing.T) {
	p, err := Start(Command{Args: []string{"sh", "-c", "sleep 600 & exit $CODE"}, Env: []string{"CODE=7"}})
	require.NoError(t, err)
	require.Equal(t, 7, p.Wait())
	_, err = Start(Command{Args: []string{"tenet-no-such-program"}})
	require.ErrorContains(t, err, `"tenet-no-such-program": executable file not found`)
	_, err = Start(Command{})
	require.ErrorContains(t, err, "empty command line")
}

func TestKilledCallerLeavesNothing(t *testing.T) {
	const variable = "TENET_PROCTREE_CALLER"
	if os.Getenv(variable) != "" {
		dir, err := TempDir("tenet-test-", false)
		require.NoError(t, err)
		p, pids := startTree(t, dir)
		p.Pause()
		awaitState(t, pids, "stopped")
		fmt.Printf("%q %d %d %d\n", dir.Path, pids[0], pids[1], pids[2])
		p.Wait() // until this process is killed
		require.NoError(t, dir.Remove())
	}
	caller := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+t.Name())
	caller.Env = append(os.Environ(), variable+"=1")
	out, err := caller.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, caller.Start())
	dir, pids := "", make([]int, 3)
	_, err = fmt.Fscanf(out, "%q %d %d %d", &dir, &pids[0], &pids[1], &pids[2])
	require.NoError(t, err)
	require.DirExists(t, dir)
	require.NoError(t, caller.Process.Kill())
	require.Error(t, caller.Wait())
	require.Eventually(t, func() bool {
		_, err := os.Stat(dir)
		return os.IsNotExist(err)
	}, time.Minute, time.Millisecond)
	requireGone(t, pids)
}
