//go:build extended

package replicated

import (
	"math"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/renumber"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// talker answers each question with a long text.
type talker struct{ silent }

func (talker) Query(string) string { return strings.Repeat("a", 1000) }

func startTalker(t *testing.T, network *transporttest.Net) *Node {
	t.Helper()
	n, err := Start(t.Context(), talker{}, Config{
		ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: network.Host("host1"), SegmentBytes: 1 << 16,
	})
	require.NoError(t, err)
	return n
}

func TestClientThatDoesNotReadIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		n := startTalker(t, network)
		conn, err := transport.Dial(t.Context(), network.Host("client"), "host1:1", "tenet", clientKind(1), nil)
		require.NoError(t, err)
		f := frame.New(conn)
		for i := 0; err == nil && i < 50_000; i++ {
			_, err = f.Write(t.Context(), message.Query{ID: machine.RequestID(i), Text: strings.Repeat("q", 100)})
		}
		conn.Close()
		require.NoError(t, n.Close(t.Context()))
		require.Error(t, err, "the node has taken all requests")
	})
}

// exchange sends a request, and returns the first message of type M that accept approves.
func exchange[M any](t *testing.T, f *frame.Conn, request machine.Data, accept func(M) bool) M {
	t.Helper()
	_, err := f.Write(t.Context(), request)
	require.NoError(t, err)
	for {
		b, err := f.Read()
		require.NoError(t, err)
		m, err := message.Decode(b)
		require.NoError(t, err)
		if m, ok := m.(M); ok && accept(m) {
			return m
		}
	}
}

// forwardTo proposes an entry through a raw client connection, without a timeout.
func forwardTo(t *testing.T, f *frame.Conn, e rsm.Entry) rsm.Outcome {
	t.Helper()
	request := message.Forward{ID: 7, Entry: string(e.AppendTo(nil))}
	return exchange(t, f, request, func(r message.Response) bool { return r.ID == request.ID }).Outcome
}

// A client whose clock is years ahead does not make the sessions of others
// expire.
func TestClocksOfClientsAreNotBelieved(t *testing.T) {
	withTalker(t, func(t *testing.T, _ *Node, _ *transporttest.Net, connect func() net.Conn) {
		f := frame.New(connect())
		ahead := session.Now(nil) + uint64(10*365*24*time.Hour/time.Millisecond)
		other := forwardTo(t, f, rsm.Register{Now: session.Now(nil)}).Session
		early := forwardTo(t, f, rsm.Register{Now: ahead}).Session
		require.Equal(t, rsm.Applied, forwardTo(t, f, rsm.Command{Session: early, Seq: 1, Now: ahead}).Kind)
		require.Equal(t, rsm.Applied, forwardTo(t, f, rsm.Command{Session: other, Seq: 1, Now: session.Now(nil)}).Kind)
	})
}

func TestTheClockInAClientsBatchIsReplaced(t *testing.T) {
	withTalker(t, func(t *testing.T, _ *Node, _ *transporttest.Net, connect func() net.Conn) {
		f := frame.New(connect())
		id := forwardTo(t, f, rsm.Register{Now: session.Now(nil)}).Session
		for entry, want := range map[string]rsm.Kind{
			proposal.Encode(rsm.Command{Session: id, Seq: 1, Now: math.MaxUint64}): rsm.Applied,
			renumber.Tag: rsm.Malformed,
		} {
			request := message.ForwardBatch{ID: 1, Entries: []string{entry}, Timeouts: []time.Duration{0}}
			response := exchange(t, f, request, func(message.ResponseBatch) bool { return true })
			require.Equal(t, want, response.Outcomes[0].Kind)
		}
	})
}
