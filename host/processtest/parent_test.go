package processtest

import (
	"context"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/check/proctree"
)

const parentVariable = "TENET_PROCESSES_PARENT"

func TestMain(m *testing.M) {
	Main()
	if dir := os.Getenv(parentVariable); dir != "" {
		beParent(dir)
	}
	goleak.VerifyTestMain(m)
}

func needSignals(t *testing.T) {
	t.Helper()
	if err := proctree.Supported(); err != nil {
		t.Skip(err)
	}
}

// echo is a node that answers with what it is asked.
type echo struct{ done chan struct{} }

func (e *echo) Ask(_ context.Context, request string) (string, error) {
	if request == "stop" {
		close(e.done)
		return "", ErrNoEffect
	}
	return request, nil
}
func (e *echo) Done() <-chan struct{}       { return e.done }
func (e *echo) Err() error                  { return io.EOF }
func (e *echo) Close(context.Context) error { return nil }

var echoes = Register("echo", func(s *Settings) (Node, error) {
	_, err := s.Network.Listen(s.Listen)
	return &echo{make(chan struct{})}, err
})

// beParent starts a cluster in a folder, stops one of its nodes, says so, and
// waits to be killed. The nodes inherit its standard error.
func beParent(dir string) {
	_, err := Run(context.Background(), Options{Program: echoes, Nodes: 3, Dir: dir}, func(ctx context.Context, c *Cluster) error {
		for _, m := range c.Members {
			m.log = os.Stderr
		}
		c.Start(ctx)
		c.Members[0].process.Load().handle.Pause()
		_, _ = os.Stdout.WriteString("ready")
		time.Sleep(time.Hour) // the test kills it before
		return nil
	})
	panic(err)
}

// TestNodesEndWithTheirParent kills the parent: the pipe that all nodes hold
// ends when the last of them has ended.
func TestNodesEndWithTheirParent(t *testing.T) {
	needSignals(t)
	held, theirs, err := os.Pipe()
	require.NoError(t, err)
	defer func() { _ = held.Close() }()
	parent := exec.Command(os.Args[0])
	parent.Env = append(os.Environ(), parentVariable+"="+t.TempDir())
	parent.Stderr = theirs
	out, err := parent.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, parent.Start())
	require.NoError(t, theirs.Close())
	_, err = io.ReadFull(out, make([]byte, len("ready")))
	require.NoError(t, err)
	require.NoError(t, parent.Process.Kill())
	require.Error(t, parent.Wait())
	require.NoError(t, held.SetReadDeadline(time.Now().Add(time.Minute)))
	_, err = io.Copy(io.Discard, held)
	require.NoError(t, err, "a node's process is left")
}
