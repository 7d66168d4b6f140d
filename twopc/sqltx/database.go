package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// renewAfter is how long recovery keeps one connection. The address may lead to
	// another server by then.
	renewAfter = 30 * time.Second
	// reinspectAfter is how often recovery looks at the replicas of one server.
	reinspectAfter = 5 * time.Second
	// spareTimeout limits the wait for a connection that is not essential.
	spareTimeout = 500 * time.Millisecond
)

// A database is a pool as a coordinator.Resource. This file manages its
// connections.
type database struct {
	pool *sql.DB
	// recovery has the connections for recovery. It is guarded by reserve.
	recovery *sql.DB
	options  Options
	// onlyLists means that nothing may change at the server, as for Inspect.
	onlyLists bool

	probed      atomic.Bool // dialect, markerTable, markers and slots are set
	admitted    atomic.Bool // transactions may begin
	dialect     dialect
	markerTable string        // as configured or by default, or "" without markers
	markers     string        // its qualified name
	slots       chan struct{} // an element for each branch with a connection
	pooled      atomic.Bool   // a pooler is known to multiplex the connections
	limit       poolerLimit

	// reserve holds the connection for recovery while that is idle. Without it,
	// transactions that wait for the locks of a prepared branch could take all
	// connections that might finish the branch.
	reserve chan reserved
	closed  bool // guarded by reserve
	// inspected is the last call of inspectReplicas. It is guarded by reserve.
	inspected struct {
		server string
		at     time.Time
	}

	mu       sync.Mutex
	branches map[string]*branch
	receipts map[string]receipt // of the unfinished branches that this process has prepared
	// latest is the server that has prepared the last branch. It is "" once
	// recovery has followed it there.
	latest string
	// risks are those of the server that recovery has seen last.
	risks risks
}

// reserved is the connection for recovery.
type reserved struct {
	conn   *sql.Conn // nil if there is none
	server string
	since  time.Time
}

func newDatabase(pool *sql.DB, c *connector) *database {
	d := &database{
		pool:     pool,
		recovery: c.recoveryPool(),
		options:  c.options,
		reserve:  make(chan reserved, 1),
		branches: map[string]*branch{},
		receipts: map[string]receipt{},
	}
	d.limit.sessions = poolerSize
	d.limit.wake = make(chan struct{}, 1)
	d.reserve <- reserved{}
	return d
}

// connect returns a connection of a pool on which start has succeeded. After a
// restart of the server, every idle connection fails once.
func connect(ctx context.Context, pool *sql.DB, start func(*sql.Conn) error) (*sql.Conn, error) {
	for retries := pool.Stats().Idle; ; retries-- {
		conn, err := pool.Conn(ctx)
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
func (d *database) withReserve(ctx context.Context, f func(*sql.Conn) error) error {
	var r reserved
	select {
	case r = <-d.reserve:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { d.reserve <- r }()

	r, err := d.renew(ctx, r)
	if err != nil {
		return d.explain(ctx, err)
	}
	err = f(r.conn)
	if d.closed || errors.Is(err, errUnsuitable) || err != nil && r.conn.PingContext(ctx) != nil {
		discard(r.conn)
		r = reserved{}
	}
	return d.explain(ctx, err)
}

// explain names the likely cause of a timeout behind a pooler, and lowers the limit.
func (d *database) explain(ctx context.Context, err error) error {
	if err != nil && d.pooled.Load() && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		d.resetLimit()
		return fmt.Errorf("%w (%s)", err, poolerAdvice)
	}
	return err
}

// renew returns the connection that recovery should use next. It follows the
// pool to another server, as after a switchover.
func (d *database) renew(ctx context.Context, old reserved) (reserved, error) {
	d.mu.Lock()
	latest := d.latest
	d.latest = ""
	d.mu.Unlock()

	if old.conn != nil && latest != "" && latest != old.server {
		discard(old.conn)
		old = reserved{}
	}
	if old.conn == nil {
		return d.reserveNew(ctx)
	}
	if time.Since(old.since) < renewAfter {
		return old, nil
	}
	// The old connection is kept until there is another, since the server may have
	// no room for one.
	waiting, cancel := context.WithTimeout(ctx, spareTimeout)
	defer cancel()
	next, err := d.reserveNew(waiting)
	if err != nil {
		old.since = time.Now()
		return old, nil //nolint:nilerr // the old connection still serves
	}
	d.lookForPooler(ctx, next.conn, old.conn)
	_ = old.conn.Close() // it fails only if conn is closed
	return next, nil
}

// reserveNew connects to the primary to which the address leads now.
func (d *database) reserveNew(ctx context.Context) (r reserved, err error) {
	r.conn, err = connect(ctx, d.recovery, func(conn *sql.Conn) error {
		s, err := d.check(ctx, conn)
		r.server = s.id
		return err
	})
	r.since = time.Now()
	return r, err
}

// close closes the connection for recovery.
func (d *database) close() {
	d.stopCounter()
	if r := <-d.reserve; r.conn != nil {
		_ = r.conn.Close() // it fails only if conn is closed
	}
	if !d.closed {
		_ = d.recovery.Close() // it has no connection left
		d.recovery = d.pool    // a transaction that outlasts Close still aborts
	}
	d.closed = true
	d.reserve <- reserved{}
}
