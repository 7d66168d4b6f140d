//go:build extended

package main

import (
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// runLock runs the line "locks", or a line of tenet lock. That command takes over
// the signals and children of its process, so it gets a process of its own.
func (s *script) runLock(t *testing.T, args []string, r *commandResult) {
	if args[0] == "locks" {
		self, err := os.Executable() // TestMain makes it run tenet lock
		require.NoError(t, err)
		s.variables["TENET"] = self
		s.variables["LOCKS"] = startLockServer(t).address
		return
	}
	p := startLock(t, args[1:]...)
	out, err := io.ReadAll(p.out)
	require.NoError(t, err)
	_ = p.Wait() // the exit code is the result
	r.out = string(out)
	r.code = p.ProcessState.ExitCode()
	r.errs = p.errs.String()
}
