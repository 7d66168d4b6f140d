package sqltx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"testing"
	"testing/synctest"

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

// flawless is PostgreSQL without risks.
type flawless struct{ *postgres }

func (flawless) inspect(context.Context, *sql.Conn) (server, error) { return server{}, nil }

func TestLendWithAndWithoutTheDriverField(t *testing.T) {
	for _, hasField := range []bool{true, false} {
		r := &recorder{}
		pool := sql.OpenDB(r)
		t.Cleanup(func() { require.NoError(t, pool.Close()) })
		d := newDatabase(pool)
		d.dialect = flawless{}
		if !hasField {
			d.findDriver = func(*sql.Conn) *driver.Conn { return nil }
		}
		ofThePool, err := pool.Prepare("OF THE POOL")
		require.NoError(t, err)
		conn, err := pool.Conn(t.Context())
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, conn.Close()) })

		var kept *sql.Tx
		var ofThePoolErr error
		require.NoError(t, d.lend(t.Context(), &branch{conn: conn}, func(tx *sql.Tx) error {
			kept = tx
			_, ofThePoolErr = tx.Stmt(ofThePool).Exec()
			_, err := tx.Exec("INSERT")
			return err
		}))
		require.ErrorIs(t, kept.Commit(), sql.ErrTxDone)
		require.ErrorIs(t, d.lend(t.Context(), &branch{conn: conn}, func(tx *sql.Tx) error {
			_, _ = tx.Exec("COMMIT")
			return nil
		}), errEnded)
		require.NoError(t, exec(t.Context(), conn, "ROLLBACK"), "the loan has ended")
		_, err = d.inspect(t.Context(), conn)
		require.NoError(t, err)

		if hasField {
			require.NoError(t, ofThePoolErr)
			require.Equal(t, []string{"OF THE POOL", "INSERT", "ROLLBACK"}, r.executed)
			require.Empty(t, d.knownRisks())
			continue
		}
		require.Error(t, ofThePoolErr)
		require.Equal(t, []string{"INSERT", "ROLLBACK"}, r.executed)
		require.Regexp(t, "statements of the pool fail", d.knownRisks())
	}
}

// The pool has prepared the statement on the connection before either branch.
func TestStatementOfThePoolFollowsEachLoan(t *testing.T) {
	for _, isOwn := range []bool{true, false} {
		r := &recorder{}
		var pool *sql.DB
		if isOwn {
			pool = OpenDB(r, Options{})
		} else {
			pool = sql.OpenDB(r)
		}
		t.Cleanup(func() { require.NoError(t, pool.Close()) })
		d := newDatabase(pool)
		d.dialect = flawless{}
		if isOwn {
			d.findDriver = nil // it must not be called
		}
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
}

func TestOpenDBChecksStatementsOfThePool(t *testing.T) {
	r := &recorder{}
	pool := OpenDB(r, Options{})
	t.Cleanup(func() { require.NoError(t, pool.Close()) })
	d := newDatabase(pool)
	d.dialect = flawless{}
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

func TestRecoveryGetsAConnectionOfAFullPool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := sql.OpenDB(&recorder{})
		pool.SetMaxOpenConns(1)
		busy, err := pool.Conn(t.Context())
		require.NoError(t, err)
		conn, err := newDatabase(pool).takeForRecovery(t.Context())
		require.NoError(t, err)
		require.Equal(t, 1, pool.Stats().MaxOpenConnections)
		require.NoError(t, busy.Close())
		require.Equal(t, 1, pool.Stats().OpenConnections, "the pool is within its limit again")
		require.NoError(t, errors.Join(conn.Close(), pool.Close()))
	})
}
