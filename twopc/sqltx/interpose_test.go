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
}

func (r *recorder) Connect(context.Context) (driver.Conn, error) { return r, nil }
func (r *recorder) Close() error                                 { return nil }

func (r *recorder) ExecContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Result, error) {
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
