package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"testing"

	"github.com/stretchr/testify/require"
)

// A backend is a driver that responds to each query with its server and process ID.
type backend struct {
	driver.Connector
	driver.Conn
	server string
	pid    int64
}

func (b backend) Connect(context.Context) (driver.Conn, error) { return b, nil }
func (backend) Close() error                                   { return nil }
func (backend) Columns() []string                              { return []string{"server", "pid"} }

func (b backend) QueryContext(context.Context, string, []driver.NamedValue) (driver.Rows, error) {
	return b, nil
}

func (b backend) Next(row []driver.Value) error {
	row[0], row[1] = b.server, b.pid
	return nil
}

func TestOnlyASharedSessionShowsAPooler(t *testing.T) {
	connect := func(b backend) *sql.Conn {
		pool := sql.OpenDB(b)
		t.Cleanup(func() { require.NoError(t, pool.Close()) })
		conn, err := pool.Conn(t.Context())
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, conn.Close()) })
		return conn
	}
	for other, isPooled := range map[backend]bool{
		{server: "a", pid: 7}: true,
		{server: "a", pid: 8}: false,
		{server: "b", pid: 7}: false,
	} {
		d := newTestDatabase(t, down{}, Options{})
		d.dialect = new(postgres)
		d.lookForPooler(t.Context(), connect(backend{server: "a", pid: 7}), connect(other))
		require.Equal(t, isPooled, d.pooled.Load(), "%+v", other)
	}
}
