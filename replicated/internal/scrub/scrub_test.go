package scrub

import (
	"io"
	"io/fs"
	"log/slog"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// node is a Group and a Store. Its snapshots have the same bytes at each index.
type node struct {
	Group
	blobs    *blob.Store
	newest   machine.Blob
	applied  uint64
	reported bool
	// refusal, if set, is why the next OpenBlob fails.
	refusal error
}

func (n *node) OpenBlob(b machine.Blob) (*blob.Reader, error) {
	if cause := n.refusal; cause != nil {
		n.refusal = nil
		return nil, &fs.PathError{Op: "open", Path: "snapshot", Err: cause}
	}
	return n.blobs.Open(b)
}

func (n *node) LogState() (replog.State, bool) { return replog.State{Snapshot: n.newest}, true }
func (n *node) SetProblem(string)              { n.reported = true }
func (*node) ClearProblem()                    {}
func (*node) Err() error                       { return nil }

func (n *node) compact() error {
	w, err := n.blobs.Create()
	if err != nil {
		return err
	}
	if _, err := io.WriteString(w, "state"); err != nil {
		return err
	}
	n.newest, err = w.Commit(n.applied)
	return err
}

func TestCheckReplacesAnUnusableSnapshot(t *testing.T) {
	for name, c := range map[string]struct {
		deleted    bool
		refusal    error
		rejectedBy machine.NodeID
		applied    uint64
		replaced   uint64
		newest     uint64
	}{
		"it is intact":                 {applied: 7, newest: 5},
		"descriptors are short":        {refusal: syscall.EMFILE, applied: 7, newest: 5},
		"the disk cannot read it":      {refusal: syscall.EIO, applied: 7, replaced: 1, newest: 7},
		"a later one replaces it":      {deleted: true, applied: 7, replaced: 1, newest: 7},
		"it is written again":          {deleted: true, applied: 5, replaced: 1, newest: 5},
		"a follower needs a later one": {rejectedBy: 2, applied: 5, replaced: 1, newest: 6},
	} {
		blobs, err := blob.Open(disktest.New(1).Folder())
		require.NoError(t, err)
		n := &node{blobs: blobs, applied: 5, refusal: c.refusal}
		require.NoError(t, n.compact())
		n.applied = c.applied
		if c.deleted {
			require.NoError(t, blobs.Retain(nil))
		}
		s := New(nil, Config{
			Logger:     slog.New(slog.DiscardHandler),
			Group:      n,
			Store:      n,
			Witness:    func() bool { return false },
			Applied:    func() uint64 { return n.applied },
			CompactNow: n.compact,
			Propose:    func(string) { n.applied++ },
			Sleep:      func() bool { return true },
		})
		s.check(n.newest, c.rejectedBy)
		require.Equal(t, c.replaced, s.Replaced(), name)
		require.Equal(t, c.replaced > 0, n.reported, name)
		require.Equal(t, c.newest, n.newest.Index, name)
	}
}

func TestATransferRarelyRepeatsAVerification(t *testing.T) {
	b := machine.Blob{Index: 5, Size: 100}
	now := time.Unix(1000, 0)
	s := &Scrubber{verified: b, verifiedAt: now}
	require.False(t, s.due(host.Transfer{Blob: b}, now.Add(9*time.Second)))
	require.True(t, s.due(host.Transfer{Blob: b}, now.Add(10*time.Second)))
	require.True(t, s.due(host.Transfer{Blob: b, RejectedBy: 2}, now))
	require.True(t, s.due(host.Transfer{Blob: machine.Blob{Index: 6}}, now))
}
