package sqltx

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"
)

type postgres struct{}

var escaper = strings.NewReplacer(`'`, `''`, `\`, `\\`)

// quote returns a literal, since these statements take no parameters.
func (postgres) quote(x xid) string { return "E'" + escaper.Replace(x.branch) + "'" }

func (postgres) capacity(ctx context.Context, conn *sql.Conn) (int, error) {
	const query = "SELECT current_setting('max_prepared_transactions'), current_setting('max_connections'), pg_is_in_recovery()"
	var prepared, connections int
	var standby bool
	switch err := conn.QueryRowContext(ctx, query).Scan(&prepared, &connections, &standby); {
	case err != nil:
		return 0, err
	case standby: // it may lack a branch, which would be taken for finished
		return 0, fmt.Errorf("%w: the server is a standby: connect to the primary", errUnsuitable)
	case prepared == 0:
		return 0, fmt.Errorf("%w: max_prepared_transactions is 0: run ALTER SYSTEM SET max_prepared_transactions = %d, and restart PostgreSQL",
			errUnsuitable, connections)
	}
	return min(prepared, connections/2), nil
}

func (postgres) begin(ctx context.Context, conn *sql.Conn, branch string) (xid, error) {
	return xid{branch: branch}, exec(ctx, conn, "BEGIN")
}

func (postgres) rollback(ctx context.Context, conn *sql.Conn, _ xid) error {
	return exec(ctx, conn, "ROLLBACK")
}

func (p postgres) prepare(ctx context.Context, conn *sql.Conn, x xid) error {
	// In a failed transaction or outside of one, PREPARE TRANSACTION prepares
	// nothing and succeeds. SAVEPOINT fails in both cases.
	err := exec(ctx, conn, "SAVEPOINT tenet; PREPARE TRANSACTION "+p.quote(x))
	if err != nil && strings.Contains(err.Error(), "prepared transactions") { // drivers omit the server's hint
		return fmt.Errorf("%w: raise max_prepared_transactions, or finish old transactions in pg_prepared_xacts", err)
	}
	return err
}

func (p postgres) finish(ctx context.Context, conn *sql.Conn, x xid, v verb) error {
	return exec(ctx, conn, string(v)+" PREPARED "+p.quote(x))
}

func (postgres) reusable(time.Time) bool { return true }

func (postgres) prepared(ctx context.Context, conn *sql.Conn) (xids []xid, err error) {
	const query = "SELECT gid FROM pg_catalog.pg_prepared_xacts WHERE database = current_database()"
	var x xid
	err = forEachRow(ctx, conn, query, []any{&x.branch}, func() { xids = append(xids, x) })
	return xids, err
}

func (postgres) adopt(context.Context, *sql.Conn, xid) error { return nil }
