package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"testing"

	"github.com/stretchr/testify/require"
)

// A recorder is a driver that keeps the statements that it executes.
type recorder struct {
	driver.Connector
	driver.Conn
	contextConn
	executed []string
	last     context.Context // of the last statement
}

func (r *recorder) Connect(context.Context) (driver.Conn, error) { return r, nil }
func (r *recorder) Close() error                                 { return nil }

func (r *recorder) ExecContext(ctx context.Context, query string, _ []driver.NamedValue) (driver.Result, error) {
	r.last = ctx
	r.executed = append(r.executed, query)
	return driver.ResultNoRows, nil
}

func (r *recorder) PrepareContext(_ context.Context, query string) (driver.Stmt, error) {
	return recordedStmt{r: r, query: query}, nil
}

type recordedStmt struct {
	contextStmt
	r     *recorder
	query string
}

func (recordedStmt) Close() error  { return nil }
func (recordedStmt) NumInput() int { return 0 }

func (s recordedStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.r.ExecContext(ctx, s.query, args)
}

// newRecorded returns a database of PostgreSQL on a recorder.
func newRecorded(t *testing.T) (*recorder, *database) {
	r := &recorder{}
	d := newTestDatabase(t, r, Options{})
	d.dialect = &postgres{}
	return r, d
}

func TestALoanCannotCommit(t *testing.T) {
	r, d := newRecorded(t)
	ofThePool, err := d.pool.Prepare("OF THE POOL")
	require.NoError(t, err)
	conn, err := d.pool.Conn(t.Context())
	require.NoError(t, err)

	var kept *sql.Tx
	require.NoError(t, d.lend(t.Context(), &branch{conn: conn}, func(tx *sql.Tx) error {
		kept = tx
		_, err := tx.Stmt(ofThePool).Exec()
		return err
	}))
	require.ErrorIs(t, kept.Commit(), sql.ErrTxDone)
	require.ErrorIs(t, d.lend(t.Context(), &branch{conn: conn}, func(tx *sql.Tx) error {
		_, _ = tx.Exec("COMMIT")
		return nil
	}), errEnded)
	require.NoError(t, exec(t.Context(), conn, "ROLLBACK"), "the loan has ended")
	require.Equal(t, []string{"OF THE POOL", "ROLLBACK"}, r.executed)
	require.NoError(t, conn.Close())
}

// The pool has prepared the statement on the connection before either branch.
func TestStatementOfThePoolFollowsEachLoan(t *testing.T) {
	r, d := newRecorded(t)
	pool := d.pool
	stmt, err := pool.Prepare("UPDATE")
	require.NoError(t, err)
	for range 2 {
		ctx, cancel := context.WithCancel(t.Context())
		conn, err := pool.Conn(ctx)
		require.NoError(t, err)
		require.NoError(t, d.lend(ctx, &branch{conn: conn}, func(tx *sql.Tx) error {
			_, err := tx.Stmt(stmt).Exec()
			return err
		}))
		require.NoError(t, conn.Close())
		cancel()
		require.Error(t, r.last.Err(), "it ends with the transaction")

		_, err = stmt.Exec()
		require.NoError(t, err)
		require.NoError(t, r.last.Err(), "it is the pool's again")
	}
}

func TestOpenDBChecksStatementsOfThePool(t *testing.T) {
	r, d := newRecorded(t)
	pool := d.pool
	stmt, err := pool.Prepare("COMMIT")
	require.NoError(t, err)
	conn, err := pool.Conn(t.Context())
	require.NoError(t, err)
	require.ErrorIs(t, d.lend(t.Context(), &branch{conn: conn}, func(tx *sql.Tx) error {
		_, _ = tx.Stmt(stmt).Exec()
		return nil
	}), errEnded)
	require.Empty(t, r.executed)
	require.NoError(t, conn.Close())
}
