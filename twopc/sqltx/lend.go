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
	tx, undo, err := d.startLoan(b.conn, l)
	if err != nil {
		undo()
		return err
	}
	defer func() {
		endedByF := tx.Rollback() != nil
		undo()
		l.endWatch()
		if (endedByF || l.refused) && result == nil {
			result = errEnded
		}
		if !l.undid {
			b.counted = l.counted
		}
	}()
	return f(tx)
}

// startLoan returns a Tx whose calls go to a loan, and a function that undoes
// that after the Tx has ended or has failed to begin.
func (d *database) startLoan(conn *sql.Conn, l *loan) (tx *sql.Tx, undo func(), err error) {
	var own *lendable
	err = conn.Raw(func(raw any) error {
		switch c := raw.(type) {
		case *lendable:
			own = c
			l.inner = c.statements
		case contextConn:
			l.inner = c
		default:
			return errNoContexts(raw)
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, func() {}, err
	case own != nil:
		return own.lend(conn, l)
	}
	return interpose(conn, d.findDriver(conn), l)
}

// counted is what the row counts of a branch's statements show. It spares most
// branches a query for their changes.
type counted uint8

const (
	countedNothing counted = iota
	// countedMatches means that rows were updated. Depending on the connection,
	// the count includes the rows that have kept their values.
	countedMatches
	countedChanges
)

// countOf returns what a statement shows by a positive count of rows. That of
// SELECT INTO or CALL shows nothing, and REPLACE also counts a row that it has
// left as it was.
func countOf(query string) counted {
	switch firstWord(query) {
	case "DELETE":
		return countedChanges
	case "UPDATE":
		return countedMatches
	case "INSERT":
		if strings.Contains(strings.ToUpper(query), "DUPLICATE") {
			return countedMatches
		}
		return countedChanges
	}
	return countedNothing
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

// A loan is the connector, the connection and the transaction behind a lent Tx.
// database/sql serializes its calls.
type loan struct {
	inner   contextConn
	ctx     context.Context // of the distributed transaction
	dialect dialect
	refused bool
	// ended means that the function has returned. A statement of the pool that
	// was prepared through the loan stays in use.
	ended   bool
	counted counted
	// undid means that a statement may have rolled back to a savepoint.
	undid bool
	watch driver.Rows // see watchCopy
}

func (l *loan) Connect(context.Context) (driver.Conn, error) { return l, nil }
func (l *loan) Driver() driver.Driver                        { return nil }
func (l *loan) Begin() (driver.Tx, error)                    { return l, nil }
func (l *loan) Commit() error                                { return errEnded }
func (l *loan) Rollback() error                              { return nil }
func (l *loan) Close() error                                 { return nil }

func (l *loan) admit(query string) error {
	if l.dialect.endsTransaction(query) {
		l.refused = true
		return errEnded
	}
	if strings.Contains(strings.ToLower(query), "rollback") {
		l.undid = true
	}
	return l.expired()
}

// observe notes the count of rows of a statement that has succeeded.
func (l *loan) observe(query string, result driver.Result) {
	if l.counted == countedChanges || l.ended {
		return
	}
	if n, err := result.RowsAffected(); err == nil && n > 0 {
		l.counted = max(l.counted, countOf(query))
	}
}

func (l *loan) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	if err := l.admit(query); err != nil {
		return nil, err
	}
	result, err := l.inner.ExecContext(l.bound(ctx), query, args)
	if err == nil {
		l.observe(query, result)
	}
	return result, err
}

func (l *loan) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if err := l.admit(query); err != nil {
		return nil, err
	}
	return boundRows(l.inner.QueryContext(l.bound(ctx), query, args))
}

func (l *loan) Prepare(query string) (driver.Stmt, error) { return l.PrepareContext(l.ctx, query) }

func (l *loan) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	if err := l.admit(query); err != nil {
		return nil, err
	}
	if err := l.watchCopy(query); err != nil {
		return nil, err
	}
	stmt, err := l.inner.PrepareContext(l.bound(ctx), query)
	if s, ok := stmt.(contextStmt); ok && err == nil {
		return boundStmt{s, l, query}, nil
	}
	return stmt, err
}

func (l *loan) CheckNamedValue(v *driver.NamedValue) error {
	if checker, ok := l.inner.(driver.NamedValueChecker); ok {
		return checker.CheckNamedValue(v)
	}
	return driver.ErrSkip
}

type contextStmt interface {
	driver.Stmt
	driver.StmtExecContext
	driver.StmtQueryContext
}

// A boundStmt applies [loan.bound] to a prepared statement.
type boundStmt struct {
	contextStmt
	loan  *loan
	query string
}

func (s boundStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	if err := s.loan.expired(); err != nil {
		return nil, err
	}
	result, err := s.contextStmt.ExecContext(s.loan.bound(ctx), args)
	if err == nil {
		s.loan.observe(s.query, result)
	}
	return result, err
}

func (s boundStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	if err := s.loan.expired(); err != nil {
		return nil, err
	}
	return boundRows(s.contextStmt.QueryContext(s.loan.bound(ctx), args))
}
