package heartbeat

import (
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestClientsAreSentAllVotersAndSomeLearners(t *testing.T) {
	var members []replog.Member
	for id := range machine.NodeID(100) {
		members = append(members, replog.Member{ID: id + 1, Kind: replog.Learner})
	}
	members[0].Kind, members[99].Kind = replog.Voter, replog.Voter
	sent := forClients(members)
	require.Len(t, sent, replog.MostMembers)
	require.Subset(t, sent, replog.Voters(1, 100))
}

func TestWhatAClientIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		n.Elect(2, 1)
		var stalled, diskStalled, paused atomic.Bool
		s := New(nil, Config{
			Views: n.Views, Peers: fake.Host{},
			Stalled: stalled.Load, DiskStalled: diskStalled.Load,
		})
		near, far := net.Pipe()
		queries := NewQueries()
		go s.Run(t.Context(), frame.New(far), &paused, queries)
		client := frame.New(near)
		expect := func(after time.Duration, want machine.Data) {
			t.Helper()
			begun := time.Now()
			b, err := client.Read()
			require.NoError(t, err)
			require.Equal(t, want.AppendTo(nil), b)
			require.Equal(t, after, time.Since(begun))
			synctest.Wait()
		}
		expect(0, message.Hello{Leader: "host2:1"})

		n.Elect(3, 2)
		expect(0, message.Hello{Leader: "host3:1"})
		queries.Begin(7)
		expect(message.HelloInterval, message.Hello{Leader: "host3:1"})
		stalled.Store(true)
		expect(message.HelloInterval, message.Running{7})
		expect(0, message.Hello{})
		queries.Begin(8)
		expect(0, message.Running{7, 8})
		diskStalled.Store(true)
		expect(message.HelloInterval, message.Running{})
		expect(0, message.Hello{})
		paused.Store(true)
		expect((pausedIntervals-3)*message.HelloInterval, message.Hello{})
	})
}
