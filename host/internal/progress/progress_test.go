package progress

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

// world has one connected peer, node 2, and records what is sent.
type world struct{ sent []machine.Data }

func (w *world) Send(_ machine.NodeID, _ uint64, m machine.Data) { w.sent = append(w.sent, m) }
func (*world) Of(machine.NodeID) string                          { return "b" }
func (*world) Present(machine.NodeID) bool                       { return true }

func (*world) Stats() map[machine.NodeID]transport.PeerStats {
	return map[machine.NodeID]transport.PeerStats{2: {Connected: true}, 3: {}}
}

func TestReportsAreRecordedAlwaysButSentOnlyWhenEnabled(t *testing.T) {
	w := &world{}
	position := uint64(10)
	r := New(Config{Position: func() uint64 { return position }, Network: w, History: history.New(nil, nil, nil), Peers: w})
	r.Begin(identity.Identity{}, 1)
	position = 20
	r.Receive(2, control.Progress{Incarnation: 5, End: 7}.AppendTo(nil))
	r.PeerChanged(2)
	r.ReportLast()
	require.Empty(t, w.sent)

	r.Enable()
	require.Equal(t, []machine.Data{
		control.Progress{DirectoryID: identity.Identity{}.DirectoryID(), Incarnation: 1, Begin: 10, End: 20},
		control.Message{Seen: control.Progress{DirectoryID: "b", Incarnation: 5, End: 7}},
	}, w.sent)
	require.True(t, r.Lacks(control.Progress{DirectoryID: identity.Identity{}.DirectoryID(), End: 11}))
	require.False(t, r.Lacks(control.Progress{DirectoryID: identity.Identity{}.DirectoryID(), End: 10}))
}
