package faulttest

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

type sqlState string

func (s sqlState) Error() string    { return string(s) }
func (s sqlState) SQLState() string { return string(s) }

// scripted is a database that returns given errors. The tests against PostgreSQL
// are in examples/faults.
type scripted struct {
	driver.Conn
	driver.Connector
	begin, exec, commit error
}

func (s scripted) Connect(context.Context) (driver.Conn, error) { return s, nil }
func (s scripted) Begin() (driver.Tx, error)                    { return s, s.begin }
func (s scripted) Commit() error                                { return s.commit }
func (s scripted) Rollback() error                              { return nil }
func (s scripted) Close() error                                 { return nil }
func (s scripted) ExecContext(context.Context, string, []driver.NamedValue) (driver.Result, error) {
	return driver.RowsAffected(1), s.exec
}

func TestSQLOutcomes(t *testing.T) {
	for db, want := range map[scripted]bool{
		{begin: io.EOF}:                    true,
		{exec: io.EOF}:                     true,
		{commit: sqlState("40001")}:        true,
		{commit: sqlState("40P01")}:        true,
		{commit: sqlState("40003")}:        false,
		{commit: sqlState("57P01")}:        false,
		{commit: driver.ErrBadConn}:        false,
		{commit: context.DeadlineExceeded}: false,
	} {
		c := &SQLClient{db: sql.OpenDB(db)}
		err := c.Write(t.Context(), 0, 1)
		require.Error(t, err)
		require.Equal(t, want, errors.Is(err, ErrNotApplied), "%v", err)
		require.NoError(t, c.Close())
	}
}
