package sqltx

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"reflect"
)

// This file makes the end of a distributed transaction's context end the calls
// of its function, also those for which a driver watches no context.

// bound makes a statement end with the distributed transaction at the latest,
// whichever context the function passes.
func (l *loan) bound(ctx context.Context) context.Context {
	switch {
	case ctx.Done() == l.ctx.Done():
		return ctx
	case ctx == context.Background():
		return l.ctx
	}
	ctx, cancel := context.WithCancel(ctx)
	context.AfterFunc(l.ctx, cancel)
	return ctx
}

// watchCopy must precede the preparation of each statement.
//
// lib/pq's COPY takes no context, although it can wait for a lock. But the driver
// watches the context of a query until its rows are closed, and then cancels
// whatever the connection runs. So the loan keeps the rows of an empty query
// open. Unlike pg_cancel_backend, that needs no privilege or free connection.
func (l *loan) watchCopy(query string) error {
	if l.watch != nil || firstWord(query) != "COPY" {
		return nil
	}
	rows, err := l.inner.QueryContext(l.ctx, ";", nil)
	if errors.Is(err, driver.ErrSkip) {
		return nil // it is not lib/pq
	}
	if err != nil {
		return err
	}
	l.watch = rows
	// The connection is free once the rows are read.
	if err := rows.Next(nil); !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

// endWatch must follow the closing of the statements, which completes a COPY.
func (l *loan) endWatch() {
	if l.watch != nil {
		_ = l.watch.Close() // the rows are read, so nothing is left to fail
	}
}

// mysqlRows has the methods of the rows of go-sql-driver/mysql.
type mysqlRows interface {
	driver.RowsNextResultSet
	driver.RowsColumnTypeDatabaseTypeName
	driver.RowsColumnTypeNullable
	driver.RowsColumnTypePrecisionScale
	driver.RowsColumnTypeScanType
}

// boundRows takes the results of a driver's query, and makes the context of that
// query apply to the closing of the rows too.
func boundRows(rows driver.Rows, err error) (driver.Rows, error) {
	r, ok := rows.(mysqlRows)
	if !ok || err != nil || !isOfMySQLDriver(r) {
		return rows, err
	}
	return drainingRows{r}, nil
}

// drainingRows skips the unread rows before it closes. The driver would skip them
// only after it has stopped watching the context, and a later row can wait for a
// lock.
type drainingRows struct{ mysqlRows }

func (r drainingRows) Close() error {
	drainErr := r.drain()
	closeErr := r.mysqlRows.Close()
	// Only the server's errors have a type of the driver. A value that cannot be
	// converted does not matter in a row that nobody reads.
	if isOfMySQLDriver(drainErr) {
		return drainErr
	}
	return closeErr
}

// drain reads until the end or an error.
func (r drainingRows) drain() (err error) {
	for {
		row := make([]driver.Value, len(r.Columns()))
		for err == nil {
			err = r.Next(row)
		}
		if !errors.Is(err, io.EOF) || !r.HasNextResultSet() {
			return err
		}
		err = r.NextResultSet()
		if err != nil {
			return err
		}
	}
}

func isOfMySQLDriver(pointer any) bool {
	t := reflect.TypeOf(pointer)
	return t != nil && t.Kind() == reflect.Pointer && t.Elem().PkgPath() == mysqlDriver
}
