package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"sync"
	"sync/atomic"
)

// A database is a pool as a coordinator.Resource. This file manages its
// connections.
type database struct {
	pool *sql.DB

	probed  atomic.Bool // dialect and slots are set
	dialect dialect
	slots   chan struct{} // an element for each branch with a connection

	// reserve holds the connection for recovery, or nil, while that is idle.
	// Without it, transactions that wait for the locks of a prepared branch
	// could take all connections that might finish the branch.
	reserve chan *sql.Conn
	closed  bool // guarded by reserve

	mu       sync.Mutex
	branches map[string]*branch
}

func newDatabase(pool *sql.DB) *database {
	d := &database{pool: pool, reserve: make(chan *sql.Conn, 1), branches: map[string]*branch{}}
	d.reserve <- nil
	return d
}

// connect returns a connection on which start has succeeded. After a restart of
// the server, every idle connection fails once.
func (d *database) connect(ctx context.Context, start func(*sql.Conn) error) (*sql.Conn, error) {
	for retries := d.pool.Stats().Idle; ; retries-- {
		conn, err := d.pool.Conn(ctx)
		if err != nil {
			return nil, err
		}
		if err = start(conn); err == nil {
			return conn, nil
		}
		discard(conn)
		if retries == 0 {
			return nil, err
		}
	}
}

// discard closes a connection instead of returning it to the pool. The server
// rolls back its transaction, unless that is prepared.
func discard(conn *sql.Conn) {
	_ = conn.Raw(func(any) error { return driver.ErrBadConn })
}

// withReserve calls f with the connection for recovery.
func (d *database) withReserve(ctx context.Context, f func(*sql.Conn) error) (err error) {
	var conn *sql.Conn
	select {
	case conn = <-d.reserve:
	case <-ctx.Done():
		return ctx.Err()
	}
	if conn == nil {
		conn, err = d.connect(ctx, func(conn *sql.Conn) error { return d.check(ctx, conn) })
	}
	if err == nil {
		if err = f(conn); d.closed || err != nil && conn.PingContext(ctx) != nil {
			discard(conn)
			conn = nil
		}
	}
	d.reserve <- conn
	return err
}

// probe checks the server, unless a check has succeeded before.
func (d *database) probe(ctx context.Context) error {
	if d.probed.Load() {
		return nil
	}
	return d.withReserve(ctx, func(*sql.Conn) error { return nil })
}

// check validates the settings. Its first success sets dialect and slots.
func (d *database) check(ctx context.Context, conn *sql.Conn) error {
	dialect, err := detect(ctx, conn)
	if err != nil {
		return err
	}
	slots, err := dialect.capacity(ctx, conn)
	if err != nil || d.probed.Load() {
		return err
	}
	if limit := d.pool.Stats().MaxOpenConnections; limit > 0 {
		slots = min(slots, limit-1)
	}
	if slots < 1 {
		return fmt.Errorf("%w: recovery needs a connection of its own: set SetMaxOpenConns and max_connections to at least 2", errUnsuitable)
	}
	d.dialect, d.slots = dialect, make(chan struct{}, slots)
	d.probed.Store(true)
	return nil
}

// close returns the reserved connection to the pool.
func (d *database) close() {
	if conn := <-d.reserve; conn != nil {
		_ = conn.Close() // it fails only if conn is closed
	}
	d.closed = true
	d.reserve <- nil
}
