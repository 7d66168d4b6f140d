package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// renewAfter is how long recovery keeps one connection. The pool's limits on
	// the lifetime of a connection apply only when it returns.
	renewAfter = 2 * time.Second
	// renewOwnAfter replaces it for a pool of OpenDB, where each renewal connects.
	renewOwnAfter = 30 * time.Second
	// reinspectAfter is how often recovery looks at the replicas of one server.
	reinspectAfter = 5 * time.Second
	// spareTimeout limits the wait for a connection that is not essential.
	spareTimeout = 500 * time.Millisecond
)

// A database is a pool as a coordinator.Resource. This file manages its
// connections.
type database struct {
	pool *sql.DB
	// recovery has the connections for recovery. It is pool, unless that is from OpenDB.
	// It is guarded by reserve.
	recovery *sql.DB
	options  Options

	probed  atomic.Bool // dialect, markers and slots are set
	dialect dialect
	markers string        // the qualified name of the marker table, or ""
	slots   chan struct{} // an element for each branch with a connection
	pooled  atomic.Bool   // a pooler is known to multiplex the connections
	limit   poolerLimit
	// findDriver is driverField, except in tests.
	findDriver func(*sql.Conn) *driver.Conn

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
	// risks and failoverRisks are of the server that recovery has seen last.
	risks, failoverRisks []string
}

// reserved is the connection for recovery.
type reserved struct {
	conn   *sql.Conn // nil if there is none
	server string
	since  time.Time
}

func newDatabase(pool *sql.DB) *database {
	d := &database{pool: pool, reserve: make(chan reserved, 1), branches: map[string]*branch{}, receipts: map[string]receipt{}}
	d.recovery = pool
	d.findDriver = driverField
	d.limit.sessions = poolerSize
	d.limit.wake = make(chan struct{}, 1)
	d.reserve <- reserved{}
	return d
}

// useConnector applies what OpenDB has added to the pool, if it is from there.
func (d *database) useConnector() {
	if c, ok := d.pool.Driver().(*connector); ok {
		d.options = c.options
		d.recovery = c.recoveryPool()
	}
}

// sharesPool reports whether recovery takes its connection from the application.
func (d *database) sharesPool() bool { return d.recovery == d.pool }

// connect returns a connection of a pool on which start has succeeded. After a
// restart of the server, every idle connection fails once.
func connect(ctx context.Context, pool *sql.DB, take func(context.Context) (*sql.Conn, error), start func(*sql.Conn) error) (*sql.Conn, error) {
	for retries := pool.Stats().Idle; ; retries-- {
		conn, err := take(ctx)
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
		return d.reserveAt(ctx, latest)
	}
	period := renewOwnAfter
	if d.sharesPool() {
		period = renewAfter
	}
	stats := d.recovery.Stats()
	if time.Since(old.since) < period || stats.InUse == stats.MaxOpenConnections {
		return old, nil
	}
	// The old connection is kept until there is another, since the application
	// may take the last one.
	waiting, cancel := context.WithTimeout(ctx, spareTimeout)
	defer cancel()
	next, err := d.reserveAt(waiting, latest)
	if err != nil {
		old.since = time.Now()
		return old, nil //nolint:nilerr // the old connection still serves
	}
	d.lookForPooler(ctx, next.conn, old.conn)
	_ = old.conn.Close() // it fails only if conn is closed
	return next, nil
}

// reserveAt takes a connection to a primary. Unless preferred is "", it closes
// the idle connections to other servers that it meets. A new connection may
// lead anywhere, because the address decides which server is the database.
func (d *database) reserveAt(ctx context.Context, preferred string) (r reserved, err error) {
	idle := d.recovery.Stats().Idle
	r.conn, err = connect(ctx, d.recovery, d.takeForRecovery, func(conn *sql.Conn) error {
		s, err := d.check(ctx, conn)
		idle--
		if err == nil && idle >= 0 && preferred != "" && s.id != preferred {
			return errors.New("the connection leads to an earlier server")
		}
		r.server = s.id
		return err
	})
	r.since = time.Now()
	return r, err
}

// takeForRecovery takes a connection even from a full pool. All of that pool's
// queries may be waiting for the locks of a branch that only recovery can finish.
func (d *database) takeForRecovery(ctx context.Context) (*sql.Conn, error) {
	pool := d.recovery
	if pool.Stats().MaxOpenConnections == 0 {
		return pool.Conn(ctx)
	}
	waiting, cancel := context.WithTimeout(ctx, spareTimeout)
	defer cancel()
	conn, err := pool.Conn(waiting)
	if err == nil || waiting.Err() == nil || ctx.Err() != nil {
		return conn, err
	}
	defer raiseMaxOpenConns(pool)()
	return pool.Conn(ctx)
}

