package sqltx

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"
)

// This file checks the settings of a server, at the start and while it runs.

// risks describes the harmful settings of a server, each with its remedy. It omits
// those that the Options accept.
type risks struct {
	crash    []string // a crash of the server can break atomicity
	failover []string // a failover can
	stall    []string // transactions can fail or wait, but stay atomic
}

const (
	noFailoverAdvice = "or set Options.NoFailover if no replica is ever promoted"
	unsyncedAdvice   = "or set Options.AllowUnsynced if the data may be lost"
)

// errRisky marks the refusals under which recovery still works.
var errRisky = fmt.Errorf("%w safely", errUnsuitable)

// admit fails until the server has once been seen with settings that keep
// transactions atomic.
//
// Later changes are only reported. Every synchronous replica is asynchronous
// while it catches up, so a refusal would make adding one an outage. Recovery does
// not ask at all, since it must release the locks of prepared branches.
func (d *database) admit(ctx context.Context) error {
	if d.admitted.Load() {
		return nil
	}
	if !d.probed.Load() {
		if err := d.withReserve(ctx, func(*sql.Conn) error { return nil }); err != nil {
			return err
		}
	}
	d.mu.Lock()
	refused := slices.Concat(d.risks.crash, d.risks.failover)
	d.mu.Unlock()
	if len(refused) > 0 {
		return fmt.Errorf("%w: %s", errRisky, strings.Join(refused, "; "))
	}
	d.admitted.Store(true)
	return nil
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
	if err := d.setUpMarkers(ctx, conn); err != nil {
		return s, err
	}
	if err := d.inspectReplicas(ctx, conn, s); err != nil {
		return s, err
	}
	slots := s.capacity
	if limit := d.pool.Stats().MaxOpenConnections; limit > 0 {
		slots = min(slots, limit)
	}
	if slots < 1 {
		return s, fmt.Errorf("%w: recovery needs a connection of its own: set max_connections to at least 2", errUnsuitable)
	}
	d.slots = make(chan struct{}, slots)
	d.probed.Store(true)
	return s, nil
}

// inspect fails unless conn leads to a primary, and keeps its risks.
func (d *database) inspect(ctx context.Context, conn *sql.Conn) (server, error) {
	s, err := d.dialect.inspect(ctx, conn)
	if err != nil {
		return s, err
	}
	if d.lacksPoolerLimit() {
		s.stalls = append(s.stalls, fmt.Sprintf("SetMaxOpenConns is not set, so at least %d is assumed; %s", poolerSize, poolerAdvice))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.risks.stall = s.stalls
	d.risks.crash = nil
	if s.unsynced != "" && !d.options.AllowUnsynced {
		d.risks.crash = []string{s.unsynced + ", " + unsyncedAdvice}
	}
	return s, nil
}

// inspectReplicas keeps the risks of a failover. Recovery does not depend on them,
// so it fails only with the connection.
func (d *database) inspectReplicas(ctx context.Context, conn *sql.Conn, s server) error {
	isRecent := d.inspected.server == s.id && time.Since(d.inspected.at) < reinspectAfter
	if d.options.NoFailover || isRecent {
		return nil
	}
	found, err := d.dialect.failoverRisks(ctx, conn, s)
	if err != nil {
		if conn.PingContext(ctx) != nil {
			return err
		}
		found = []string{fmt.Sprintf("cannot check whether a failover can lose a branch: %v: grant that access", err)}
	}
	for i := range found {
		found[i] += ", " + noFailoverAdvice
	}
	d.inspected.server = s.id
	d.inspected.at = time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.risks.failover = found
	return nil
}

func (d *database) knownRisks() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Concat(d.risks.crash, d.risks.stall, d.risks.failover)
}
