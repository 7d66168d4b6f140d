package transport

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// A node of another cluster was given addresses of this one.
func TestScenarioH29_MessagesOfAnotherClusterAreRefused(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		stranger := c.config(2)
		stranger.Cluster = "staging"
		c.run(stranger)
		c.start(1)
		for range 100 {
			c.send(1, 2, "to a stranger")
			c.send(2, 1, "from a stranger")
			time.Sleep(time.Second)
		}
		require.Empty(t, c.received(1))
		require.Empty(t, c.received(2))
		err := c.nodes[1].Stats()[2].LastError
		require.ErrorIs(t, err, OtherCluster)
		require.ErrorContains(t, err, `node 2 belongs to cluster "staging", but the connecting program to "test"`)
		require.Equal(t, 2, c.log.count("retrying", "another cluster"), "once at each node, not at each of the attempts")
		require.Equal(t, 2, c.log.count("rejected a connection", "another cluster"))
	})
}

// Each end decides by itself, even if the other one would accept everyone.
func TestScenarioH29_EachEndRefuses(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1)
		good := hello{versions: ours, purpose: forMessages, from: 2, to: 1, cluster: "test"}
		for want, change := range map[Reason]func(h *hello){
			OtherCluster:    func(h *hello) { h.cluster = "staging" },
			OtherNode:       func(h *hello) { h.to = 3 },
			UnknownNode:     func(h *hello) { h.from = 3 },
			NoCommonVersion: func(h *hello) { h.versions = versions{ours.most + 1, ours.most + 2} },
		} {
			h := good
			change(&h)
			conn, answer := c.say(t, &h)
			require.Equal(t, want, answer.refusal)
			_, err := conn.Read(make([]byte, 1))
			require.ErrorIs(t, err, io.EOF)
			require.NoError(t, conn.Close())
		}

		l, err := c.net.Host("n2").Listen(":1")
		require.NoError(t, err)
		for want, answer := range map[Reason]hello{
			OtherCluster:    {version: ours.most, from: 2, cluster: "staging"},
			OtherNode:       {version: ours.most, from: 3, cluster: "test"},
			NoCommonVersion: {version: ours.most + 1, from: 2, cluster: "test"},
		} {
			go func() {
				conn, err := l.Accept()
				if err == nil {
					_, err = readHello(conn)
				}
				if err := errors.Join(err, answer.write(conn)); err != nil {
					t.Error(err)
				}
				conn.Close()
			}()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			raw, err := c.net.Host("n1").Dial(ctx, "n2:1")
			require.NoError(t, err)
			_, _, err = greet(ctx, raw, nil, &hello{versions: ours, from: 1, to: 2, cluster: "test"})
			require.ErrorIs(t, err, want)
			cancel()
			require.NoError(t, raw.Close())
		}
	})
}

// say connects to node 1 with any hello, and returns its answer.
func (c *cluster) say(t *testing.T, h *hello) (net.Conn, *hello) {
	t.Helper()
	conn, err := c.net.Host("n2").Dial(t.Context(), "n1:7000")
	require.NoError(t, err)
	require.NoError(t, h.write(conn))
	answer, err := readHello(conn)
	require.NoError(t, err)
	return conn, answer
}

// The folder of a node was lost, and the node was started again in another
// place, but the old process still runs.
func TestScenarioH30_ASecondProcessWithTheSameIDIsRefused(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1, 2)
		first := c.nodes[2]
		second := c.config(2)
		second.Folder = [16]byte{99}
		second.Network = c.net.Host("elsewhere")
		c.run(second)
		for range 100 {
			c.nodes[2].Send(1, 0, text("from the second"))
			time.Sleep(time.Second)
		}
		time.Sleep(2 * mostBackOff) // the next refusal discards the queue
		require.Empty(t, c.received(1))
		require.ErrorIs(t, c.nodes[2].Stats()[1].LastError, SecondProcess)
		require.Equal(t, 1, c.log.count("rejected a connection", "second process"), "once at node 1")
		first.Send(1, 0, text("from the first"))
		require.Equal(t, []string{"2 on 0: from the first"}, c.received(1))

		require.NoError(t, first.Close())
		time.Sleep(2 * mostBackOff)
		c.nodes[2].Send(1, 0, text("alone now"))
		require.Equal(t, []string{"2 on 0: alone now"}, c.received(1))
	})
}

