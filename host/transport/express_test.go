package transport

import (
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// beat is a machine.Express.
type beat struct{ text }

func (b beat) Express() (machine.Message, bool) { return b, true }

func TestHeartbeatsOvertakeOnlyOnACongestedLink(t *testing.T) {
	for name, test := range map[string]struct {
		peer      versions
		bytes     int
		overtakes bool
	}{
		"idle":              {ours, 1000, false},
		"in socket buffers": {ours, 200_000, true},
		"queued":            {ours, 1 << 20, true},
		"released peer":     {versions{1, 1}, 1 << 20, false},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				peer, err := start(c.config(2), test.peer)
				require.NoError(t, err)
				defer peer.Close()
				c.start(1)
				c.net.Slow(host(1), host(2), 500_000)
				c.send(1, 2, strings.Repeat("x", test.bytes))
				time.Sleep(time.Millisecond) // virtual
				require.Equal(t, test.bytes > congestedBytes, c.nodes[1].peer(2).messages.congested())
				c.nodes[1].Send(2, 0, beat{"beat"})
				time.Sleep(5 * time.Second)
				got := c.received(2)
				require.Len(t, got, 2)
				if test.bytes != 200_000 { // the simulated link has one FIFO buffer for all connections
					require.Equal(t, test.overtakes, got[0] == "1 on 0: beat")
				}
				_, sent, _ := c.nodes[1].peer(2).express.counts()
				require.Equal(t, test.overtakes, sent == 1)
				require.Equal(t, test.peer == ours, c.nodes[1].peer(2).expressUp.Load())
			})
		})
	}
}

func TestClientsOfOneKindAreLimited(t *testing.T) {
	simulate(t, 1, func(t *testing.T, c *cluster) {
		c.start(1)
		c.inbox[1].serve = func(_ string, conn net.Conn) {
			defer conn.Close()
			_, _ = io.Copy(io.Discard, conn)
		}
		dial := func(kind string) (net.Conn, error) {
			return Dial(t.Context(), c.net.Host("client"), "n1:7000", "test", kind, nil)
		}
		c.nodes[1].countClient("client", maxClients-1)
		last, err := dial("client")
		require.NoError(t, err)
		_, err = dial("client")
		require.ErrorIs(t, err, Busy)
		tool, err := dial("tool")
		require.NoError(t, err)
		require.NoError(t, errors.Join(tool.Close(), last.Close()))
		synctest.Wait()
		last, err = dial("client")
		require.NoError(t, err)
		require.NoError(t, last.Close())
	})
}
