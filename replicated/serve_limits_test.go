//go:build extended

package replicated

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/serve"
	"github.com/tenet-go/tenet/rsm"
)

// withTalker runs a test with one node. connect opens a raw client connection.
func withTalker(t *testing.T, test func(t *testing.T, n *Node, network *transporttest.Net, connect func() net.Conn)) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		n := startTalker(t, network)
		defer func() { require.NoError(t, n.Close(t.Context())) }()
		test(t, n, network, func() net.Conn {
			conn, err := transport.Dial(t.Context(), network.Host("client"), "host1:1", "tenet", clientKind(1), nil)
			require.NoError(t, err)
			t.Cleanup(func() { conn.Close() })
			return conn
		})
	})
}

func frameHead(size int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(size)) }

func TestUnfinishedRequestsAreDropped(t *testing.T) {
	for name, test := range map[string]struct {
		sent []byte
		ends bool
	}{
		"nothing":            {nil, false},
		"half a length":      {[]byte{0, 0}, true},
		"half a small frame": {append(frameHead(100), 1), true},
		"half a large frame": {append(frameHead(1<<20), make([]byte, 100_000)...), true},
		"too large":          {frameHead(message.MaxRequest + 1), true},
	} {
		t.Run(name, func(t *testing.T) {
			withTalker(t, func(t *testing.T, n *Node, _ *transporttest.Net, connect func() net.Conn) {
				conn := connect()
				_, err := conn.Write(test.sent)
				require.NoError(t, err)
				require.NoError(t, conn.SetReadDeadline(time.Now().Add(2*message.MaxSilence)))
				_, err = io.Copy(io.Discard, conn)
				require.Equal(t, test.ends, err == nil, err)
				synctest.Wait()
				require.Zero(t, n.clients.Receiving.Used())
			})
		})
	}
}

func heap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestIdleConnectionsKeepLittleMemory(t *testing.T) {
	withTalker(t, func(t *testing.T, _ *Node, _ *transporttest.Net, connect func() net.Conn) {
		const connections = 50
		before := heap()
		for range connections {
			f := frame.New(connect())
			_, err := f.Write(t.Context(), message.Query{ID: 1, Text: strings.Repeat("q", 100_000)})
			require.NoError(t, err)
		}
		time.Sleep(2 * message.MaxSilence) // virtual
		require.Less(t, (heap()-before)/connections, int64(32<<10))
	})
}

func TestHalfFramesAreBoundedAndDoNotStopClients(t *testing.T) {
	sample.Deep(t)
	withTalker(t, func(t *testing.T, n *Node, network *transporttest.Net, connect func() net.Conn) {
		half := append(frameHead(2<<20), make([]byte, 1<<20)...)
		var writing sync.WaitGroup
		defer writing.Wait()
		for range 100 {
			conn := connect()
			writing.Go(func() { _, _ = conn.Write(half) }) // the node closes the connection
		}
		synctest.Wait()
		require.LessOrEqual(t, n.clients.Receiving.Used(), frame.MaxReceiving+2<<20)
		client, err := Dial(t.Context(), []string{"host1:1"}, ClientConfig{Network: network.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, client.Close()) }()
		for size, timeout := range map[int]time.Duration{100: 3 * time.Second, 1 << 20: time.Minute} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			_, err = client.Do(ctx, strings.Repeat("c", size))
			cancel()
			assert.NoError(t, err)
		}
	})
}

func TestRequestsBeyondTheNodesLimitAreNotApplied(t *testing.T) {
	withTalker(t, func(t *testing.T, n *Node, _ *transporttest.Net, connect func() net.Conn) {
		f := frame.New(connect())
		for _, step := range []struct {
			serving int64
			want    rsm.Kind
		}{{serve.MaxServing, rsm.NotApplied}, {-serve.MaxServing, rsm.Registered}} {
			n.clients.Serving.Add(step.serving)
			require.Equal(t, step.want, forwardTo(t, f, rsm.Register{}).Kind)
		}
	})
}

// counting answers each query with more than a connection buffers.
type counting struct {
	silent
	queries atomic.Int64
}

func (c *counting) Query(string) string {
	c.queries.Add(1)
	return strings.Repeat("r", 100_000)
}

func TestResultsForAClientThatDoesNotReadAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app, network := &counting{}, transporttest.NewLocal(1)
		n, err := Start(t.Context(), app, Config{ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: network.Host("host1"), SegmentBytes: 1 << 16})
		require.NoError(t, err)
		defer func() { require.NoError(t, n.Close(t.Context())) }()
		require.NoError(t, n.Read(t.Context(), func() {}))
		conn, err := transport.Dial(t.Context(), network.Host("client"), "host1:1", "tenet", clientKind(1), nil)
		require.NoError(t, err)
		defer conn.Close()
		f := frame.New(conn)
		for range 200 {
			_, err := f.Write(t.Context(), message.Query{ID: 1, Text: "q"})
			require.NoError(t, err)
		}
		time.Sleep(time.Second) // virtual
		require.InDelta(t, serve.MaxResults, app.queries.Load(), 5, "a few fit into the buffers")
	})
}

func TestAQueryMayBeLargerThanACommand(t *testing.T) {
	sample.Deep(t)
	withTalker(t, func(t *testing.T, _ *Node, network *transporttest.Net, _ func() net.Conn) {
		c, err := Dial(t.Context(), []string{"host1:1"}, ClientConfig{Network: network.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, c.Close()) }()
		tooLarge := strings.Repeat("q", message.MaxQuery+1)
		for _, size := range []int{MaxCommand + 1, message.MaxQuery} {
			result, err := c.Query(t.Context(), tooLarge[:size])
			require.NoError(t, err)
			require.Equal(t, talker{}.Query(""), result)
		}
		_, err = c.Query(t.Context(), tooLarge)
		require.ErrorContains(t, err, "expected at most")
	})
}
