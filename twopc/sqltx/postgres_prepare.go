package sqltx

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
)

// In a failed transaction or outside of one, PREPARE TRANSACTION prepares
// nothing and succeeds. SAVEPOINT fails in both cases.
const savepoint = "SAVEPOINT tenet; "

// errNeedsTwoSteps means that prepareAtOnce has stopped before the prepare.
var errNeedsTwoSteps = errors.New("the branch cannot be prepared in one request")

func (p *postgres) prepare(ctx context.Context, conn *sql.Conn, x xid, last string) (r receipt, err error) {
	final := "PREPARE TRANSACTION " + p.quote(x)
	if last != "" {
		final = last + "; " + final
	}
	if p.preparesAtOnce() {
		r, err = p.prepareAtOnce(ctx, conn, final)
	} else {
		r, err = p.prepareInTwoSteps(ctx, conn, final)
	}
	if errors.Is(err, errNeedsTwoSteps) {
		// The application will do the same again, and each failure is in the server's log.
		p.batches.Store(false)
		if err := exec(ctx, conn, "ROLLBACK TO tenet"); err != nil {
			return r, err
		}
		r, err = p.prepareInTwoSteps(ctx, conn, final)
	}
	r.origin = r.server
	if err != nil && strings.Contains(err.Error(), "prepared transactions") { // drivers omit the server's hint
		return r, fmt.Errorf("%w: raise max_prepared_transactions, or finish old transactions in pg_prepared_xacts", err)
	}
	if err == nil && r.hasStandbys {
		err = awaitStandbys(ctx, conn)
	}
	return r, err
}

// prepareInTwoSteps reads the receipt, and then executes the final statements,
// which prepare the branch.
func (p *postgres) prepareInTwoSteps(ctx context.Context, conn *sql.Conn, final string) (r receipt, err error) {
	query := "SELECT " + p.numberColumn() + ", " + p.serverColumn() + ", " + p.timelineColumn() + ", " + p.positionColumn() +
		", current_setting('role'), current_setting('synchronous_standby_names')"
	var role, standbys string
	if err := conn.QueryRowContext(ctx, query).Scan(&r.number, &r.server, &r.timeline, &r.position, &role, &standbys); err != nil {
		return r, err
	}
	r.hasRole = role != p.role
	r.hasStandbys = standbys != ""

	statements := savepoint
	if r.hasRole {
		// Only the role that prepares a transaction may finish it, so return to
		// the role of a new session. Deferred triggers run under the current one.
		statements += "SET CONSTRAINTS ALL IMMEDIATE; SET LOCAL role TO " + literal(p.role) + "; "
	}
	return r, exec(ctx, conn, statements+final)
}

// canBatch reports whether the driver returns the rows of several statements in
// one query. pgx does not, but it saves the parsing with its statement cache.
func canBatch(conn *sql.Conn) bool { return structOf(conn, "github.com/lib/pq").IsValid() }

// A pooler does not keep the statement of declareReceipt with its client.
func (p *postgres) preparesAtOnce() bool { return p.batches.Load() && !p.pooled.Load() }

// declareReceipt gives a session the statement that prepareAtOnce executes.
func (p *postgres) declareReceipt(ctx context.Context, conn *sql.Conn) error {
	_, err := p.declared.get(conn, func() (struct{}, error) {
		// These stay the same for the session, so they become constants.
		var server, timeline string
		if err := conn.QueryRowContext(ctx, "SELECT "+p.serverColumn()+", "+p.timelineColumn()).Scan(&server, &timeline); err != nil {
			return struct{}{}, err
		}
		// The division fails if the role has to change before the prepare.
		guard := "1 / (current_setting('role') = " + literal(p.role) + ")::int"
		columns := []string{p.numberColumn(), literal(server), literal(timeline), p.positionColumn(), guard}
		err := exec(ctx, conn, "PREPARE "+p.statement+" AS SELECT "+strings.Join(columns, ", "))
		if sqlState(err) == duplicateStatement {
			return struct{}{}, nil
		}
		return struct{}{}, err
	})
	return err
}

// prepareAtOnce is prepareInTwoSteps in one round trip, for a branch that has
// the role of a new session.
func (p *postgres) prepareAtOnce(ctx context.Context, conn *sql.Conn, final string) (r receipt, err error) {
	rows, err := conn.QueryContext(ctx, savepoint+"EXECUTE "+p.statement+"; "+final+"; SHOW synchronous_standby_names")
	if state := sqlState(err); state == divisionByZero || state == undefinedStatement {
		return r, errNeedsTwoSteps
	}
	if err != nil {
		return r, err
	}
	defer func() { err = cmp.Or(err, rows.Close()) }()
	if err := scanRow(rows, &r.number, &r.server, &r.timeline, &r.position, new(int)); err != nil {
		return r, err
	}
	// The server stops at the first error, so the row of SHOW proves the prepare.
	if rows.Next() || !rows.NextResultSet() {
		return r, cmp.Or(rows.Err(), errors.New("the server has not confirmed the prepare"))
	}
	var standbys string
	err = scanRow(rows, &standbys)
	r.hasStandbys = standbys != ""
	return r, err
}

func scanRow(rows *sql.Rows, columns ...any) error {
	if !rows.Next() {
		return cmp.Or(rows.Err(), sql.ErrNoRows)
	}
	return rows.Scan(columns...)
}
