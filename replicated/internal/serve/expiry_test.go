package serve

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/heartbeat"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/propose"
	"github.com/tenet-go/tenet/rsm"
)

func TestOnlyTheResultsOfCallersThatHaveLeftAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		n.Elect(1, 1)
		h := NewHandler(nil, HandlerConfig{
			Views:   n.Views,
			Timeout: time.Second,
			Ended:   func(time.Time, time.Duration, bool, bool) {},
			Read:    func(context.Context, func()) error { return nil },
			Look:    func(f func()) error { f(); return nil },
			Query:   func(string) (string, error) { return strings.Repeat("r", 1000), nil },
		})
		s := NewServer(nil, Config{
			Life:       n.Life,
			Handle:     h.Handle,
			Heartbeats: func(context.Context, *frame.Conn, *atomic.Bool, *heartbeat.Queries) {},
		})
		near, far := net.Pipe()
		defer near.Close()
		go s.Serve(far, peerversion.Latest)

		client := frame.New(near)
		within := func(id machine.RequestID, timeout time.Duration) machine.Data {
			return frame.Prefixed{Prefix: message.Remaining(timeout), Data: message.Query{ID: id}}
		}
		for _, query := range []machine.Data{within(1, time.Second), within(2, time.Second), message.Query{ID: 3}, within(4, time.Minute)} {
			client.Post(t.Context(), query)
			synctest.Wait() // the first response begins, and the others wait for it
		}
		time.Sleep(2 * time.Second)

		got := map[machine.RequestID]rsm.Kind{}
		for range 4 {
			b, err := client.Read()
			require.NoError(t, err)
			m, err := message.Decode(b)
			require.NoError(t, err)
			got[m.(message.Response).ID] = m.(message.Response).Outcome.Kind
		}
		// After NotApplied, a caller that still waits retries.
		require.Equal(t, map[machine.RequestID]rsm.Kind{1: rsm.Applied, 2: rsm.NotApplied, 3: rsm.Applied, 4: rsm.Applied}, got)
	})
}

func TestAFollowerPassesOnTheTimeoutOfItsClient(t *testing.T) {
	for _, timeout := range []time.Duration{0, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			n := fake.NewNode()
			n.Elect(2, 1)
			var sent message.Forward
			send := func(b *proposal.Batch) {
				sent = message.Forwards(time.Now(), 0, b, "")[0].(message.Forward)
				b.Settle(0, rsm.Outcome{Kind: rsm.Applied})
			}
			proposer := propose.New(nil, propose.Config{Life: n.Life, Views: n.Views, Large: new(proposal.LargeCommands), Send: send})
			h := NewHandler(nil, HandlerConfig{Views: n.Views, Observe: func(time.Time, bool, error) {}, Proposer: proposer})
			entry := proposal.Encode(rsm.Command{Session: 1, Seq: 1, Data: "c"})

			o := h.forward(t.Context(), t.Context(), message.Forward{Entry: entry, Timeout: timeout})
			require.Equal(t, rsm.Applied, o.Kind)
			require.Equal(t, timeout, sent.Timeout)
		})
	}
}
