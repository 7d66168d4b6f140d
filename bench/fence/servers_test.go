//go:build linux

package fence

import (
	"database/sql/driver"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/lib/pq"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
)

// server is a running database server.
type server struct {
	driver.Connector
	// parameter is Tokens.Parameter, and isolate begins the statement that sets
	// the isolation level of a connection.
	parameter, isolate string
}

func postgres(t *testing.T) server {
	t.Helper()
	s, err := sqlserver.Postgres("postgres", "fsync=off")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	c, err := pq.NewConnector(s.DSN)
	require.NoError(t, err)
	return server{c, "$1", "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL "}
}

func mariaDB(t *testing.T) server {
	t.Helper()
	s, err := sqlserver.MariaDB("mysql", "innodb-flush-log-at-trx-commit=0")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	c, err := mysql.MySQLDriver{}.OpenConnector(s.DSN)
	require.NoError(t, err)
	return server{c, "?", "SET SESSION TRANSACTION ISOLATION LEVEL "}
}
