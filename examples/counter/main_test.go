//go:build extended

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
)

// TestMain is the program itself in the processes that the test starts.
func TestMain(m *testing.M) {
	if os.Getenv("COUNTER") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// TestThreeProcesses runs the program as its documentation says, kills a node,
// and finds every increment that was acknowledged. One flag chooses how the nodes
// agree.
func TestThreeProcesses(t *testing.T) {
	for _, log := range []string{"raft", "multipaxos"} {
		t.Run(log, func(t *testing.T) { threeProcesses(t, log) })
	}
}

func threeProcesses(t *testing.T, log string) {
	dir := t.TempDir()
	addresses, err := loopback.Addresses(6)
	require.NoError(t, err)
	peers := fmt.Sprintf("1=%s,2=%s,3=%s", addresses[0], addresses[1], addresses[2])
	web := addresses[3:]
	start := func(i int) *exec.Cmd {
		c := exec.Command(os.Args[0], "-id", fmt.Sprint(i+1), "-dir", filepath.Join(dir, fmt.Sprint(i+1)), "-peers", peers, "-log", log, "-http", web[i])
		c.Env = append(os.Environ(), "COUNTER=1")
		require.NoError(t, c.Start())
		t.Cleanup(func() {
			_ = c.Process.Kill()
			_ = c.Wait()
		})
		return c
	}
	nodes := []*exec.Cmd{start(0), start(1), start(2)}
	for i := 1; i <= 30; i++ {
		if i == 15 {
			require.NoError(t, nodes[0].Process.Kill()) // as kill -9
			_ = nodes[0].Wait()
		}
		require.Equal(t, fmt.Sprint(i), ask(t, http.MethodPost, "http://"+web[1+i%2]+"/add/1"))
	}
	start(0)
	require.Equal(t, "30", ask(t, http.MethodGet, "http://"+web[0]+"/"))
	require.NoError(t, nodes[1].Process.Signal(os.Interrupt))
	require.NoError(t, nodes[1].Wait(), "it ends gracefully")
}

// ask asks until there is an answer: a node may not listen yet.
func ask(t *testing.T, method, url string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		request, err := http.NewRequestWithContext(ctx, method, url, nil)
		require.NoError(t, err)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			require.NoError(t, ctx.Err(), "%v", err)
			time.Sleep(10 * time.Millisecond)
			continue
		}
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, http.StatusOK, response.StatusCode, "%s", body)
		return strings.TrimSpace(string(body))
	}
}
