//go:build extended

package replicated

import (
	"fmt"
	"io"
	"log"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/rsm"
)

// fragile panics at the command "bad", unless that has the index skip.
type fragile struct {
	silent
	skip uint64
}

func (f fragile) Apply(index uint64, command string) string {
	if command == "bad" && index != f.skip {
		panic("a bug")
	}
	return fmt.Sprint(index)
}

// A program without a Logger that never calls Wait must not fail silently.
func TestPanicInApplyIsLoggedWithoutALogger(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(t.Context(), fragile{}, Config{
			ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("host1"), SegmentBytes: 1 << 16,
		})
		require.NoError(t, err)
		_, err = n.Do(t.Context(), "bad")
		require.ErrorAs(t, err, new(*PanicError))
		require.Error(t, n.Close(t.Context()))
	})
	require.Contains(t, logged.String(), "Apply panicked at log index")
}

// The test follows "A panic in Apply" in docs/build/replicated.md.
func TestPanicInApplyIsReportedAndCanBeSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk, network := disktest.New(1), transporttest.NewLocal(1)
		start := func(app fragile) *Node {
			n, err := Start(t.Context(), app, Config{ID: 1, Peers: Peers{1: "host1:1"}, Folder: disk.Folder(), Network: network.Host("host1"), SegmentBytes: 1 << 16})
			require.NoError(t, err)
			return n
		}
		n := start(fragile{})
		last, err := n.Do(t.Context(), "good")
		require.NoError(t, err)
		_, err = n.Do(t.Context(), "bad")
		require.ErrorIs(t, err, ErrUnknown)
		require.NotContains(t, err.Error(), "goroutine", "a handler may send it to its client")
		var first, second *PanicError
		require.ErrorAs(t, n.Wait(t.Context()), &first)
		require.Equal(t, last, fmt.Sprint(first.Index-1))
		require.ErrorContains(t, first, fmt.Sprintf("log index %d of group 1: a bug", first.Index))
		require.Contains(t, first.Stack, "fragile.Apply")

		// A read or backup that has its index already must not see the state.
		require.Error(t, n.applier.Look(func() { t.Error("the state was read") }))
		_, err = n.snapshot().WriteTo(io.Discard)
		require.Error(t, err)

		require.ErrorAs(t, start(fragile{}).Wait(t.Context()), &second)
		require.Equal(t, first.Index, second.Index)

		n = start(fragile{skip: first.Index})
		_, err = n.Do(t.Context(), "good")
		require.NoError(t, err)
		require.NoError(t, n.Close(t.Context()))
	})
}

// fragileBatcher is fragile as an rsm.Batcher.
type fragileBatcher struct{ fragile }

func (f fragileBatcher) ApplyBatch(batch []rsm.Call) error {
	for i, c := range batch {
		batch[i].Result = f.Apply(c.Index, c.Command)
	}
	return nil
}

// After a restart, the batch of the bad command has acknowledged ones too. An
// operator who skipped the index in the message would lose one of those.
func TestPanicInApplyBatchBlamesNoSingleCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk, network := disktest.New(1), transporttest.NewLocal(1)
		start := func() *Node {
			n, err := Start(t.Context(), fragileBatcher{}, Config{
				ID: 1, Peers: Peers{1: "host1:1"}, Folder: disk.Folder(), Network: network.Host("host1"), SegmentBytes: 1 << 16,
			})
			require.NoError(t, err)
			return n
		}
		n := start()
		acknowledged, err := n.Do(t.Context(), "good")
		require.NoError(t, err)
		_, err = n.Do(t.Context(), "bad")
		require.ErrorIs(t, err, ErrUnknown)
		require.Error(t, n.Wait(t.Context()))

		var p *PanicError
		require.ErrorAs(t, start().Wait(t.Context()), &p)
		good, err := strconv.ParseUint(acknowledged, 10, 64)
		require.NoError(t, err)
		require.LessOrEqual(t, p.Index, good)
		require.ErrorContains(t, p, fmt.Sprintf("on some command of the batch that begins at log index %d", p.Index))
	})
}
