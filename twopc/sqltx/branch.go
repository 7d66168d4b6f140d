package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"
)

// A branch keeps its connection through both phases. A caller that takes it
// from its database has exclusive use of it.
type branch struct {
	run  context.Context // ends when Run returns
	conn *sql.Conn       // nil if the branch has failed to begin
	xid  xid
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

func (d *database) begin(ctx context.Context, id string) (_ *sql.Conn, err error) {
	b := &branch{run: ctx}
	defer d.put(id, b) // also after an error, so that Abort needs no server
	if err := d.probe(ctx); err != nil {
		return nil, err
	}
	select {
	case d.slots <- struct{}{}:
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for one of %d connections: %w", cap(d.slots), ctx.Err())
	}
	b.conn, err = d.connect(ctx, func(conn *sql.Conn) (err error) {
		b.xid, err = d.dialect.begin(ctx, conn, id)
		return err
	})
	if err != nil {
		<-d.slots
	}
	return b.conn, err
}

func (d *database) Prepare(ctx context.Context, id string) error {
	b := d.take(id)
	if b == nil {
		return errors.New("the database has no open transaction: pass its name to Manager.Run, and not to Tx.Branch")
	}
	b.preparing = time.Now()
	if err := d.dialect.prepare(ctx, b.conn, b.xid); err != nil {
		d.release(b, false)
		return err
	}
	// If Run returns first, the decision may be left to another process.
	d.mu.Lock()
	defer d.mu.Unlock()
	d.branches[id] = b
	b.keep = context.AfterFunc(b.run, func() {
		if d.take(id) != nil {
			d.release(b, false)
		}
	})
	return nil
}

func (d *database) Commit(ctx context.Context, id string) error { return d.finish(ctx, id, commit) }
func (d *database) Abort(ctx context.Context, id string) error  { return d.finish(ctx, id, rollback) }

func (d *database) finish(ctx context.Context, id string, v verb) error {
	switch b := d.take(id); {
	case b == nil:
		return d.finishDetached(ctx, id, v)
	case b.conn == nil:
		return nil
	case b.keep == nil:
		d.release(b, d.dialect.rollback(ctx, b.conn, b.xid) == nil)
		return nil // a discarded connection rolls back too
	default:
		b.keep()
		err := d.dialect.finish(ctx, b.conn, b.xid, v)
		d.release(b, err == nil && d.dialect.reusable(b.preparing))
		return err
	}
}

// finishDetached finishes a branch that has no connection in this process. Only
// the server's list shows that a branch is gone: XAER_NOTA also means "attached
// to another session". The commit of a read-only XA branch fails but removes
// the branch, so its retry succeeds.
func (d *database) finishDetached(ctx context.Context, id string, v verb) error {
	return d.withReserve(ctx, func(conn *sql.Conn) error {
		xids, err := d.dialect.prepared(ctx, conn)
		i := slices.IndexFunc(xids, func(x xid) bool { return x.branch == id })
		if err != nil || i < 0 {
			return err
		}
		if err := d.dialect.adopt(ctx, conn, xids[i]); err != nil {
			return err
		}
		return d.dialect.finish(ctx, conn, xids[i], v)
	})
}

func (d *database) Recover(ctx context.Context) (ids []string, err error) {
	err = d.withReserve(ctx, func(conn *sql.Conn) error {
		xids, err := d.dialect.prepared(ctx, conn)
		for _, x := range xids {
			ids = append(ids, x.branch)
		}
		return err
	})
	return ids, err
}
