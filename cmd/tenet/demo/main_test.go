package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/proctree"
)

// asProgram is the environment variable that makes the test binary run main. The
// nodes that the demo starts inherit it.
const asProgram = "TENET_TEST_DEMO_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	m.Run()
}

// program returns the command that runs main with these arguments.
func program(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	command := exec.CommandContext(t.Context(), self, args...)
	command.Env = append(os.Environ(), asProgram+"=1")
	return command
}

func TestItServesUntilCtrlC(t *testing.T) {
	if err := proctree.Supported(); err != nil {
		t.Skipf("run this test on Linux or macOS: %v", err)
	}
	temporary := t.TempDir()
	command := program(t, "--listen", "127.0.0.1:0")
	command.Env = append(command.Env, "TMPDIR="+temporary)
	var warnings bytes.Buffer
	command.Stderr = &warnings
	out, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())

	url, found := "", false
	for lines := bufio.NewScanner(out); !found && lines.Scan(); {
		url, found = strings.CutPrefix(lines.Text(), "Open ")
	}
	require.True(t, found, "the demo printed no URL")

	// The timeout only tells a stuck cluster from a slow one.
	deadline := time.Now().Add(2 * time.Minute)
	for checkedOperations(t, url) == 0 {
		require.True(t, time.Now().Before(deadline), "no operation has succeeded")
		time.Sleep(20 * time.Millisecond)
	}

	require.NoError(t, command.Process.Signal(os.Interrupt))
	require.NoError(t, command.Wait())
	assert.Empty(t, warnings.String())
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	assert.Empty(t, left)
}

// checkedOperations returns how many operations the page reports as linearizable.
func checkedOperations(t *testing.T, url string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"state", nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	var state struct{ Verdict struct{ Linearizable int } }
	require.NoError(t, json.NewDecoder(response.Body).Decode(&state))
	require.NoError(t, response.Body.Close())
	return state.Verdict.Linearizable
}

func TestHelpAndUsageErrors(t *testing.T) {
	for _, c := range []struct {
		arg, want string
		exitCode  int
	}{
		{"--help", "-listen address", 0},
		{"--port=1", "demo: flag provided but not defined: -port", 2},
		{"now", `demo: unexpected argument "now"`, 2},
		{"--listen=8080", "needs a loopback address", 2},
	} {
		command := program(t, c.arg)
		output, err := command.CombinedOutput()
		assert.Equal(t, c.exitCode, command.ProcessState.ExitCode(), "%s: %v", c.arg, err)
		assert.Contains(t, string(output), c.want)
	}
}