// raisedPools has the pools whose limit is raised. Two managers that share one
// must not take each other's limit for the application's.
var raisedPools sync.Map

// raiseMaxOpenConns makes room for one more connection in a full pool. That wakes
// no caller who waits already. After restore, the pool closes the next connection
// that returns.
func raiseMaxOpenConns(pool *sql.DB) (restore func()) {
	if _, isRaised := raisedPools.LoadOrStore(pool, true); isRaised {
		return func() {}
	}
	stats := pool.Stats()
	limit := stats.MaxOpenConnections
	if limit == 0 || stats.InUse < limit {
		raisedPools.Delete(pool)
		return func() {}
	}
	raised := stats.OpenConnections + 1
	pool.SetMaxOpenConns(raised)
	return func() {
		if pool.Stats().MaxOpenConnections == raised { // or the application has set another
			pool.SetMaxOpenConns(limit)
		}
		raisedPools.Delete(pool)
	}
}

// probe checks the server, unless a check has succeeded before.
func (d *database) probe(ctx context.Context) error {
	if d.probed.Load() {
		return nil
	}
	return d.withReserve(ctx, func(*sql.Conn) error { return nil })
}

// check validates the settings. Its first success sets dialect, markers and slots.
func (d *database) check(ctx context.Context, conn *sql.Conn) (server, error) {
	if d.probed.Load() {
		return d.inspect(ctx, conn)
	}
	dialect, err := detect(ctx, conn, &d.pooled)
	if err != nil {
		return server{}, err
	}
	if err := dialect.checkPrivileges(ctx, conn); err != nil {
		return server{}, err
	}
	d.dialect = dialect
	d.firstLookForPooler(ctx, conn)
	s, err := d.inspect(ctx, conn)
	if err != nil {
		return s, err
	}
	if err := d.findMarkers(ctx, conn); err != nil {
		return s, err
	}
	if err := d.inspectReplicas(ctx, conn, s); err != nil {
		return s, err
	}
	slots := s.capacity
	if limit := d.pool.Stats().MaxOpenConnections; limit > 0 {
		if d.sharesPool() {
			limit--
		}
		slots = min(slots, limit)
	}
	if slots < 1 {
		return s, fmt.Errorf("%w: recovery needs a connection of its own: set SetMaxOpenConns and max_connections to at least 2", errUnsuitable)
	}
	d.slots = make(chan struct{}, slots)
	d.probed.Store(true)
	return s, nil
}

// inspect fails unless conn leads to a primary, and keeps its risks for Health.
func (d *database) inspect(ctx context.Context, conn *sql.Conn) (server, error) {
	s, err := d.dialect.inspect(ctx, conn)
	if err != nil {
		return s, err
	}
	if d.lacksPoolerLimit() {
		s.risks = append(s.risks, fmt.Sprintf("SetMaxOpenConns is not set, so at least %d is assumed; %s", poolerSize, poolerAdvice))
	}
	if d.sharesPool() && d.findDriver(conn) == nil {
		s.risks = append(s.risks, "with "+runtime.Version()+", statements of the pool fail in Tx.Stmt: open the pool with sqltx.OpenDB")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.risks = s.risks
	return s, nil
}

const noFailoverAdvice = "or set Options.NoFailover if no replica is ever promoted"

// inspectReplicas keeps the risks of a failover for Health. Recovery does not
// depend on them, so it fails only with the connection.
func (d *database) inspectReplicas(ctx context.Context, conn *sql.Conn, s server) error {
	isRecent := d.inspected.server == s.id && time.Since(d.inspected.at) < reinspectAfter
	if d.options.NoFailover || isRecent {
		return nil
	}
	risks, err := d.dialect.failoverRisks(ctx, conn, s, d.markers != "")
	if err != nil {
		if conn.PingContext(ctx) != nil {
			return err
		}
		risks = []string{fmt.Sprintf("cannot check whether a failover can lose a branch: %v: grant that access, %s", err, noFailoverAdvice)}
	}
	d.inspected.server = s.id
	d.inspected.at = time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failoverRisks = risks
	return nil
}

func (d *database) knownRisks() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Concat(d.risks, d.failoverRisks)
}

// close returns the reserved connection to the pool.
func (d *database) close() {
	d.stopCounter()
	if r := <-d.reserve; r.conn != nil {
		_ = r.conn.Close() // it fails only if conn is closed
	}
	if !d.sharesPool() {
		_ = d.recovery.Close() // it has no connection left
		d.recovery = d.pool    // a transaction that outlasts Close still aborts
	}
	d.closed = true
	d.reserve <- reserved{}
}
