//go:build extended

package replicated

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

// silent is an application without a state.
type silent struct{}

func (silent) Apply(uint64, string) string { return "" }
func (silent) Snapshot() io.WriterTo       { return strings.NewReader("") }
func (silent) Restore(io.Reader) error     { return nil }

// alone runs a test with a cluster of one node, in virtual time.
func alone(t *testing.T, test func(*testing.T, *Node)) {
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(t.Context(), silent{}, Config{
			ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("host1"), SegmentBytes: 1 << 16,
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, n.Close(t.Context())) }()
		test(t, n)
	})
}

func TestScenarioR05_ReadsWaitForTheApplication(t *testing.T) {
	alone(t, func(t *testing.T, n *Node) {
		_, err := n.Do(t.Context(), "command")
		require.NoError(t, err)
		synctest.Wait() // the command is answered before the index moves
		applied := n.applier.Reached()
		n.applier.Move(applied - 1) // as if the command were yet to be applied
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorIs(t, n.Read(ctx, func() {}), context.DeadlineExceeded)
		n.applier.Move(applied)
		require.NoError(t, n.Read(t.Context(), func() {}))
	})
}
