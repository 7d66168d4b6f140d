package assumed

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"io"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/rsm"
)

// lockTable is a lock.Table, or an application that embeds one.
type lockTable interface {
	State() lock.State
	Snapshot() io.WriterTo
}

// savedState is the state of a proof's state machine at an index, by its hash.
type savedState struct {
	proof        string
	group, index uint64
	hash         uint64
}

// replica checks the calls of one rsm.Replica.
type replica struct {
	sessions, locks checker
	number          uint64 // of the group
	cluster         *cluster
	group           *group

	table        lockTable // nil for other applications
	isPersistent bool
	// isRestored means that the node's directory was made from a backup.
	isRestored bool

	applied uint64
	// isApplying means that a batch has not returned, and isNew that no replica has had
	// its last entry before.
	isApplying, isNew bool
	// After a failure or a reset, only Restore makes the replica usable again.
	hasFailed, isReset bool
}

// repeats reports whether the replica is applying what another has applied before.
func (r *replica) repeats() bool { return r.isApplying && !r.isNew }

func (r *replica) note(event any) {
	switch e := event.(type) {
	case tap.Started:
		r.table, _ = e.App.(lockTable)
		_, r.isPersistent = e.App.(rsm.Persistent)
	case tap.Applying:
		r.applying(e.Entries)
	case tap.Applied:
		r.isApplying = false
		r.hasFailed = e.Err != nil
		r.checkTable()
	case tap.Committing:
		if r.isPersistent {
			r.saving(e.Replica.(*rsm.Replica))
		}
	case tap.Snapshotting:
		r.saving(e.Replica.(*rsm.Replica))
	case tap.Restored:
		r.replaced(TrueRestore, e.Replica.(*rsm.Replica), e.Err)
	case tap.Resumed:
		r.replaced(TrueResume, e.Replica.(*rsm.Replica), e.Err)
	case tap.Reset:
		r.isReset = true
	}
}

func (r *replica) applying(entries []tap.Entry) {
	c := r.sessions
	c.require(NoNestedCalls, !r.isApplying, "it gets entries before its last batch has returned")
	c.require(StopsAtError, !r.hasFailed, "it gets entries after an error")
	c.require(RestoresReset, !r.isReset, "it gets entries after Reset")
	r.isApplying = true
	for _, e := range entries {
		c.require(OrderedEntries, e.Index == r.applied+1, "it gets index %d after index %d", e.Index, r.applied)
		c.require(SmallCounters, e.Index <= 1<<62, "it gets index %d", e.Index)
		r.applied = e.Index

		hash := maphash.Comparable(seed, e)
		other, isKnown := r.group.entries[e.Index]
		c.requireUnless(r.cluster.hasLostData, OneLog, !isKnown || other == hash, "another replica has got another entry at index %d", e.Index)
		r.isNew = !isKnown || other != hash
		r.group.entries[e.Index] = hash
	}
}

func (r *replica) checkTable() {
	if r.table != nil {
		s := r.table.State()
		r.locks.require(SmallCounters, max(s.Tick, s.Last) < 1<<63, "its table has the tick %d and the last number %d", s.Tick, s.Last)
	}
}

// saving notes a state that goes into a snapshot or a database.
func (r *replica) saving(from *rsm.Replica) {
	// After a failure or a panic, the node has put a stand-in in the replica's place.
	if r.hasFailed || r.isApplying {
		return
	}
	r.sessions.require(RestoresReset, !r.isReset, "its state is saved after Reset")
	r.sessions.run.saved[r.stateOfSessions(from)] = true
	if r.table != nil {
		r.sessions.run.saved[r.stateOfTable(from)] = true
	}
}

// replaced checks the state after Restore or Resume.
func (r *replica) replaced(check Check, into *rsm.Replica, err error) {
	r.sessions.require(NoNestedCalls, !r.isApplying, "its state is replaced before its last batch has returned")
	r.hasFailed = err != nil
	if r.hasFailed {
		return
	}
	r.isReset = false
	r.applied = into.Applied()
	// A new database has the initial state. So has an imported backup, which no replica
	// has saved. It gets the index 1, because a log takes 0 for no snapshot.
	isAtStart := r.applied == 0 || r.applied == 1 && r.isRestored
	if isAtStart && into.Sessions().Len() == 0 {
		return
	}
	saved := r.sessions.run.saved
	r.sessions.require(check, saved[r.stateOfSessions(into)], "no replica has saved its sessions at index %d", r.applied)
	if r.table != nil {
		r.locks.require(check, saved[r.stateOfTable(into)], "no replica has saved its table at index %d", r.applied)
	}
}

func (r *replica) stateOfSessions(of *rsm.Replica) savedState {
	return savedState{Sessions, r.number, of.Applied(), r.sessions.run.hash(of.Sessions())}
}

// stateOfTable has the sessions as State shows them, so it does not rest on Snapshot
// alone. Only the snapshot lists the locks.
func (r *replica) stateOfTable(of *rsm.Replica) savedState {
	var state bytes.Buffer
	fmt.Fprint(&state, r.table.State())
	if _, err := r.table.Snapshot().WriteTo(&state); err != nil {
		panic(err) // a table's snapshot is a string
	}
	return savedState{Lock, r.number, of.Applied(), maphash.Bytes(seed, state.Bytes())}
}
