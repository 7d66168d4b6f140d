package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"
)

// postgres is the dialect of PostgreSQL. Its statements take no parameters,
// and keep no state in the session, so that they work behind a pooler.
type postgres struct {
	// pooled means that a pooler shares the server's sessions among clients.
	pooled bool
	// role is the role of the pooler's sessions, as its connect_query may set it.
	role string
}

func newPostgres(ctx context.Context, pool *sql.DB, conn *sql.Conn) (dialect, error) {
	if !isPooled(ctx, pool, conn) {
		return postgres{}, nil
	}
	p := postgres{pooled: true}
	if err := conn.QueryRowContext(ctx, "SELECT current_setting('role')").Scan(&p.role); err != nil {
		return nil, err
	}
	return p, nil
}

var escaper = strings.NewReplacer(`'`, `''`, `\`, `\\`)

func literal(s string) string { return "E'" + escaper.Replace(s) + "'" }

func (postgres) quote(x xid) string { return literal(x.branch) }

// postgresServer identifies a running server.
const postgresServer = "extract(epoch FROM pg_postmaster_start_time())::text"

func (postgres) inspect(ctx context.Context, conn *sql.Conn) (s server, err error) {
	const query = "SELECT " + postgresServer + ", pg_is_in_recovery(), current_setting('max_prepared_transactions'), " +
		"current_setting('max_connections'), current_setting('fsync')"
	var prepared, connections int
	var standby bool
	var fsync string
	switch err := conn.QueryRowContext(ctx, query).Scan(&s.id, &standby, &prepared, &connections, &fsync); {
	case err != nil:
		return s, err
	case standby: // it may lack a branch, which would be taken for finished
		return s, fmt.Errorf("%w: the server is a standby: connect to the primary", errUnsuitable)
	case prepared == 0:
		return s, fmt.Errorf("%w: max_prepared_transactions is 0: run ALTER SYSTEM SET max_prepared_transactions = %d, "+
			"and restart PostgreSQL, on the standbys first", errUnsuitable, connections)
	}
	s.capacity = min(prepared, connections/2)
	if fsync != "on" {
		s.risks = append(s.risks, "fsync is off, so a power failure can lose a prepared branch: set fsync = on")
	}
	return s, nil
}

func (postgres) checkPrivileges(context.Context, *sql.Conn) error { return nil }

func (postgres) begin(ctx context.Context, conn *sql.Conn, branch, modes string) (xid, error) {
	return xid{branch: branch}, exec(ctx, conn, strings.TrimSpace("BEGIN "+modes))
}

// PostgreSQL keeps a prepared transaction even if it has no changes.
func (postgres) forgets(context.Context, *sql.Conn, xid) bool { return false }

func (postgres) rollback(ctx context.Context, conn *sql.Conn, _ xid) error {
	return exec(ctx, conn, "ROLLBACK")
}

// The drivers cancel a statement at the server, which then sees that its client
// is gone.
func (postgres) leavesSessions() bool                            { return false }
func (postgres) terminate(context.Context, *sql.Conn, xid) error { return nil }

func (p postgres) prepare(ctx context.Context, conn *sql.Conn, x xid) (r receipt, err error) {
	const query = "SELECT txid_current(), " + postgresServer + ", current_setting('role'), current_setting('synchronous_standby_names')"
	var role, standbys string
	if err := conn.QueryRowContext(ctx, query).Scan(&r.number, &r.server, &role, &standbys); err != nil {
		return r, err
	}
	r.hasRole = role != "none"
	r.hasStandbys = standbys != ""

	// In a failed transaction or outside of one, PREPARE TRANSACTION prepares
	// nothing and succeeds. SAVEPOINT fails in both cases.
	statements := "SAVEPOINT tenet; "
	if r.hasRole {
		// Only the role that prepares a transaction may finish it, so return to
		// the role of a new session. Deferred triggers run under the current one.
		statements += "SET CONSTRAINTS ALL IMMEDIATE; SET LOCAL role TO " + p.sessionRole() + "; "
	}
	err = exec(ctx, conn, statements+"PREPARE TRANSACTION "+p.quote(x))
	if err != nil && strings.Contains(err.Error(), "prepared transactions") { // drivers omit the server's hint
		return r, fmt.Errorf("%w: raise max_prepared_transactions, or finish old transactions in pg_prepared_xacts", err)
	}
	if err == nil && r.hasStandbys {
		err = awaitStandbys(ctx, conn)
	}
	return r, err
}

// sessionRole returns the role of a new session, in the syntax of SET. Behind a
// pooler, finish cannot change its role, so it must be the one that finish meets.
func (p postgres) sessionRole() string {
	if p.pooled {
		return literal(p.role)
	}
	return "DEFAULT"
}

func (p postgres) finish(ctx context.Context, conn *sql.Conn, x xid, r receipt, v verb) error {
	statement := string(v) + " PREPARED " + p.quote(x)
	var err error
	// Behind a pooler, SET ROLE would reach the sessions of other clients.
	if r.hasRole && !p.pooled {
		err = p.execAsOwner(ctx, conn, x, statement)
	} else {
		err = exec(ctx, conn, statement)
	}
	if err == nil && v == commit && r.hasStandbys {
		return awaitStandbys(ctx, conn)
	}
	return err
}

// execAsOwner executes a statement under the role that owns a branch. The
// application may have left another one in the session.
func (p postgres) execAsOwner(ctx context.Context, conn *sql.Conn, x xid, statement string) error {
	query := "SELECT owner::text, current_setting('role') FROM pg_catalog.pg_prepared_xacts " +
		"WHERE owner <> current_user AND gid = " + p.quote(x)
	var owner, role string
	switch err := conn.QueryRowContext(ctx, query).Scan(&owner, &role); {
	case errors.Is(err, sql.ErrNoRows):
		return exec(ctx, conn, statement)
	case err != nil:
		return err
	}
	err := exec(ctx, conn, "SET ROLE "+literal(owner), statement)
	if exec(ctx, conn, "SET ROLE "+literal(role)) != nil {
		discard(conn) // the application must not get it with another role
	}
	return err
}

func (postgres) isNotFound(err error) bool {
	const undefinedObject = "42704"
	var coded interface{ SQLState() string }
	return errors.As(err, &coded) && coded.SQLState() == undefinedObject
}

func (postgres) confirm(ctx context.Context, conn *sql.Conn, r receipt) error {
	if r.number == 0 {
		return awaitStandbys(ctx, conn) // another process has prepared it
	}
	// txid_status fails for a number that the server has not assigned yet, as
	// after a failover to a standby that never received the transaction.
	query := fmt.Sprintf("SELECT CASE WHEN %[1]d >= txid_snapshot_xmax(txid_current_snapshot()) "+
		"THEN 'unknown' ELSE txid_status(%[1]d) END", r.number)
	var status sql.NullString // null if it is too old
	if err := conn.QueryRowContext(ctx, query).Scan(&status); err != nil {
		return err
	}
	switch status.String {
	case "aborted", "unknown":
		return fmt.Errorf("%w: the server has transaction %d as %s", errLost, r.number, status.String)
	case "in progress":
		return fmt.Errorf("transaction %d is not prepared, but still in progress", r.number)
	}
	return awaitStandbys(ctx, conn)
}

func (postgres) reusable(time.Time) bool { return true }

func (postgres) prepared(ctx context.Context, conn *sql.Conn) (xids []xid, err error) {
	const query = "SELECT gid FROM pg_catalog.pg_prepared_xacts WHERE database = current_database()"
	var x xid
	err = forEachRow(ctx, conn, query, []any{&x.branch}, func() { xids = append(xids, x) })
	return xids, err
}

func (postgres) adopt(context.Context, *sql.Conn, xid) error { return nil }

// isPooled reports whether a pooler multiplexes the connections of a pool. A
// session of its own keeps its process ID, and shares it with no other.
func isPooled(ctx context.Context, pool *sql.DB, conn *sql.Conn) bool {
	// The application may be using all other connections.
	waiting, cancel := context.WithTimeout(ctx, spareTimeout)
	defer cancel()
	conns := []*sql.Conn{conn, conn}
	if other, err := pool.Conn(waiting); err == nil {
		defer func() { _ = other.Close() }()
		conns = append(conns, other)
	}
	var pids [3]int
	for i, c := range conns {
		if c.QueryRowContext(ctx, "SELECT pg_backend_pid()").Scan(&pids[i]) != nil {
			return false
		}
	}
	return pids[0] != pids[1] || pids[0] == pids[2]
}
