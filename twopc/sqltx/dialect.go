package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"
)

// errUnsuitable marks the errors that only a change of configuration ends.
var errUnsuitable = errors.New("cannot run two-phase commit")

// A dialect has the statements of one kind of server. It knows no error codes,
// since each driver exposes them differently.
type dialect interface {
	// capacity checks the settings, and returns how many branches may be open.
	capacity(context.Context, *sql.Conn) (int, error)
	begin(ctx context.Context, conn *sql.Conn, branch string) (xid, error)
	// endsTransaction reports whether the server would let a query of the
	// application end the branch.
	endsTransaction(query string) bool
	// rollback ends a branch that is not prepared.
	rollback(context.Context, *sql.Conn, xid) error
	prepare(context.Context, *sql.Conn, xid) error
	// finish ends a prepared branch.
	finish(context.Context, *sql.Conn, xid, verb) error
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

type verb string

const (
	commit   verb = "COMMIT"
	rollback verb = "ROLLBACK"
)

func detect(ctx context.Context, conn *sql.Conn) (dialect, error) {
	var version string
	switch err := conn.QueryRowContext(ctx, "SELECT version()").Scan(&version); {
	case err != nil:
		return nil, fmt.Errorf("identify the server as PostgreSQL, MySQL or MariaDB: %w", err)
	case strings.HasPrefix(version, "PostgreSQL"):
		return postgres{}, nil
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