// The address leads to another process than the one that is connected to us.
func TestScenarioH30_ASecondProcessIsFoundWhenConnectingToIt(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		second := c.config(2)
		second.Folder = [16]byte{99}
		second.Network = c.net.Host("elsewhere")
		one := c.config(1)
		one.Peers = map[machine.NodeID]string{2: "late:7000"}
		c.run(one)
		c.run(second)
		time.Sleep(2 * mostBackOff)
		c.run(c.config(2))
		c.net.Name("late", "n2")
		time.Sleep(2 * mostBackOff)
		c.send(1, 2, "to which?")
		require.Empty(t, c.received(2))
		require.ErrorIs(t, c.nodes[1].Stats()[2].LastError, SecondProcess)
	})
}

// Bytes after a refused handshake, or after an attachment that could not be
// read, are not mistaken for something else.
func TestScenarioH31_NothingIsReadBehindARefusal(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1)
		good := hello{versions: ours, purpose: forMessages, from: 2, to: 1, cluster: "test"}
		refused := good
		refused.cluster = "staging"
		for _, again := range []bool{false, true} {
			var sent buffer
			require.NoError(t, refused.write(&sent))
			if again {
				require.NoError(t, good.write(&sent))
			}
			sent = append(sent, frame("\x00believed")...)
			conn, err := c.net.Host("n2").Dial(t.Context(), "n1:7000")
			require.NoError(t, err)
			_, err = conn.Write(sent)
			require.NoError(t, err)
			require.Empty(t, c.received(1))
			require.NoError(t, conn.Close())
		}

		c.start(2)
		c.nodes[2].SendPart(1, 0, text("too short"), 10, body("abc"))
		c.nodes[2].SendPart(1, 0, text("good"), 3, body("def"))
		require.Equal(t, []string{"2 on 0: good with 3 bytes, def"}, c.received(1))
	})
}

func TestScenarioH40_TheHigherCommonVersionIsSpoken(t *testing.T) {
	for _, test := range []struct {
		one, two versions
		want     uint16
	}{
		{versions{1, 1}, versions{1, 2}, 1},
		{versions{1, 3}, versions{2, 5}, 3},
		{versions{2, 2}, versions{1, 9}, 2},
		{versions{1, 1}, versions{2, 3}, 0},
		{versions{4, 9}, versions{2, 3}, 0},
	} {
		simulate(t, 2, func(t *testing.T, c *cluster) {
			for id, v := range map[machine.NodeID]versions{1: test.one, 2: test.two} {
				node, err := start(c.config(id), v)
				require.NoError(t, err)
				defer func() { _ = node.Close() }() //nolint:gocritic // there are two
				c.nodes[id] = node
			}
			time.Sleep(10 * time.Minute)
			c.send(1, 2, "x")
			s := c.nodes[1].Stats()[2]
			require.Equal(t, test.want, s.Version)
			if test.want > 0 {
				require.Equal(t, []string{"1 on 0: x"}, c.received(2))
				return
			}
			require.Empty(t, c.received(2))
			require.ErrorIs(t, s.LastError, NoCommonVersion)
			require.ErrorContains(t, s.LastError, test.one.String())
			require.ErrorContains(t, s.LastError, test.two.String())
			require.Equal(t, 2, c.log.count("retrying", "no common version"))
		})
	}
}

// A later version may say more in its handshake.
func TestScenarioH40_UnknownFieldsOfTheHandshakeAreIgnored(t *testing.T) {
	h := hello{versions: versions{1, 7}, from: 2, cluster: "test", kind: "k", text: "t"}
	var b buffer
	require.NoError(t, h.write(&b))
	fields := slices.Concat(b[len(magic)+2:len(b)-4], []byte("what comes later"))
	got, err := decodeHello(fields)
	require.NoError(t, err)
	require.Equal(t, &h, got)
}

type buffer []byte

func (b *buffer) Write(p []byte) (int, error) {
	*b = append(*b, p...)
	return len(p), nil
}
