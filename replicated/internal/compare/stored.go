package compare

import (
	"errors"
	"io/fs"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
)

// A node restarts from its snapshot or its database, and does not compute the
// results up to there again. So it stores their hashes: beside the snapshot (see
// blob.Writer.SetNote), or in the records of the database. They cannot be in the
// snapshot, because another node would take them for its own.

// minSnapshotHashes is how many hashes there is always room for beside a snapshot.
const minSnapshotHashes = 1 << 10

// SnapshotHashes encodes the hashes up to index that a neighbor has not confirmed.
// It returns nil if there are none. interval is how many entries fit between two
// snapshots.
func (m *Monitor) SnapshotHashes(index uint64, interval int64) []byte {
	// With this bound, a peer that is down adds little to the cost of frequent snapshots.
	room := uint64(min(max(interval, minSnapshotHashes), resulthash.MaxPage))
	c := m.lock()
	if c.hashes.LastLoose() != 0 {
		// Each result then has two hashes, and a note has at most 1 MiB.
		room = min(room, resulthash.MaxPage/2)
	}
	to := min(index, c.hashes.Last())
	from := max(c.confirmed(), to-min(to, room))
	page := c.hashes.Page(from, to, index)
	m.mu.Unlock()
	if page.Empty() {
		return nil
	}
	return page.Encode()
}

// ReadSnapshotHashes returns the hashes that this node has stored beside its
// snapshot of index. The snapshot is usable without them.
func (m *Monitor) ReadSnapshotHashes(snapshot *blob.Reader, index uint64) resulthash.Page {
	text, err := snapshot.Note()
	if page, ok := resulthash.DecodePage(string(text), index); ok {
		return page
	}
	// There are none if the snapshot came from another node, or all were confirmed.
	if !errors.Is(err, fs.ErrNotExist) {
		m.config.Logger.Warn(
			"the snapshot's hashes are unreadable or corrupt, so earlier results are not compared",
			"group", m.config.GroupID, "index", index)
	}
	return resulthash.Page{}
}

// AppendRecords is resulthash.Window.AppendRecords for this node's hashes. last is
// the index up to which the records have them.
func (m *Monitor) AppendRecords(records []rsm.Record, saved, applied uint64) (_ []rsm.Record, last uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	hashes := &m.comparer.hashes
	return hashes.AppendRecords(records, saved, applied), hashes.Last()
}

// LoadRecords continues from a database that ends at applied. last is the index up
// to which its records have the hashes. The node must not have started.
func (m *Monitor) LoadRecords(record func(uint32) (string, error), applied uint64) (last uint64, err error) {
	c := m.comparer
	c.self.Passed = applied
	c.loaded = applied
	err = c.hashes.Load(record, applied)
	return c.hashes.Last(), err
}
