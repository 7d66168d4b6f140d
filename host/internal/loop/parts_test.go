package loop

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/blobs"
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// partsFixture is the network of a Loop whose methods the test calls itself.
type partsFixture struct {
	Network
	loop      *Loop
	connected bool
	offsets   []uint64 // of the parts that were sent
}

func (f *partsFixture) SendPart(_ machine.NodeID, _ uint64, m machine.Data, _ uint64, _ func() (io.ReadCloser, error)) {
	f.offsets = append(f.offsets, m.(machine.PartMessage).Part().Offset)
}

// hear passes a message that the register ignores.
func (f *partsFixture) hear(from machine.NodeID) { f.loop.receive(from, raft.AppendResponse{}) }

func newPartsFixture(t *testing.T) *partsFixture {
	f := &partsFixture{}
	storage := register.Protocol{}.Empty(1)
	keeper, err := blobs.Open(nil, blobs.Config{Dir: disktest.New(1).Folder()}, storage)
	require.NoError(t, err)
	f.loop = New(nil, Config{
		Node:      1,
		Protocol:  register.Protocol{},
		Storage:   storage,
		Connected: func(machine.NodeID) bool { return f.connected },
		Handle:    NewHandle(nil),
		Inbox:     inbox.New(nil),
		Blobs:     keeper,
		Network:   f,
		Life:      lifecycle.New(nil, nil),
	})
	return f
}

func inVirtualTime(t *testing.T, test func(*testing.T, *partsFixture)) {
	synctest.Test(t, func(t *testing.T) { test(t, newPartsFixture(t)) })
}

func TestTheLastLostPartIsRepeatedOnceItsReceiverReturns(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, f *partsFixture) {
		f.loop.send(2, raft.SnapshotRequest{Offset: 10})
		f.loop.send(2, raft.SnapshotRequest{Offset: 20})
		f.connected = true
		f.hear(3)
		require.Equal(t, []uint64{10, 20}, f.offsets)
		f.hear(2)
		f.hear(2)
		require.Equal(t, []uint64{10, 20, 20}, f.offsets)
	})
}

func TestAPartWithAConnectionIsNotRepeated(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, f *partsFixture) {
		f.loop.send(2, raft.SnapshotRequest{Offset: 10})
		f.connected = true
		f.loop.send(2, raft.SnapshotRequest{Offset: 20})
		f.hear(2)
		require.Equal(t, []uint64{10, 20}, f.offsets)
	})
}

func TestALostPartWaitsForAConnection(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, f *partsFixture) {
		f.loop.send(2, raft.SnapshotRequest{Offset: 10})
		f.hear(2)
		require.Equal(t, []uint64{10}, f.offsets)
		f.connected = true
		f.hear(2)
		require.Equal(t, []uint64{10, 10}, f.offsets)
	})
}

func TestAnOldLostPartIsForgotten(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, f *partsFixture) {
		f.loop.send(2, raft.SnapshotRequest{Offset: 10})
		f.loop.send(3, raft.SnapshotRequest{Offset: 20})
		time.Sleep(maxLostAge + 1)
		f.connected = true
		f.hear(2)
		require.Equal(t, []uint64{10, 20}, f.offsets)
		require.Empty(t, f.loop.lostParts)
	})
}
