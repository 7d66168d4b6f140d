package link

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// newLink returns a Link, and the node's end of its connection.
func newLink(t *testing.T) (*Link, *frame.Conn) {
	near, far := net.Pipe()
	t.Cleanup(func() { far.Close() })
	return New(nil, near, Config{Version: peerversion.Latest, NextID: proposal.NewIDs(0).Next, Resumed: func() {}}), frame.New(far)
}

// A client that expects heartbeats from a paused node drops a healthy connection.
func TestClientAndNodeAgreeOnAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, node := newLink(t)
		go func() {
			defer l.Close()
			l.Pause(t.Context()) // it is delayed until the node reads
		}()
		synctest.Wait()

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		_, err := l.Call(ended, func(id machine.RequestID) machine.Data { return message.Query{ID: id} })
		require.ErrorIs(t, err, context.Canceled)
		_, resumed := l.addCall(1, nil)
		require.True(t, resumed, "only a request that is sent ends the pause")

		var last any
		for b, err := node.Read(); err == nil; b, err = node.Read() {
			last, err = message.Decode(b)
			require.NoError(t, err)
		}
		require.Equal(t, message.ResumeHellos{}, last)
	})
}

func TestARunningQueryKeepsAnAbandonedLinkOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, node := newLink(t)
		query := func(id machine.RequestID) machine.Data { return message.Query{ID: id} }
		call := func(ctx context.Context) <-chan error {
			ended := make(chan error, 1)
			go func() {
				_, err := l.Call(ctx, query)
				ended <- err
			}()
			_, err := node.Read()
			require.NoError(t, err)
			synctest.Wait()
			return ended
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		running := call(ctx)
		waiting := call(t.Context())
		l.Notify(message.Running{proposal.IDStride})

		l.Abandon()
		require.NoError(t, <-waiting)
		b, err := node.Read()
		require.NoError(t, err)
		require.Equal(t, message.Abandoned{}.AppendTo(nil), b)
		o, err := l.Call(t.Context(), query)
		require.NoError(t, err)
		require.Equal(t, rsm.NotApplied, o.Kind)

		cancel()
		require.ErrorIs(t, <-running, context.Canceled)
		_, err = node.Read()
		require.ErrorIs(t, err, io.EOF)
	})
}

func TestTheEndOfALink(t *testing.T) {
	for want, end := range map[rsm.Kind]func(*Link){
		rsm.Applied: func(l *Link) {
			l.Leave()
			l.Deliver(message.Response{ID: proposal.IDStride, Outcome: rsm.Outcome{Kind: rsm.Applied}})
		},
		rsm.Unknown: func(l *Link) {
			l.Close()
			l.Lose()
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			l, node := newLink(t)
			send := func() *proposal.Single {
				s := proposal.NewSingle("entry", time.Time{}, proposal.Options{})
				go l.Send(&s.Batch)
				return s
			}
			before := send()
			_, err := node.Read()
			require.NoError(t, err)
			end(l)

			o, _ := before.Wait(t.Context(), nil)
			require.Equal(t, want, o.Kind)
			o, _ = send().Wait(t.Context(), nil)
			require.Equal(t, rsm.NotApplied, o.Kind)
			_, err = node.Read()
			require.ErrorIs(t, err, io.EOF)
		})
	}
}
