package serve

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/heartbeat"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/propose"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

func TestABatchIsRestamped(t *testing.T) {
	batch := func(now uint64) []string {
		c := rsm.Command{Session: 1, Seq: 2, Now: now}
		return []string{proposal.Encode(c), shared.Entry{Command: c, Follows: 1}.Encode([]string{"a", "b"})}
	}
	entries := batch(9)
	require.True(t, restampAll(entries, 5))
	require.Equal(t, batch(5), entries)
	require.False(t, restampAll([]string{string(rsm.Register{}.AppendTo(nil))}, 5))
}

func TestASingleEntryIsRestamped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		n.Elect(1, 1)
		var proposed string
		send := func(b *proposal.Batch) {
			proposed = b.Entries[0]
			b.Settle(0, rsm.Outcome{Kind: rsm.Applied})
		}
		proposer := propose.New(nil, propose.Config{Life: n.Life, Views: n.Views, Large: new(proposal.LargeCommands), Send: send})
		h := NewHandler(nil, HandlerConfig{Views: n.Views, Proposer: proposer})

		command := func(now uint64) string { return proposal.Encode(rsm.Command{Session: 1, Seq: 2, Now: now}) }
		now := session.Now(nil)
		h.propose(t.Context(), n.Views.Current(), command(2*now), proposal.Priority{})
		require.Equal(t, command(now), proposed)
	})
}

func TestResponses(t *testing.T) {
	applied := rsm.Outcome{Kind: rsm.Applied}
	result := func(text string) rsm.Outcome { return rsm.Outcome{Kind: rsm.Applied, Result: text} }
	for name, test := range map[string]struct {
		request machine.Data
		full    bool
		want    rsm.Outcome
	}{
		"a query":                    {message.Query{ID: 7, Text: "q"}, false, result("q")},
		"a query at a full node":     {message.Query{ID: 7, Text: "q"}, true, notApplied},
		"a long poll at a full node": {message.Query{ID: 7, Text: "poll"}, true, result("event")},
		"an invalid entry":           {message.Forward{ID: 7, Entry: "\xff"}, false, malformed},
		"listing the members":        {message.Edit{ID: 7}, false, applied},
		"changing them":              {message.Edit{ID: 7, Verb: message.SetMembers}, false, rsm.Outcome{Kind: rsm.Malformed, Result: "no admin"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := fake.NewNode()
			n.Elect(1, 1)
			h := NewHandler(nil, HandlerConfig{
				Views:        n.Views,
				Timeout:      time.Second,
				Observe:      func(time.Time, bool, error) {},
				Read:         func(context.Context, func()) error { return nil },
				Look:         func(f func()) error { f(); return nil },
				Query:        func(text string) (string, error) { return text, nil },
				Edit:         func(context.Context, message.Edit) (rsm.Outcome, error) { return applied, nil },
				RequireAdmin: func(net.Conn) error { return errors.New("no admin") },
			})
			s := NewServer(nil, Config{
				Life:       n.Life,
				Handle:     h.Handle,
				Heartbeats: func(context.Context, *frame.Conn, *atomic.Bool, *heartbeat.Queries) {},
				LongPoll: func(text string) longpoll.Wait {
					if text != "poll" {
						return nil
					}
					return func(context.Context) (string, error) { return "event", nil }
				},
			})
			if test.full {
				s.Serving.Store(MaxServing)
			}
			near, far := net.Pipe()
			defer near.Close()
			go s.Serve(far, peerversion.Latest)

			client := frame.New(near)
			client.Post(t.Context(), test.request)
			b, err := client.Read()
			require.NoError(t, err, name)
			require.Equal(t, message.Response{ID: 7, Outcome: test.want}.AppendTo(nil), b, name)
		})
	}
}

// The client retries such a query elsewhere. If it hangs, it would cost two nodes.
func TestAnAbandonedQueryDoesNotBegin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		n.Elect(1, 1)
		unlocked := make(chan struct{})
		h := NewHandler(nil, HandlerConfig{
			Views:   n.Views,
			Timeout: time.Second,
			Read:    func(context.Context, func()) error { return nil },
			Look: func(f func()) error {
				<-unlocked
				f()
				return nil
			},
			Query: func(text string) (string, error) { return text, nil },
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
		client.Post(t.Context(), message.Query{ID: 7, Text: "q"})
		synctest.Wait()
		client.Post(t.Context(), message.Abandoned{})
		synctest.Wait()
		close(unlocked)
		b, err := client.Read()
		require.NoError(t, err)
		require.Equal(t, message.Response{ID: 7, Outcome: notApplied}.AppendTo(nil), b)
	})
}
