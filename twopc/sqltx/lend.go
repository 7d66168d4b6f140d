package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
)

var errEnded = errors.New("sqltx: the function tried to end a transaction itself: return nil to commit, or an error to roll back")

// lend calls f with an [sql.Tx] for the transaction of a branch.
//
// database/sql can neither adopt a transaction nor end one by preparing it. So
// the Tx runs on a loan: a driver that forwards statements to the branch, and
// has no way to commit. Ending that Tx closes the Rows and Stmts that f left
// open, and invalidates the Tx.
func (d *database) lend(ctx context.Context, b *branch, f func(*sql.Tx) error) (result error) {
	l := &loan{ctx: ctx, dialect: d.dialect}
	if err := setLoan(b.conn, l); err != nil {
		return err
	}
	defer func() {
		_ = setLoan(b.conn, nil) // it fails only if conn is closed
		l.endWatch()
	}()
	// With a context that can end, database/sql would close conn while it is lent.
	tx, err := b.conn.BeginTx(context.Background(), nil)
	if err != nil {
		return err
	}
	defer func() {
		endedByF := tx.Rollback() != nil
		if (endedByF || l.refused) && result == nil {
			result = errEnded
		}
	}()
	return f(tx)
}

// setLoan sends the calls of a connection through l, or directly if that is nil.
func setLoan(conn *sql.Conn, l *loan) error {
	return conn.Raw(func(raw any) error {
		c := raw.(*lendable) // Open accepts only pools of OpenDB
		c.loan = l
		if l != nil {
			l.inner = c.statements
		}
		return nil
	})
}

func firstWord(query string) string {
	for query != "" {
		n, significant := scan(query)
		if significant {
			return strings.ToUpper(query[:n])
		}
		query = query[n:]
	}
	return ""
}

type contextConn interface {
	driver.ExecerContext
	driver.QueryerContext
	driver.ConnPrepareContext
}

// A loan is the transaction behind a lent Tx, and sees its statements.
// database/sql serializes its calls.
type loan struct {
	inner   contextConn
	ctx     context.Context // of the distributed transaction
	dialect dialect
	refused bool
	watch   driver.Rows // see watchCopy
}

func (l *loan) Commit() error   { return errEnded }
func (l *loan) Rollback() error { return nil }

// admit returns an error if a statement may not begin.
func (l *loan) admit(query string) error {
	if l.dialect.endsTransaction(query) {
		l.refused = true
		return errEnded
	}
	// database/sql checks only the context that the function passes. lib/pq would
	// send a prepared statement anyway, and a short one ends before its
	// cancellation arrives.
	return l.ctx.Err()
}

func (l *loan) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	if err := l.admit(query); err != nil {
		return nil, err
	}
	return l.inner.ExecContext(l.bound(ctx), query, args)
}

func (l *loan) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if err := l.admit(query); err != nil {
		return nil, err
	}
	return boundRows(l.inner.QueryContext(l.bound(ctx), query, args))
}

type contextStmt interface {
	driver.Stmt
	driver.StmtExecContext
	driver.StmtQueryContext
}

// A boundStmt applies [loan.bound] to a prepared statement.
type boundStmt struct {
	contextStmt
	loan *loan
}

func (s boundStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.contextStmt.ExecContext(s.loan.bound(ctx), args)
}

func (s boundStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return boundRows(s.contextStmt.QueryContext(s.loan.bound(ctx), args))
}
