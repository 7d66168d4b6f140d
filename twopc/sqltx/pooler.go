package sqltx

import (
	"context"
	"database/sql"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// poolerSize is PgBouncer's default_pool_size, which a client cannot query.
	poolerSize = 20
	// The range of the pause between two counts of a pooler's sessions.
	minCountPause = 250 * time.Millisecond
	maxCountPause = time.Minute

	poolerAdvice = "behind a pooler, transactions that wait for a prepared branch can take all server connections: " +
		"keep the sum of SetMaxOpenConns of all clients, plus 1 for each pool of OpenDB, within default_pool_size"
)

// A poolerLimit leaves one of a pooler's sessions for commits, if the pool has no
// limit of its own. It withholds the slots beyond poolerSize, until the pooler has
// served more sessions at once.
type poolerLimit struct {
	waiting atomic.Int64  // the callers that wait for a slot
	wake    chan struct{} // for countWhileCallersWait
	start   sync.Once     // of that goroutine
	stop    func()        // it waits for the goroutine's end

	mu       sync.Mutex
	sessions int // how many the pooler is taken to have
	withheld int // the elements of database.slots that belong to no branch
}

// lookForPooler notes evidence that a pooler multiplexes the connections. A
// session of its own keeps its process ID, and shares it with no other.
//
// A busy pooler can look like a server, and nothing proves a direct connection.
// So recovery looks again whenever it renews its connection.
func (d *database) lookForPooler(ctx context.Context, conn, other *sql.Conn) {
	if !d.mayHidePooler() {
		return
	}
	conns := []*sql.Conn{conn, conn}
	if other != nil {
		conns = append(conns, other)
	}
	// After a switchover, other may lead to another server, which assigns the same IDs.
	var sessions [3]struct {
		server string
		pid    int
	}
	for i, c := range conns {
		row := c.QueryRowContext(ctx, "SELECT "+postgresServer+", pg_backend_pid()")
		if row.Scan(&sessions[i].server, &sessions[i].pid) != nil {
			return
		}
	}
	if sessions[0] != sessions[1] || sessions[0] == sessions[2] {
		d.pooled.Store(true)
	}
}

// firstLookForPooler calls lookForPooler with a second connection, if it gets one.
func (d *database) firstLookForPooler(ctx context.Context, conn *sql.Conn) {
	if !d.mayHidePooler() {
		return
	}
	// The server may have no room for it.
	waiting, cancel := context.WithTimeout(ctx, spareTimeout)
	defer cancel()
	other, err := d.recovery.Conn(waiting)
	if err == nil {
		defer func() { _ = other.Close() }()
	}
	d.lookForPooler(ctx, conn, other)
}

func (d *database) mayHidePooler() bool {
	_, isPostgres := d.dialect.(*postgres)
	return isPostgres && !d.pooled.Load()
}

func (d *database) lacksPoolerLimit() bool {
	return d.pooled.Load() && d.pool.Stats().MaxOpenConnections == 0
}

// takeSlot waits until the database has room for another branch.
func (d *database) takeSlot(ctx context.Context) error {
	d.limit.waiting.Add(1)
	defer d.limit.waiting.Add(-1)
	for {
		if d.lacksPoolerLimit() {
			d.wakeCounter()
		}
		select {
		case d.slots <- struct{}{}:
		case <-ctx.Done():
			return fmt.Errorf("wait for one of %d connections: %w", d.usableSlots(), ctx.Err())
		}
		if !d.withholdSlot() {
			return nil
		}
	}
}

func (d *database) usableSlots() int {
	d.limit.mu.Lock()
	defer d.limit.mu.Unlock()
	return cap(d.slots) - d.limit.withheld
}

// withholdSlot takes over the caller's slot if there are too many.
func (d *database) withholdSlot() bool {
	if !d.lacksPoolerLimit() {
		return false
	}
	d.limit.mu.Lock()
	defer d.limit.mu.Unlock()
	if cap(d.slots)-d.limit.withheld < d.limit.sessions {
		return false
	}
	d.limit.withheld++
	return true
}

// raiseLimit frees the slots for which the pooler has shown sessions.
func (d *database) raiseLimit(sessions int) {
	d.limit.mu.Lock()
	defer d.limit.mu.Unlock()
	d.limit.sessions = max(d.limit.sessions, sessions)
	for d.limit.withheld > 0 && cap(d.slots)-d.limit.withheld < d.limit.sessions-1 {
		d.limit.withheld--
		<-d.slots
	}
}

// resetLimit forgets the count, since the pooler may have lost sessions to others.
func (d *database) resetLimit() {
	d.limit.mu.Lock()
	defer d.limit.mu.Unlock()
	d.limit.sessions = poolerSize
}

func (d *database) wakeCounter() {
	d.limit.start.Do(func() {
		ctx, cancel := context.WithCancel(context.Background())
		var counter sync.WaitGroup
		counter.Go(func() { d.countWhileCallersWait(ctx) })
		d.limit.stop = func() {
			cancel()
			counter.Wait()
		}
	})
	select {
	case d.limit.wake <- struct{}{}:
	default:
	}
}

func (d *database) stopCounter() {
	d.limit.start.Do(func() { d.limit.stop = func() {} })
	d.limit.stop()
}

func (d *database) countWhileCallersWait(ctx context.Context) {
	pause := minCountPause
	for {
		if d.limit.waiting.Load() == 0 {
			select {
			case <-d.limit.wake:
			case <-ctx.Done():
				return
			}
		}
		if usable := d.usableSlots(); len(d.slots) == cap(d.slots) && usable < cap(d.slots) {
			sessions, timedOut := d.countSessions(ctx)
			d.raiseLimit(sessions)
			switch {
			case d.usableSlots() > usable:
				pause = minCountPause
			case timedOut:
				// The count has filled the pooler, and so may have delayed commits.
				pause = min(4*pause, maxCountPause)
			}
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

// countSessions returns how many sessions the pooler has served at once. Beside
// the open branches, it begins an empty transaction for each caller that waits,
// and one for the commits.
func (d *database) countSessions(ctx context.Context) (sessions int, timedOut bool) {
	// The end of the context also rolls the transactions back.
	ctx, cancel := context.WithTimeout(ctx, spareTimeout)
	defer cancel()
	var held []*sql.Tx
	for range min(int(d.limit.waiting.Load()), cap(d.slots)-d.usableSlots()) + 1 {
		tx, err := d.pool.BeginTx(ctx, nil)
		if err != nil {
			break
		}
		held = append(held, tx)
		total := len(held) + d.openBranches()
		// If the total has not grown, a branch has given up that session, and its
		// commit may be waiting for one.
		if total <= sessions || ctx.Err() != nil {
			break
		}
		sessions = total
	}
	for _, tx := range held {
		_ = tx.Rollback() // after an error, the pool closes the connection
	}
	return sessions, ctx.Err() != nil
}

// openBranches returns the number of branches that occupy a session of a pooler.
func (d *database) openBranches() (n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, b := range d.branches {
		if b.conn != nil && b.keep == nil && b.run.Err() == nil {
			n++
		}
	}
	return n
}
