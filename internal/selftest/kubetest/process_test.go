//go:build extended

package kubetest

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

type process struct {
	cmd      *exec.Cmd
	log      string
	stopping atomic.Bool
	exited   chan struct{}
	err      error // valid after exited
}

// startProcess runs a program until the test ends. The test fails if it exits by
// itself, unless its node was removed. A failed test prints its output.
func startProcess(t *testing.T, name, dns, program string, args ...string) *process {
	log := must(os.CreateTemp(t.TempDir(), "log"))
	p := &process{cmd: exec.Command(program, args...), log: log.Name(), exited: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr, p.cmd.Env = log, log, []string{"KUBETEST_DNS=" + dns}
	must(p.cmd.StdinPipe()) // for testdata/sandbox.go
	require.NoError(t, errors.Join(p.cmd.Start(), log.Close()))
	go func() {
		defer close(p.exited)
		if p.err = p.cmd.Wait(); !p.stopping.Load() && !p.removed() {
			t.Errorf("%s has exited: %v", name, p.err)
		}
	}()
	t.Cleanup(func() {
		if p.kill(); t.Failed() {
			t.Logf("output of %s:\n%s", name, p.output())
		}
	})
	return p
}

func (p *process) output() string { return string(must(os.ReadFile(p.log))) }

// removed reports whether the node has stopped with ErrRemoved. The semicolon tells
// that error from the warning of a node that knows of its removal when it starts.
func (p *process) removed() bool {
	return strings.Contains(p.output(), replicated.ErrRemoved.Error()+";")
}

func (p *process) kill() {
	p.stopping.Store(true)
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.exited
}

// terminate fails unless the process exits with code 0 within the grace period.
func (p *process) terminate(grace time.Duration) error {
	p.stopping.Store(true)
	defer time.AfterFunc(grace, p.kill).Stop()
	err := p.cmd.Process.Signal(syscall.SIGTERM)
	<-p.exited
	return errors.Join(err, p.err)
}
