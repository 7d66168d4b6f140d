package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"reflect"
)

// interpose returns a Tx whose calls go to a loan, and a function that undoes
// that after the Tx has ended. It is for a pool that is not from OpenDB.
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
		// Tx.Stmt reuses what the pool has prepared on this connection.
		for _, stmt := range statementFields(conn) {
			if s, ok := (*stmt).(contextStmt); ok {
				*stmt = boundStmt{contextStmt: s, loan: l}
			}
		}
		return nil
	})
	undo = func() {
		_ = conn.Raw(func(any) error {
			*field = original
			l.ended = true
			for _, stmt := range statementFields(conn) {
				if s, ok := (*stmt).(boundStmt); ok {
					*stmt = s.contextStmt
				}
			}
			return nil
		})
	}
	// With a context that can end, database/sql would close conn while it is lent.
	tx, err = conn.BeginTx(context.Background(), nil)
	return tx, undo, err
}

// driverField returns the address of the driver's connection in conn, or nil.
func driverField(conn *sql.Conn) *driver.Conn {
	return addressOf[driver.Conn](fieldOf(fieldOf(reflect.ValueOf(conn), "dc"), "ci"))
}

// statementFields returns the addresses of the driver's statements that belong to
// statements of the pool. The caller is inside conn.Raw.
func statementFields(conn *sql.Conn) (fields []*driver.Stmt) {
	open := fieldOf(fieldOf(reflect.ValueOf(conn), "dc"), "openStmt")
	if open.Kind() != reflect.Map {
		return nil
	}
	for stmt := range open.Seq() {
		if field := addressOf[driver.Stmt](fieldOf(stmt, "si")); field != nil {
			fields = append(fields, field)
		}
	}
	return fields
}

// fieldOf returns a field of the struct behind a pointer, or the zero Value.
func fieldOf(pointer reflect.Value, name string) reflect.Value {
	if pointer.Kind() != reflect.Pointer || pointer.Elem().Kind() != reflect.Struct {
		return reflect.Value{}
	}
	return pointer.Elem().FieldByName(name)
}

// addressOf returns nil unless the field has type T.
func addressOf[T any](field reflect.Value) *T {
	if !field.IsValid() || field.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(field.Addr().UnsafePointer())
}
