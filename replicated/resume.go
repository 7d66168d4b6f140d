package replicated

import (
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrDatabase means that the database of an [rsm.Persistent] application does
// not belong to the log in the data directory. A node without other members also
// fails with it if the database is missing or corrupt.
var ErrDatabase = errors.New("the application's database does not match the data directory")

// directoryFormat begins the owner of a database.
const directoryFormat = "node %d, group %d, data directory %x"

// originLabel separates the data directory from the cluster's origin in the
// owner of a database. Recover changes only the origin.
const originLabel = ", origin "

// resume continues from the database of a persistent application. It is called
// before the group starts.
func (n *Node) resume() error {
	var out machine.Output
	recovered := n.log.Recover(n.config.ID, n.group.Storage(), &out).(replog.Node)
	log := recovered.State()
	app, ok := n.app.(rsm.Persistent)
	if !ok {
		if isCheckpoint(log.Snapshot) {
			return fmt.Errorf("replicated: %w: the state up to log index %d is in a database, but the application is not rsm.Persistent: "+
				"start the application that has the database, or repair the node to get the state from another one", ErrDatabase, log.Snapshot.Index)
		}
		return nil
	}
	if _, ok := n.log.(replog.Replacer); !ok {
		return errors.New("replicated: configuration: the application is rsm.Persistent, expected Raft or MultiPaxos as its log")
	}
	n.checkpoints = &checkpoints{usual: n.config.SnapshotBytes, wake: make(chan struct{}, 1), wanted: make(chan struct{}, 1)}
	n.group.Withhold(isCheckpoint)

	n.database = &database{Persistent: app, n: n}
	id, a := n.identity(), n.applier
	a.Replica, _ = rsm.NewReplica(n.database, n.config.Limits) // the limits were checked

	directory := fmt.Sprintf(directoryFormat, id.Node, n.number, id.Folder)
	discarded, err := n.host.Discarded(n.number)
	if err != nil {
		return fmt.Errorf("replicated: %w; repair the node again", err)
	}
	if discarded != "" { // so that a database that has diverged is refused
		directory += fmt.Sprintf(" after the repair of divergence %08x", crc32.ChecksumIEEE([]byte(discarded)))
	}
	owner := directory + originLabel + id.Origin
	joins := id.Joined() && log.Last == 0
	canRefetch := joins || id.Repaired && log.Last == 0 || hasOthers(recovered, id.Node)
	// A backup replaces the database of the lost cluster. It may also bring that
	// cluster's records along, which stay until the first commit.
	restores := id.Origin != "" && hasSnapshot(log) && !id.Joined()
	stored, err := rsm.Owner(app)
	switch its, _, _ := strings.Cut(stored, originLabel); {
	case err == nil && stored != "" && n.isForeign(stored) && !restores:
		return fmt.Errorf("replicated: %w: it belongs to %s, which is not a known replica of group %d in this cluster; "+
			"correct the paths, or delete the database if no cluster needs it; see docs/operate/failures.md", ErrDatabase, its, n.number)
	case n.host.Incomplete(n.number) && (err == nil || errors.Is(err, rsm.ErrRecords)):
		err = fmt.Errorf("%w: its replacement was interrupted", ErrDatabase)
	case err != nil:
	case stored != "" && its != directory:
		err = fmt.Errorf("%w: it belongs to %s, expected %s", ErrDatabase, its, directory)
		// A new member may find its predecessor's database. Otherwise a path is wrong.
		canRefetch = joins
	case stored != "" && stored != owner && (id.Repaired || hasOthers(recovered, id.Node)): // reseed would split the cluster
		err, canRefetch = fmt.Errorf("%w: it is a copy from before the cluster was recovered", ErrDatabase), false
	default:
		err = a.Replica.Resume(owner)
	}
	applied := a.Replica.Applied()
	switch {
	case errors.Is(err, rsm.ErrRecords):
		err = fmt.Errorf("%w: %w", ErrDatabase, err)
	case err == nil && applied < log.Snapshot.Index && log.Snapshot.Size > 0: // a witness compacts without any state
		err = fmt.Errorf("%w: it ends at log index %d, expected at least %d, so it is empty, an old copy, or has lost data", ErrDatabase, applied, log.Snapshot.Index)
	case err == nil && applied > 0:
		err = n.database.loadHashes(applied)
	}
	switch {
	case errors.Is(err, ErrDatabase) && hasSnapshot(log):
		n.config.Logger.Info("overwriting the application's database with the log's snapshot", "group", n.number, "reason", err)
		return n.discardDatabase(owner, err, false)
	case errors.Is(err, ErrDatabase) && canRefetch:
		n.config.Logger.Warn("the application's database will be overwritten with the state of another member", "group", n.number, "reason", err)
		return n.discardDatabase(owner, err, joins)
	case errors.Is(err, ErrDatabase):
		return fmt.Errorf("replicated: %w; correct the paths, or delete the database if another member has the state; see docs/operate/failures.md", err)
	case err != nil:
		return fmt.Errorf("replicated: %w", err)
	case applied == 0:
		return nil
	}
	if stored != owner {
		a.Replica.SetOwner(stored)
		if err := n.reseed(log.Term, owner); err != nil {
			return fmt.Errorf("replicated: continue the recovered log from the application's database: %w", err)
		}
	}
	a.Resume()
	n.rt.Reach(markResumed)
	n.config.Logger.Info("resuming from the application's database", "group", n.number, "index", a.Reached())
	return nil
}

// isForeign reports whether the owner of a database may be of another group or
// cluster. Clusters can agree in name, origin and node IDs, but not in the random IDs
// of their data directories. A node learns those when it joins.
func (n *Node) isForeign(owner string) bool {
	var (
		node      machine.NodeID
		group     uint64
		directory []byte
	)
	_, err := fmt.Sscanf(owner, directoryFormat, &node, &group, &directory)
	if err != nil || group != n.number {
		return true
	}
	known, met := n.host.Internal(private.Key{}).DirectoryIDs()[node]
	return !met || known != hex.EncodeToString(directory)
}

// discardDatabase keeps the database from being used until a snapshot has replaced
// it. A node that joins records that, because it is no longer new after a restart.
// Other nodes can still be restarted with the right database.
func (n *Node) discardDatabase(owner string, why error, joins bool) error {
	n.applier.Replica.Reset(owner)
	n.lackState(why)
	if joins {
		return n.host.SetIncomplete(n.number, true)
	}
	return nil
}

// hasOthers reports whether a log has a member other than this node.
func hasOthers(log replog.Node, self machine.NodeID) bool {
	m, ok := log.(replog.ChangeableNode)
	return ok && slices.ContainsFunc(m.Membership().Members, func(m Member) bool { return m.ID != self })
}

// reseed runs at the first start after Recover. The database may have applied
// entries that the node's own log had not stored yet, and no other node can
// supply them any more. So the database takes the log's remaining entries, and
// the log begins anew from the database. The new owner marks that as done.
func (n *Node) reseed(term uint64, owner string) error {
	a := n.applier
	if err := a.Replay(storedEntries(n.group.Storage())); err != nil {
		return err
	}
	w, err := n.syncDatabase()
	if err != nil {
		return err
	}
	b, err := n.group.CommitBlob(w, a.Reached())
	if err != nil {
		return err
	}
	defer n.group.ReleaseBlob(b)
	if err := n.group.Reseed(n.log.Seed(b, max(term, 1))); err != nil {
		return err
	}
	a.Replica.SetOwner(owner)
	if err := a.Replica.Commit(); err != nil {
		return err
	}
	return n.app.(rsm.Persistent).Sync()
}

// storedEntries returns all entries of a log's storage, committed or not.
func storedEntries(storage machine.Durable) (all []replog.Committed) {
	switch s := storage.(type) {
	case *raft.Storage:
		base, _ := s.Base()
		all = append(all, raft.ApplyEntries{First: base + 1, Entries: s.Entries()})
	case *multipaxos.Storage:
		for _, votes := range s.Votes() {
			all = append(all, multipaxos.ApplyEntries{First: votes.First, Entries: votes.Entries})
		}
	}
	return all
}
