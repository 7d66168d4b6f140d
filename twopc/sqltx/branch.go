package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"time"
)

// keptReceipts is the number of receipts that outlast their branches. It is far
// more than one failover can lose at the default settings of a server.
const keptReceipts = 1024

// A branch keeps its connection through both phases. A caller that takes it
// from its database has exclusive use of it.
type branch struct {
	run  context.Context // ends when Run returns
	conn *sql.Conn       // nil if the branch has failed to begin, or has given it up
	xid  xid
	// isUnchanged means that the branch is known to have no changes.
	isUnchanged bool
	// abandoned means that the connection was closed before the branch was
	// prepared, and that its session may still run.
	abandoned bool
	// holdsSlot means that such a session still counts, so that those which wait
	// for a replica do not pile up at the server.
	holdsSlot bool
	// preparing is when Prepare was called.
	preparing time.Time
	// keep cancels the release at the end of Run. It is nil until the branch is
	// prepared.
	keep func() bool
}

func (d *database) put(id string, b *branch) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.branches[id] = b
}

func (d *database) take(id string) *branch {
	d.mu.Lock()
	defer d.mu.Unlock()
	b := d.branches[id]
	delete(d.branches, id)
	return b
}

// release gives up a branch's connection. After an error it may be in a
// transaction, and must not return to the pool.
func (d *database) release(b *branch, reuse bool) {
	if reuse {
		_ = b.conn.Close() // it fails only if conn is closed
	} else {
		discard(b.conn)
	}
	<-d.slots
}

func (d *database) begin(ctx context.Context, id, modes string, readOnly bool) (_ *branch, err error) {
	b := &branch{run: ctx, isUnchanged: readOnly}
	defer d.put(id, b) // also after an error, so that Abort needs no server
	if err := d.admit(ctx); err != nil {
		return nil, err
	}
	if err := d.takeSlot(ctx); err != nil {
		return nil, err
	}
	b.conn, err = connect(ctx, d.pool, func(conn *sql.Conn) (err error) {
		b.xid, err = d.dialect.begin(ctx, conn, id, modes)
		return err
	})
	if err != nil {
		<-d.slots
	}
	return b, err
}

// Unchanged is the optional method of a coordinator.Resource.
func (d *database) Unchanged(_ context.Context, id string) bool {
	b := d.take(id)
	if b == nil {
		return false
	}
	defer d.put(id, b)
	return b.conn != nil && b.isUnchanged && d.dialect.forgetsReadOnly()
}

func (d *database) needsMarker(b *branch) bool { return d.markers != "" && !b.isUnchanged }

func (d *database) Prepare(ctx context.Context, id string) error {
	b := d.take(id)
	if b == nil || b.conn == nil {
		return errors.New("the database has no open transaction: pass its name to Manager.Run, and not to Tx.Branch")
	}
	b.preparing = time.Now()
	var marker string
	if d.needsMarker(b) {
		marker = d.insertMarker(id)
	}
	r, err := d.dialect.prepare(ctx, b.conn, b.xid, marker)
	if err != nil {
		discard(b.conn)
		holdsSlot := d.dialect.leavesSessions()
		if !holdsSlot {
			<-d.slots
		}
		d.put(id, &branch{xid: b.xid, preparing: b.preparing, abandoned: true, holdsSlot: holdsSlot})
		return err
	}
	r.preparing = b.preparing
	r.isUnchanged = b.isUnchanged
	if marker != "" {
		r.markerTable = d.markerTable
	}
	// If Run returns first, the decision may be left to another process.
	d.mu.Lock()
	defer d.mu.Unlock()
	d.branches[id] = b
	d.receipts[id] = r
	d.latest = r.server
	b.keep = context.AfterFunc(b.run, func() {
		if d.take(id) != nil {
			d.release(b, false)
		}
	})
	return nil
}

func (d *database) Commit(ctx context.Context, id string) error {
	return d.finishForGood(ctx, id, commit)
}

func (d *database) Abort(ctx context.Context, id string) error {
	return d.finishForGood(ctx, id, rollback)
}

// finishForGood also drops the receipt, unless there will be another call.
func (d *database) finishForGood(ctx context.Context, id string, v verb) error {
	err := d.finish(ctx, id, v)
	if err == nil || errors.Is(err, errLost) {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.receipts, id)
	}
	return err
}

func (d *database) finish(ctx context.Context, id string, v verb) error {
	switch b := d.take(id); {
	case b == nil:
		return d.finishDetached(ctx, id, v)
	case b.abandoned:
		return d.terminate(ctx, id, b)
	case b.conn == nil:
		return nil
	case b.keep == nil:
		return d.abortOpen(ctx, id, b)
	default:
		return d.finishAttached(ctx, id, b, v)
	}
}

