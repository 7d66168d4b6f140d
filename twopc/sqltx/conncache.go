package sqltx

import (
	"database/sql"
	"reflect"
	"sync"
)

const maxCachedConns = 512

// A connCache has a value for each of the driver's connections.
type connCache[T any] struct {
	mu     sync.Mutex
	values map[any]T
}

// get returns the value for conn, and calls create if it has none. create can
// be called again for the same connection.
func (c *connCache[T]) get(conn *sql.Conn, create func() (T, error)) (value T, err error) {
	key, err := driverConn(conn)
	if err != nil {
		return value, err
	}
	if !reflect.ValueOf(key).Comparable() {
		return create()
	}
	c.mu.Lock()
	value, cached := c.values[key]
	c.mu.Unlock()
	if cached {
		return value, nil
	}
	if value, err = create(); err != nil {
		return value, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	// A pool does not report which connections it closes.
	if c.values == nil || len(c.values) == maxCachedConns {
		c.values = map[any]T{}
	}
	c.values[key] = value
	return value, nil
}

// driverConn returns the driver's connection, to be identified but not used.
func driverConn(conn *sql.Conn) (raw any, err error) {
	err = conn.Raw(func(c any) error {
		raw = c.(*lendable).Conn
		return nil
	})
	return raw, err
}

// structOf returns the struct behind the driver's connection if its type is of
// the package with this path, and otherwise the zero Value.
func structOf(conn *sql.Conn, path string) reflect.Value {
	raw, _ := driverConn(conn) // nil has no package
	v := reflect.Indirect(reflect.ValueOf(raw))
	if v.Kind() != reflect.Struct || v.Type().PkgPath() != path {
		return reflect.Value{}
	}
	return v
}
