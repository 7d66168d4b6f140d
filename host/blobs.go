package host

import (
	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/machine"
)

// Transfer is an event in sending a blob to a peer.
type Transfer struct {
	Blob machine.Blob
	// RejectedBy is the peer that received the blob incomplete or with a wrong
	// checksum, or 0 if the event only reports that a part of the blob is being
	// sent.
	RejectedBy machine.NodeID
}

// Transfers returns a channel of events while blobs are sent. The host does not
// verify the parts that it sends, so the application should verify the blob,
// and replace it if it is corrupt, missing or rejected. Events are dropped
// while the channel is full; they recur until the transfer finishes.
func (g *Group) Transfers() <-chan Transfer { return g.transfers }

func (g *Group) reportTransfer(t Transfer) {
	select {
	case g.transfers <- t:
	default:
	}
}

// Withhold keeps the blobs for which f returns true from being sent. Instead,
// each attempt only appears in Transfers, so that the application can replace
// the blob. Call Withhold before Start.
func (g *Group) Withhold(f func(machine.Blob) bool) { g.blobs.Withheld = f }

// CreateBlob starts a blob, such as a snapshot of the application.
func (g *Group) CreateBlob() (*blob.Writer, error) { return g.blobs.Store.Create() }

// CommitBlob makes a blob durable. The blob is kept until ReleaseBlob has been
// called and the machine's storage no longer refers to it.
func (g *Group) CommitBlob(w *blob.Writer, index uint64) (machine.Blob, error) {
	return g.blobs.Commit(w, index)
}

// ReleaseBlob releases the application's reference to a blob.
func (g *Group) ReleaseBlob(b machine.Blob) { g.blobs.Release(b) }

// OpenBlob opens a blob. An open blob remains readable even if it is removed.
func (g *Group) OpenBlob(b machine.Blob) (*blob.Reader, error) { return g.blobs.Store.Open(b) }

// cleanBlobs removes useless blobs when there are some, until the group has stopped.
func (g *Group) cleanBlobs() {
	g.blobs.RunCleaner(g.Stopped(), func(err error) {
		if g.host.Destroyed(g.config.ID) {
			return // its directory may be gone
		}
		g.host.config.Logger.Warn("old snapshots could not be removed", "group", g.config.ID, "error", err)
	})
}
