package host_test

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// What arrives is written to the disk too, while the transport waits for it.
func TestScenarioH38_CloseDoesNotWaitForWhatArrives(t *testing.T) {
	for file, arrive := range map[string]func(leader *transport.Transport){
		"PEERS.new": func(*transport.Transport) {}, // the folder of a new peer
		"*.part": func(leader *transport.Transport) {
			s := raft.SnapshotMeta{Index: 10, Term: 1, Size: 8, Handle: 1}
			leader.SendPart(2, 14, raft.SnapshotRequest{Term: 1, Snapshot: s, Length: 4}, 4, func() (io.ReadCloser, error) {
				return io.NopCloser(strings.NewReader("part")), nil
			})
		},
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel() // in real time, because goroutines wait for a mutex while the disk hangs
			network, d := transporttest.NewLocal(1), disktest.New(2)
			c := config(network, d.Folder(), 2)
			c.StallTimeout = 10 * time.Millisecond
			h, err := host.Open(c)
			require.NoError(t, err)
			protocol, err := raft.New(raft.Config{Voters: []machine.NodeID{1, 2, 3}, ElectionTimeout: time.Hour})
			require.NoError(t, err)
			g, err := h.Recover(host.GroupConfig{ID: 7, Protocol: protocol, Codec: raft.Codec{}})
			require.NoError(t, err)
			require.NoError(t, g.Start(newTold()))
			hangs := d.Stall(file)
			defer d.Resume() // what is left of the host ends
			leader, err := transport.Start(transport.Config{
				Self: 1, Cluster: "test", Peers: peers, Network: network.Host("node1"), Handler: nobody{}, Folder: [16]byte{1},
			})
			require.NoError(t, err)
			defer func() { _ = leader.Close() }() // its disk may hang
			arrive(leader)
			<-hangs

			closed := make(chan error, 1)
			go func() { closed <- h.Close() }()
			select {
			case err := <-closed:
				require.ErrorContains(t, err, "the disk has been stalled")
			case <-time.After(10 * time.Second):
				t.Error("Close waits for the disk")
			}
		})
	}
}

// nobody handles nothing.
type nobody struct{}

func (nobody) Message(machine.NodeID, uint64, []byte)      {}
func (nobody) Part(machine.NodeID, uint64, []byte, []byte) {}
func (nobody) Serve(string, net.Conn)                      {}
