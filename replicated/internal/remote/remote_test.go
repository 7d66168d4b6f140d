package remote

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/replicated/internal/finder"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
	"github.com/tenet-go/tenet/rsm"
)

// cluster is a node that applies each entry at once.
type cluster struct {
	sessions *rsm.Sessions
	index    uint64
	applied  []string
}

func newCluster(t *testing.T, limits rsm.Limits) *cluster {
	sessions, err := rsm.NewSessions(limits)
	require.NoError(t, err)
	return &cluster{sessions: sessions}
}

func (c *cluster) apply(entry string) rsm.Outcome {
	c.index++
	return c.sessions.Apply(c.index, entry, c)
}

func (c *cluster) Apply(_ uint64, command string) string {
	c.applied = append(c.applied, command)
	return ""
}

// newClient returns a client of the cluster that current points to.
func newClient(limits rsm.Limits, current **cluster) *Client {
	return New(nil, tracing.Tracer{}, finder.Config{
		Addresses: []string{"a"},
		Dial: func(context.Context, string) (net.Conn, uint16, error) {
			near, far := net.Pipe()
			go func(c *cluster, conn *frame.Conn) {
				conn.Post(context.Background(), message.Hello{Limits: limits, Leader: "a"})
				for b, err := conn.Read(); err == nil; b, err = conn.Read() {
					m, _ := message.Decode(b)
					f := m.(message.Forward)
					conn.Post(context.Background(), message.Response{ID: f.ID, Outcome: c.apply(f.Entry)})
				}
			}(*current, frame.New(far))
			return near, peerversion.Latest, nil
		},
	})
}

func TestASessionIsCheckedOnEachConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		current := newCluster(t, rsm.DefaultLimits)
		c := newClient(rsm.DefaultLimits, &current)
		defer c.Finder.Close()
		doAndDisconnect := func(command string) {
			s, err := c.Session(t.Context())
			require.NoError(t, err)
			_, err = s.Do(t.Context(), time.Time{}, command)
			require.NoError(t, err)
			c.Finder.Current().Close()
			synctest.Wait()
		}
		doAndDisconnect("a")
		doAndDisconnect("b")
		require.Equal(t, []string{"a", "b"}, current.applied)
		require.EqualValues(t, 1, c.Finder.Current().Session.Load(), "the session is kept")

		// The cluster begins again, and another client gets the same session ID.
		current = newCluster(t, rsm.DefaultLimits)
		current.apply(string(rsm.Register{Now: session.Now(nil)}.AppendTo(nil)))
		doAndDisconnect("c")
		require.Equal(t, []string{"c"}, current.applied)
		require.Greater(t, c.Finder.Current().Session.Load(), uint64(1))
	})
}

func TestLimitsThatLeaveNoRoomForTheBaseAreRejected(t *testing.T) {
	var none *cluster
	c := newClient(rsm.Limits{Outstanding: session.MaxOutstanding + 1}, &none)
	defer c.Finder.Close()
	_, err := c.Session(t.Context())
	require.ErrorContains(t, err, "clients need at most")
}
