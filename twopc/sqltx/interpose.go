package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"reflect"
)

// interpose returns a Tx whose calls go to a loan, and a function that undoes
// that after the Tx has ended.
//
// Tx.Stmt accepts only statements of the Tx's own pool, and database/sql has no
// way to wrap one connection of a pool. So the loan takes the place of the
// driver's connection inside conn, which is an unexported field. If a version
// of Go lacks that field, field is nil, and the Tx belongs to a temporary pool.
// Then only statements of the application's pool fail, and Health reports that.
//
// A Tx that the driver itself begins is no alternative: its Commit would commit
// the branch alone.
func interpose(conn *sql.Conn, field *driver.Conn, l *loan) (tx *sql.Tx, undo func(), err error) {
	if field == nil {
		pool := sql.OpenDB(l)
		tx, err = pool.Begin()
		return tx, func() { _ = pool.Close() }, err // closing a loan never fails
	}
	// Raw holds the lock that guards the field. It fails only if conn is closed.
	var original driver.Conn
	_ = conn.Raw(func(any) error {
		original = *field
		*field = l
		return nil
	})
	undo = func() {
		_ = conn.Raw(func(any) error {
			*field = original
			l.ended = true
			return nil
		})
	}
	// With a context that can end, database/sql would close conn while it is lent.
	tx, err = conn.BeginTx(context.Background(), nil)
	return tx, undo, err
}

// driverField returns the address of the driver's connection in conn, or nil.
func driverField(conn *sql.Conn) *driver.Conn {
	pooled := reflect.ValueOf(conn).Elem().FieldByName("dc")
	if pooled.Kind() != reflect.Pointer || pooled.Elem().Kind() != reflect.Struct {
		return nil
	}
	field := pooled.Elem().FieldByName("ci")
	if !field.IsValid() || field.Type() != reflect.TypeFor[driver.Conn]() {
		return nil
	}
	return (*driver.Conn)(field.Addr().UnsafePointer())
}
