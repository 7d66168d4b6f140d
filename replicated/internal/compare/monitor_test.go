package compare

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// newMonitor returns node 1 of three voters, whose messages are lost.
func newMonitor() *Monitor {
	return New(nil, Config{
		Self:            1,
		ElectionTimeout: time.Second,
		Logger:          slog.New(slog.DiscardHandler),
		View:            func() View { return View{Members: replog.Membership{Members: replog.Voters(1, 2, 3)}} },
		Neighbors:       func(replog.Membership, machine.NodeID) Neighbors { return Neighbors{} },
		Connections: func() map[machine.NodeID]transport.PeerStats {
			return map[machine.NodeID]transport.PeerStats{2: {Connected: true}}
		},
		Send:            func(machine.NodeID, string) {},
		RequiredVersion: func() uint64 { return 0 },
	})
}

func announce(m *Monitor, from machine.NodeID, a Announcement) {
	m.Receive(from, (&message{Announcement: a, serial: 1}).encode())
}

func TestAPeerBecomesUnreachableAfterThreeSilentTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		require.NoError(t, newMonitor().Await(t.Context(), func(s Survey) bool {
			require.True(t, s.Peers[1].Unreachable, "node 3 is disconnected")
			return s.Peers[0].Unreachable
		}))
		// The sixth poll is the first that can count as missed.
		require.Equal(t, 2500*time.Millisecond, time.Since(begun))
	})
}

func TestHowLongAnInquiryWaitsForALeader(t *testing.T) {
	const change = 100 * time.Millisecond
	for name, c := range map[string]struct {
		successor machine.NodeID
		connected bool
		want      time.Duration
	}{
		"it has left":             {successor: 1, connected: false, want: change},
		"it may still respond":    {successor: 1, connected: true, want: time.Second},
		"it has no successor yet": {successor: 0, connected: false, want: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begun := time.Now()
				m := newMonitor()
				m.config.View = func() View {
					if time.Since(begun) < change {
						return View{Leader: 2}
					}
					return View{Leader: c.successor}
				}
				m.config.Connections = func() map[machine.NodeID]transport.PeerStats {
					return map[machine.NodeID]transport.PeerStats{2: {Connected: c.connected}}
				}
				time.AfterFunc(change, m.Hurry)

				_, responded := m.InquireLeader(2, 5)

				require.False(t, responded)
				require.Equal(t, c.want, time.Since(begun))
			})
		})
	}
}

func TestWhomPollWaitsFor(t *testing.T) {
	current := Announcement{Epoch: 1, Version: 2}
	for name, c := range map[string]struct {
		peer     Replica
		complete bool
	}{
		"it has responded":           {Replica{Echo: 11}, true},
		"it may still respond":       {Replica{Announcement: current, Echo: 10}, false},
		"it is down, and up to date": {Replica{Announcement: current, Unreachable: true}, true},
		"it is down, and too old":    {Replica{Announcement: Announcement{Epoch: 1, Version: 1}, Unreachable: true}, false},
		"it is down, and unknown":    {Replica{Unreachable: true}, false},
	} {
		require.Equal(t, c.complete, Survey{Peers: []Replica{c.peer}}.complete(10, 2), name)
	}
}

func TestLaggingNeedsAReportedResult(t *testing.T) {
	m := newMonitor()
	m.Observe(9, []uint64{0}, []uint64{0})
	announce(m, 2, Announcement{Epoch: 1, last: 5})
	announce(m, 3, Announcement{Epoch: 1})
	require.Equal(t, map[machine.NodeID]uint64{2: 5}, m.Lagging())
}

func TestHashingNeedsTheEpochAndAnIdleNode(t *testing.T) {
	m := newMonitor()
	epochs := []uint64{m.Survey().Self.Epoch}
	require.False(t, m.BeginHashing(4, nil))
	require.True(t, m.BeginHashing(5, epochs))
	require.False(t, m.BeginHashing(6, epochs))

	m.FinishHashing(StateDigest{Index: 5, Digest: "own"})
	announce(m, 2, Announcement{Epoch: 1, State: StateDigest{Index: 5, Digest: "other"}})
	status := m.Status()
	require.True(t, status.Disputed())
	require.Equal(t, []string{"the state of node 2 at log index 5 differs from this node's"}, status.Problems())
}
