package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/twopc/coordinator"
)

// errUnsuitable marks the errors that only a change of configuration ends.
var errUnsuitable = errors.New("cannot run two-phase commit")

// errLost marks a prepared branch that is gone without a commit.
var errLost = coordinator.ErrBranchLost

// A dialect has the statements of one kind of server. It relies on few error
// codes, since each driver exposes them differently.
type dialect interface {
	// checkPrivileges fails if the user could not recover a branch.
	checkPrivileges(context.Context, *sql.Conn) error
	// inspect fails unless the server is a primary with suitable settings.
	inspect(context.Context, *sql.Conn) (server, error)
	// begin starts a branch. modes are those of SET TRANSACTION, or "".
	begin(ctx context.Context, conn *sql.Conn, branch, modes string) (xid, error)
	// forgets reports whether an open branch is known to have no changes, at a
	// server that does not keep such a branch across a restart.
	forgets(context.Context, *sql.Conn, xid, counted) bool
	// endsTransaction reports whether the server would let a query of the
	// application end the branch.
	endsTransaction(query string) bool
	// rollback ends a branch that is not prepared.
	rollback(context.Context, *sql.Conn, xid) error
	// leavesSessions reports whether a statement can run on after its connection
	// was closed. If so, terminate ends that session from another connection.
	leavesSessions() bool
	terminate(context.Context, *sql.Conn, xid) error
	prepare(context.Context, *sql.Conn, xid) (receipt, error)
	// finish ends a prepared branch. A commit is durable when it returns nil.
	finish(context.Context, *sql.Conn, xid, receipt, verb) error
	// isNotFound reports whether the server has responded to finish that it has
	// no such branch.
	isNotFound(error) bool
	// confirm returns nil if a branch that the primary does not list has durably
	// committed, as far as the server can tell, and errLost if it has not.
	confirm(context.Context, *sql.Conn, receipt) error
	// reusable reports whether a connection that has just finished its branch may
	// return to the pool. preparing is when it began to prepare the branch.
	reusable(preparing time.Time) bool
	// prepared lists the prepared branches.
	prepared(context.Context, *sql.Conn) ([]xid, error)
	// adopt lets a connection finish a branch that another one has prepared.
	adopt(context.Context, *sql.Conn, xid) error
}

// An xid identifies a branch to its server.
type xid struct {
	branch  string
	session string // only for XA
}

// A server is what a connection leads to.
type server struct {
	id       string   // differs between the servers of one database
	timeline int64    // of PostgreSQL's log, or 0 if it is unknown
	capacity int      // how many branches may be open
	risks    []string // the settings that put atomicity or locks at risk
}

// A receipt is what a process knows about a branch that it has prepared.
type receipt struct {
	server    string
	preparing time.Time
	// refused means that the server had no such branch when the first request to
	// finish it arrived. So someone else has finished it.
	refused bool

	// The other fields are for PostgreSQL.
	number      int64  // the transaction ID, or 0 if it is unknown
	timeline    int64  // of the write-ahead log
	position    string // the end of that log before the prepare, or "" if it is unknown
	hasRole     bool   // the session's role may not be the branch's owner
	hasStandbys bool   // the server may have synchronous standbys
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
