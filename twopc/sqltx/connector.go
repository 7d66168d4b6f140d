package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
)

// Options configures a database. The zero value is valid.
type Options struct {
	// MarkerTable names a table as "table" or "schema.table". Each branch inserts
	// a row there, which shows whether it has committed, whatever happens to its
	// server. The row is deleted a few seconds later. Use the same name on all
	// nodes. Open creates the table if it is missing:
	//
	//	CREATE TABLE tenet_markers (branch VARCHAR(64) PRIMARY KEY)
	//
	// The default is tenet_markers. PostgreSQL keeps outcomes itself, so by default
	// it gets no table, unless it denies the functions that read them.
	MarkerTable string
	// NoFailover states that no replica of the database is ever promoted. Without
	// it, Open refuses the settings under which a failover can lose a branch.
	NoFailover bool
	// AllowUnsynced accepts a server that does not sync its commits, as with
	// fsync = off. A crash of that server can break atomicity without a report.
	AllowUnsynced bool
}

// OpenDB is [sql.OpenDB] for a database of [Open]. The pool also serves the
// application's other queries, and the application closes it. Recovery has one
// more connection, outside of the pool.
//
// The value that [sql.Conn.Raw] passes has a method Unwrap() driver.Conn, which
// returns the driver's connection.
func OpenDB(c driver.Connector, options Options) *sql.DB {
	return sql.OpenDB(&connector{inner: c, options: options})
}

// A connector makes lendable connections. It is also its own driver, by which
// Open recognizes its pool.
type connector struct {
	inner   driver.Connector
	options Options
}

func (c *connector) Driver() driver.Driver { return c }

func (c *connector) Open(name string) (driver.Conn, error) { return c.inner.Driver().Open(name) }

func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.inner.Connect(ctx)
	if err != nil {
		return nil, err
	}
	statements, ok := conn.(contextConn)
	if !ok {
		return nil, errors.Join(errNoContexts(conn), conn.Close())
	}
	return &lendable{Conn: conn, statements: statements}, nil
}

// Close is called by the pool's Close.
func (c *connector) Close() error {
	if closer, ok := c.inner.(io.Closer); ok {
		return closer.Close()
	}
	return nil
}

// recoveryPool returns a pool without a limit, whose connections are always new.
func (c *connector) recoveryPool() *sql.DB {
	// The struct hides Close, since the connector belongs to the application's pool.
	pool := sql.OpenDB(struct{ driver.Connector }{c})
	pool.SetMaxIdleConns(0)
	return pool
}

func errNoContexts(conn any) error {
	return fmt.Errorf("sqltx: %T does not support contexts: use a current driver", conn)
}

// A lendable is a driver's connection, whose calls go through a loan while it
// has one. database/sql serializes all access.
type lendable struct {
	driver.Conn
	statements contextConn // the same connection
	loan       *loan
}

// Unwrap returns the driver's connection.
func (c *lendable) Unwrap() driver.Conn { return c.Conn }

func (c *lendable) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	if c.loan != nil {
		return c.loan, nil
	}
	if beginner, ok := c.Conn.(driver.ConnBeginTx); ok {
		return beginner.BeginTx(ctx, options)
	}
	return nil, errNoContexts(c.Conn)
}

func (c *lendable) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	if c.loan != nil {
		return c.loan.ExecContext(ctx, query, args)
	}
	return c.statements.ExecContext(ctx, query, args)
}

func (c *lendable) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if c.loan != nil {
		return c.loan.QueryContext(ctx, query, args)
	}
	return c.statements.QueryContext(ctx, query, args)
}

func (c *lendable) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	if c.loan != nil {
		if err := c.loan.admit(query); err != nil {
			return nil, err
		}
		if err := c.loan.watchCopy(query); err != nil {
			return nil, err
		}
		ctx = c.loan.bound(ctx)
	}
	stmt, err := c.statements.PrepareContext(ctx, query)
	if s, ok := stmt.(contextStmt); ok && err == nil {
		return lendableStmt{s, c, query}, nil
	}
	return stmt, err
}

// The following methods do what database/sql does for a driver that lacks them.

func (c *lendable) CheckNamedValue(v *driver.NamedValue) error {
	if checker, ok := c.Conn.(driver.NamedValueChecker); ok {
		return checker.CheckNamedValue(v)
	}
	return driver.ErrSkip
}

func (c *lendable) Ping(ctx context.Context) error {
	if pinger, ok := c.Conn.(driver.Pinger); ok {
		return pinger.Ping(ctx)
	}
	return nil
}

func (c *lendable) ResetSession(ctx context.Context) error {
	if resetter, ok := c.Conn.(driver.SessionResetter); ok {
		return resetter.ResetSession(ctx)
	}
	return nil
}

func (c *lendable) IsValid() bool {
	validator, ok := c.Conn.(driver.Validator)
	return !ok || validator.IsValid()
}

// A lendableStmt follows the loan that its connection has when it is executed. A
// statement of the pool outlasts many loans.
type lendableStmt struct {
	contextStmt
	conn  *lendable
	query string
}

func (s lendableStmt) current() (contextStmt, error) {
	l := s.conn.loan
	if l == nil {
		return s.contextStmt, nil
	}
	return boundStmt{s.contextStmt, l}, l.admit(s.query)
}

func (s lendableStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	stmt, err := s.current()
	if err != nil {
		return nil, err
	}
	return stmt.ExecContext(ctx, args)
}

func (s lendableStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	stmt, err := s.current()
	if err != nil {
		return nil, err
	}
	return stmt.QueryContext(ctx, args)
}

func (s lendableStmt) CheckNamedValue(v *driver.NamedValue) error {
	if checker, ok := s.contextStmt.(driver.NamedValueChecker); ok {
		return checker.CheckNamedValue(v)
	}
	return s.conn.CheckNamedValue(v)
}
