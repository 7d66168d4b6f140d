//go:build extended && unix

package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// All processes inherit the parent's standard error. So that pipe ends when the last
// of them has.
func TestAllProcessesEndWithTheParent(t *testing.T) {
	for name, test := range map[string]struct {
		signal syscall.Signal
		// toGroup is what a terminal does with Ctrl-C.
		toGroup bool
	}{
		"interrupt": {signal: syscall.SIGINT},
		"ctrl-c":    {signal: syscall.SIGINT, toGroup: true},
		"kill":      {signal: syscall.SIGKILL},
	} {
		t.Run(name, func(t *testing.T) {
			r, w, err := os.Pipe()
			require.NoError(t, err)
			defer func() { require.NoError(t, r.Close()) }()
			require.NoError(t, r.SetReadDeadline(time.Now().Add(time.Minute)))

			temporary := t.TempDir()
			parent := exec.Command(os.Args[0])
			parent.Env = append(os.Environ(), asProgram+"=1", "TMPDIR="+temporary)
			parent.Stdout = w
			parent.Stderr = w
			parent.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			require.NoError(t, parent.Start())
			require.NoError(t, w.Close())
			group := -parent.Process.Pid
			defer func() {
				_ = syscall.Kill(group, syscall.SIGKILL) // in case the test fails
				_ = parent.Wait()                        // it ends by the signal
			}()

			// At the first step, all roles are running.
			lines := bufio.NewScanner(r)
			for !strings.Contains(lines.Text(), story[0].name) {
				require.True(t, lines.Scan(), "the story has not begun: %v", lines.Err())
			}
			target := parent.Process.Pid
			if test.toGroup {
				target = group
			}
			require.NoError(t, syscall.Kill(target, test.signal))
			rest, err := io.ReadAll(r)
			require.NoError(t, err, "a process is still running")

			if test.signal == syscall.SIGINT {
				require.Contains(t, string(rest), "interrupt")
				left, err := os.ReadDir(temporary)
				require.NoError(t, err)
				require.Empty(t, left)
			}
		})
	}
}
