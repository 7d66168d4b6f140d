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
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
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
			ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: transporttest.New(1).Host("host1"), SegmentBytes: 1 << 16,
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

// A client whose clock is years ahead does not make the sessions of others
// expire.
func TestClocksOfClientsAreNotBelieved(t *testing.T) {
	alone(t, func(t *testing.T, n *Node) {
		ahead := session.Now(nil) + uint64(10*365*24*time.Hour/time.Millisecond)
		v, err := n.awaitLeader(t.Context())
		require.NoError(t, err)
		propose := func(e rsm.Entry) rsm.Outcome {
			return n.proposeFor(t.Context(), v, string(e.AppendTo(nil)), time.Time{})
		}
		other := propose(rsm.Register{Now: session.Now(nil)}).Session
		early := propose(rsm.Register{Now: ahead}).Session
		require.Equal(t, rsm.Applied, propose(rsm.Command{Session: early, Seq: 1, Now: ahead}).Kind)
		require.Equal(t, rsm.Applied, propose(rsm.Command{Session: other, Seq: 1, Now: session.Now(nil)}).Kind)
	})
}