// abortOpen rolls back a branch that is not prepared.
func (d *database) abortOpen(ctx context.Context, id string, b *branch) error {
	if d.dialect.rollback(ctx, b.conn, b.xid) == nil {
		d.release(b, true)
		return nil
	}
	// The slot is held meanwhile, so that sessions do not pile up at the server.
	defer func() { <-d.slots }()
	discard(b.conn)
	return d.terminate(ctx, id, &branch{xid: b.xid, abandoned: true})
}

// terminate ends an abandoned branch at the server, with its statement and locks.
func (d *database) terminate(ctx context.Context, id string, b *branch) error {
	isPreparing := !b.preparing.IsZero()
	if d.dialect.leavesSessions() {
		err := d.withReserve(ctx, func(conn *sql.Conn) error { return d.dialect.terminate(ctx, conn, b.xid, isPreparing) })
		if err != nil {
			d.put(id, b) // for the retry
			return err
		}
	}
	if b.holdsSlot {
		<-d.slots
	}
	if !isPreparing {
		return nil
	}
	// A prepare request that has failed may still have taken effect.
	return d.finishDetached(ctx, id, rollback)
}

// finishAttached finishes a branch on the connection that has prepared it.
func (d *database) finishAttached(ctx context.Context, id string, b *branch, v verb) error {
	b.keep()
	r := d.receipt(id)
	err := d.dialect.finish(ctx, b.conn, b.xid, r, v)
	d.release(b, err == nil && d.dialect.reusable(b.preparing))
	if err == nil || !d.dialect.isNotFound(err) {
		return err
	}
	// Someone else has finished it, perhaps a node that has taken over.
	return d.finishDetached(ctx, id, v)
}

func (d *database) setReceipt(id string, r receipt) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.receipts[id] = r
}

// receipt returns the zero value for an unknown branch.
func (d *database) receipt(id string) receipt {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.receipts[id]
}

// finishDetached finishes a branch that has no connection in this process. Only
// the primary's list shows that a branch is gone: XAER_NOTA also means "attached
// to another session". The commit of a read-only XA branch fails but removes
// the branch, so its retry succeeds.
func (d *database) finishDetached(ctx context.Context, id string, v verb) error {
	r := d.receipt(id)
	return d.withReserve(ctx, func(conn *sql.Conn) error {
		xids, s, err := d.list(ctx, conn)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(xids, func(x xid) bool { return x.branch == id })
		switch {
		case i < 0 && v == commit:
			return d.confirm(ctx, conn, id, s)
		case i < 0:
			return nil
		case r.origin != "":
			// This server has the branch, so nobody has finished it, and its
			// transaction ID is valid here. The position stays, since this
			// server's log includes it.
			r.goneAt = ""
			r.server = s.id
			r.origin = s.origin
			r.timeline = s.timeline
			d.setReceipt(id, r)
		}
		if err := d.dialect.adopt(ctx, conn, xids[i]); err != nil {
			return err
		}
		// The receipt is about another session, and perhaps another server.
		return d.dialect.finish(ctx, conn, xids[i], receipt{hasRole: true, hasStandbys: s.standbys != ""}, v)
	})
}

// list returns the prepared branches of the primary.
func (d *database) list(ctx context.Context, conn *sql.Conn) ([]xid, server, error) {
	xids, err := d.dialect.prepared(ctx, conn)
	if err != nil {
		return nil, server{}, err
	}
	// The server was the primary when the connection was reserved. If it has been
	// demoted since, its list lacks the branches of its successor.
	s, err := d.inspect(ctx, conn)
	if err != nil {
		return nil, server{}, err
	}
	return xids, s, nil
}

func (d *database) Recover(ctx context.Context) (ids []string, err error) {
	err = d.withReserve(ctx, func(conn *sql.Conn) error {
		xids, s, err := d.list(ctx, conn)
		if err != nil {
			return err
		}
		for _, x := range xids {
			ids = append(ids, x.branch)
		}
		return d.inspectReplicas(ctx, conn, s)
	})
	if err == nil {
		d.dropReceipts(ids)
	}
	return ids, err
}

// dropReceipts bounds the receipts of the branches that are not listed.
//
// If another node finishes a branch, no call removes its receipt here. But a
// lost branch is not listed either, and its Commit needs the receipt. So the
// newest ones stay.
func (d *database) dropReceipts(listed []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	unlisted := maps.Clone(d.receipts)
	for _, id := range listed {
		delete(unlisted, id)
	}
	oldestFirst := slices.SortedFunc(maps.Keys(unlisted), func(a, b string) int {
		return unlisted[a].preparing.Compare(unlisted[b].preparing)
	})
	for _, id := range oldestFirst[:max(0, len(oldestFirst)-keptReceipts)] {
		delete(d.receipts, id)
	}
}
