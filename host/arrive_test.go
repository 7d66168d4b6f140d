package host

import (
	"crypto/sha256"
	"encoding/binary"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// restorer is an application that looks for the snapshots it must restore.
type restorer struct {
	group *Group
	found chan error
}

func (r restorer) Apply(c machine.Command) {
	if s, ok := c.(raft.RestoreSnapshot); ok {
		in, err := r.group.OpenBlob(machine.Blob{Index: s.Snapshot.Index, Handle: s.Snapshot.Handle, Size: s.Snapshot.Size})
		if err == nil {
			err = in.Close()
		}
		r.found <- err
	}
}
func (restorer) Reply(machine.RequestID, machine.Result)                {}
func (restorer) Refused(machine.RequestID, machine.Op, machine.Machine) {}
func (restorer) Tell(machine.NodeID, []byte)                            {}
func (restorer) Stepped(machine.Machine)                                {}

// follower starts node 2, which gets snapshots from node 1.
func follower(t *testing.T) restorer {
	t.Helper()
	return startFollower(t, openFollower(t, disktest.New(1).Folder()))
}

func openFollower(t *testing.T, folder disk.Folder) *Host {
	t.Helper()
	h, err := Open(Config{ID: 2, Cluster: "test", Folder: folder, SegmentBytes: 4 << 10})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, h.Close()) })
	return h
}

func startFollower(t *testing.T, h *Host) restorer {
	t.Helper()
	protocol, err := raft.New(raft.Config{Voters: []machine.NodeID{1, 2, 3}})
	require.NoError(t, err)
	g, err := h.Recover(GroupConfig{ID: 7, Protocol: protocol, Codec: raft.Codec{}})
	require.NoError(t, err)
	app := restorer{g, make(chan error, 10)}
	require.NoError(t, g.Start(app))
	return app
}

// arrives delivers a part of a snapshot whose last entry is index.
func (r restorer) arrives(index uint64, content string, from, to int) {
	sum := sha256.Sum256([]byte(content))
	s := raft.SnapshotMeta{Index: index, Term: 1, Size: uint64(len(content)), Handle: binary.BigEndian.Uint64(sum[:])}
	m := raft.SnapshotRequest{Term: 1, Snapshot: s, Offset: uint64(from), Length: uint64(to - from)}
	receiver{r.group.host}.Part(1, control.MachineChannel(7), m.AppendTo(nil), []byte(content[from:to]))
}

func TestArrivedPartsAreKeptUntilTheStorageNamesThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follower(t)
		busy := make(chan struct{})
		looked := make(chan error, 1)
		go func() { looked <- r.group.Look(t.Context(), func(machine.Machine) { <-busy }) }()
		synctest.Wait()
		r.arrives(10, "snapshot", 0, 8)
		require.NoError(t, r.group.blobs.Clean())
		close(busy)
		require.NoError(t, <-looked)
		require.NoError(t, <-r.found)
		synctest.Wait()
		require.Zero(t, r.group.blobs.Holds(), "from here on the storage keeps it")
	})
}

func TestTheMachineIsNotToldOfAPartWithoutItsBeginning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follower(t)
		r.arrives(10, "snapshot", 0, 4)
		synctest.Wait()
		require.NoError(t, r.group.blobs.Store.Retain(nil), "the beginning is lost")
		r.arrives(10, "snapshot", 4, 8)
		synctest.Wait()
		require.Empty(t, r.found)
		r.arrives(20, "the next one", 0, 12)
		require.NoError(t, <-r.found)
	})
}

// page is a record that fills a quarter of a file of the log.
type page struct{}

func (page) AppendTo(b []byte) []byte { return append(b, make([]byte, 1<<10)...) }
func (page) String() string           { return "page" }

// fill writes a hundred pages in group 8, which needs none of them.
func fill(t *testing.T, h *Host) {
	t.Helper()
	for seq := range machine.Seq(100) {
		h.log.Append(8, seq+1, []machine.Record{page{}})
		h.log.Replace(8, nil)
		synctest.Wait()
	}
	require.Less(t, h.Log().Segments, 10)
}

func TestGroupsThatDoNotRunDoNotKeepTheLogsFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follower(t)
		folder := r.group.host.dir
		r.arrives(10, "snapshot", 0, 8)
		require.NoError(t, <-r.found)
		r.group.Close()
		kept := r.group.Storage().AppendTo(nil)
		fill(t, r.group.host)
		require.NoError(t, r.group.host.Close())

		h := openFollower(t, folder)
		h.resumeSummaries() // as if group 8 had started
		fill(t, h)          // the group was not opened
		require.Equal(t, kept, startFollower(t, h).group.Storage().AppendTo(nil))
		require.NoError(t, h.Close())
		require.Equal(t, kept, startFollower(t, openFollower(t, folder)).group.Storage().AppendTo(nil))
	})
}

// On a full disk, such a write could fail before the node has started.
func TestSummariesWaitUntilAGroupRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := follower(t).group.host
		first.log.Append(8, 1, []machine.Record{page{}})
		require.NoError(t, first.Close())

		h := openFollower(t, first.dir)
		h.groups.Summarize(8)
		synctest.Wait()
		require.Zero(t, h.Log().Bytes)
		startFollower(t, h)
		synctest.Wait()
		require.Equal(t, uint64(1), h.Log().Bytes>>10, "the page was written once")
	})
}
