package sqltx

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"
)

// errUnsuitable marks the errors that only a change of configuration ends.
var errUnsuitable = errors.New("cannot run two-phase commit")

// A dialect has the statements of one kind of server. It relies on few error
// codes, since each driver exposes them differently.
type dialect interface {
	// checkPrivileges fails if the user could not recover a branch.
	checkPrivileges(context.Context, *sql.Conn) error
	// inspect fails unless the server is a primary with suitable settings.
	inspect(context.Context, *sql.Conn) (server, error)
	// failoverRisks names the settings under which a failover can lose a branch.
	failoverRisks(ctx context.Context, conn *sql.Conn, s server) ([]string, error)
	// begin starts a branch. modes are those of SET TRANSACTION, or "".
	begin(ctx context.Context, conn *sql.Conn, branch, modes string) (xid, error)
	// forgetsReadOnly reports whether the server drops a prepared branch without
	// changes when it restarts.
	forgetsReadOnly() bool
	// endsTransaction reports whether the server would let a query of the
	// application end the branch.
	endsTransaction(query string) bool
	// rollback ends a branch that is not prepared.
	rollback(context.Context, *sql.Conn, xid) error
	// leavesSessions reports whether a statement can run on after its connection
	// was closed. If so, terminate ends that session from another connection.
	leavesSessions() bool
	terminate(ctx context.Context, conn *sql.Conn, x xid, isPreparing bool) error
	// prepare executes the statement last, unless that is "", and prepares a branch.
	prepare(ctx context.Context, conn *sql.Conn, x xid, last string) (receipt, error)
	// finish ends a prepared branch. A commit is durable when it returns nil.
	finish(context.Context, *sql.Conn, xid, receipt, verb) error
	// isNotFound reports whether the server has responded to finish that it has
	// no such branch.
	isNotFound(error) bool
	// keepsOutcomes reports whether outcome can work. If not, branches need markers.
	keepsOutcomes() bool
	// outcome returns nil if the primary can show that a branch without a marker,
	// which it does not list, has committed.
	outcome(context.Context, *sql.Conn, receipt, server) error
	// awaitReplicas returns nil if that commit is as durable as one that the server
	// acknowledges. write commits a write to the marker table, if there is one.
	awaitReplicas(ctx context.Context, conn *sql.Conn, r receipt, write func() error) error
	// reusable reports whether a connection that has just finished its branch may
	// return to the pool. preparing is when it began to prepare the branch.
	reusable(preparing time.Time) bool
	// prepared lists the prepared branches.
	prepared(context.Context, *sql.Conn) ([]xid, error)
	// adopt lets a connection finish a branch that another one has prepared.
	adopt(context.Context, *sql.Conn, xid) error

	// transact calls f in a local transaction, which it ends with a verb, or with a
	// rollback after an error.
	transact(ctx context.Context, conn *sql.Conn, level string, end verb, f func() error) error
	// writeLevel is the isolation level for changes to markers.
	writeLevel() string
	// createMarkers returns the statement that creates a marker table.
	createMarkers(name string) string
	// findTable returns the quoted and qualified name of a durable, transactional
	// table, or sql.ErrNoRows.
	findTable(ctx context.Context, conn *sql.Conn, name string) (string, error)
	// deleteMarkers returns a statement that waits for no other rows.
	deleteMarkers(table string, ids ...string) string
}

// An xid identifies a branch to its server.
type xid struct {
	branch  string
	session string // only for XA
}

// A server is what a connection leads to.
type server struct {
	id       string   // differs between the servers of one database
	origin   string   // like id, but in MySQL it follows the data to another host
	timeline int64    // of PostgreSQL's log, or 0 if it is unknown
	hasLog   bool     // MySQL has a binary log, so it can have replicas
	standbys string   // PostgreSQL's synchronous_standby_names
	capacity int      // how many branches may be open
	version  string   // of MySQL or MariaDB
	unsynced string   // the setting under which a crash can lose a branch, or ""
	stalls   []string // the settings under which transactions fail or wait
}

type verb string

const (
	commit   verb = "COMMIT"
	rollback verb = "ROLLBACK"
)

// modesOf returns options in the syntax of SET TRANSACTION.
func modesOf(options sql.TxOptions) (string, error) {
	var modes []string
	switch level := options.Isolation; level {
	case sql.LevelDefault:
	case sql.LevelReadUncommitted, sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable:
		modes = append(modes, "ISOLATION LEVEL "+strings.ToUpper(level.String()))
	default:
		return "", fmt.Errorf("sqltx: unsupported isolation level %v: use one of the four standard levels", level)
	}
	if options.ReadOnly {
		modes = append(modes, "READ ONLY")
	}
	return strings.Join(modes, ", "), nil
}

func detect(ctx context.Context, conn *sql.Conn, pooled *atomic.Bool) (dialect, error) {
	var version string
	switch err := conn.QueryRowContext(ctx, "SELECT version()").Scan(&version); {
	case err != nil:
		return nil, fmt.Errorf("identify the server as PostgreSQL, MySQL or MariaDB: %w", err)
	case strings.HasPrefix(version, "PostgreSQL"):
		return newPostgres(ctx, conn, pooled)
	}
	return newMySQL(version)
}

// exec executes statements until one fails.
func exec(ctx context.Context, conn *sql.Conn, statements ...string) error {
	for _, s := range statements {
		if _, err := conn.ExecContext(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// conclude calls f in an open transaction, and ends that. end returns the
// statement for a verb.
func conclude(ctx context.Context, conn *sql.Conn, v verb, end func(verb) string, f func() error) error {
	failure := f()
	if failure != nil {
		v = rollback
	}
	err := exec(ctx, conn, end(v))
	if err != nil {
		discard(conn) // it may still be in the transaction
	}
	return cmp.Or(failure, err)
}

// forEachRow scans each row of a query into columns, and then calls f.
func forEachRow(ctx context.Context, conn *sql.Conn, query string, columns []any, f func()) error {
	rows, err := conn.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	for rows.Next() {
		if err := rows.Scan(columns...); err != nil {
			return errors.Join(err, rows.Close())
		}
		f()
	}
	return errors.Join(rows.Err(), rows.Close())
}
