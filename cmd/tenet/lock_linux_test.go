package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
)

// lockProcess is a running tenet lock.
type lockProcess struct {
	*exec.Cmd
	t    *testing.T
	out  *bufio.Reader
	errs bytes.Buffer
}

func startLock(t *testing.T, args ...string) *lockProcess {
	self, err := os.Executable()
	require.NoError(t, err)
	p := &lockProcess{Cmd: exec.CommandContext(t.Context(), self, append([]string{"lock"}, args...)...), t: t}
	out, err := p.StdoutPipe()
	require.NoError(t, err)
	p.out, p.Stderr = bufio.NewReader(out), &p.errs
	require.NoError(t, p.Start())
	t.Cleanup(func() { _ = p.Wait() })
	return p
}

// number reads a line of the output.
func (p *lockProcess) number() (n int) {
	p.t.Helper()
	_, err := fmt.Fscanln(p.out, &n)
	require.NoError(p.t, err)
	return n
}

// exits returns the remaining output, which ends when all processes have ended.
func (p *lockProcess) exits(code int) string {
	p.t.Helper()
	rest, err := io.ReadAll(p.out)
	require.NoError(p.t, err)
	_ = p.Wait()
	require.Equal(p.t, code, p.ProcessState.ExitCode(), "%s", &p.errs)
	return string(rest)
}

func TestLockServerStopsCleanlyWhileItWaits(t *testing.T) {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	dir := filepath.Join(t.TempDir(), "data")
	p := startLock(t, "serve", "--dir", dir, "--listen", addresses[0], "--longest-ttl", "1h")
	// The server handles signals before it creates the directory.
	require.Eventually(t, func() bool {
		_, err := os.Stat(dir)
		return err == nil
	}, time.Minute, 20*time.Millisecond)
	require.NoError(t, p.Process.Signal(syscall.SIGTERM))
	p.exits(0)
}

func TestLockUsage(t *testing.T) {
	for line, want := range map[string]string{
		"run a true":                      "expected a lock name, then --, then a command",
		"run a --":                        "expected a lock name, then --, then a command",
		"run a --ttl 1s -- true":          "--ttl: lock: the time to live is 1s",
		"run a --ttl 0 -- true":           "--ttl 0: expected at least 2s",
		"run a --grace 3s -- true":        "--grace 3s: expected 0 to 2.5s",
		"run a --wait -1s -- true":        "--wait -1s: expected 0 or more",
		"who":                             "1 arg",
		"serve --dir d --longest-ttl -1s": "--longest-ttl: lock: the longest time to live is -1s",
		"serve":                           "--dir is not set",
		"serve --dir d --name=":           "--name is empty",
	} {
		var errs bytes.Buffer
		require.Equal(t, exitUsage, run(strings.Fields("lock "+line), nil, io.Discard, &errs), line)
		require.Contains(t, errs.String(), want)
	}
}
