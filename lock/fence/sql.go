package fence

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/lock"
)

// Tokens stores the highest token of each lock in a table of the protected
// database. Create the table first:
//
//	CREATE TABLE fencing_tokens (name CHAR(64) PRIMARY KEY, token BIGINT NOT NULL)
//
// The name column holds the SHA-256 of the lock name in lowercase hexadecimal.
// Names are hashed because some databases ignore case, accents or trailing
// spaces, and a lock name may exceed the maximum key length.
type Tokens struct {
	// Table is the table name; "" means fencing_tokens. It is inserted into
	// statements without quoting, so it must not come from untrusted input.
	Table string
	// Parameter is the placeholder for a statement's first parameter; "" means
	// "?". Use $1 for PostgreSQL and @p1 for SQL Server.
	Parameter string
}

// Do calls f in a transaction and commits if f returns nil. If the database has
// seen a higher token for name, Do returns lock.ErrOldToken without calling f.
// The token is committed atomically with the writes of f, so a newer holder's
// transaction either waits for this one or makes it fail.
//
// The newer holder waits until its ctx is done or the older transaction ends.
// The older holder may have paused, so configure the database to abort idle
// transactions: idle_in_transaction_session_timeout in PostgreSQL, or
// wait_timeout (8 hours by default) in MySQL.
//
// Do is safe at every isolation level. Above READ COMMITTED, the database may
// abort overlapping transactions; retry Do in that case. The first call for a
// name inserts its row with token 0, outside the transaction. Never delete
// rows.
//
// If f panics, the transaction rolls back, and the panic continues in the
// caller.
func (t Tokens) Do(ctx context.Context, db *sql.DB, name string, token lock.Token, f func(*sql.Tx) error) error {
	if token == 0 {
		return fmt.Errorf("fence: %q: %w", name, lock.ErrNoToken)
	}
	r := row{cmp.Or(t.Table, "fencing_tokens"), cmp.Or(t.Parameter, "?"), fmt.Sprintf("%x", sha256.Sum256([]byte(name)))}
	tx, err := r.begin(ctx, db, token)
	if errors.Is(err, errNoRow) {
		// The insert fails if another caller was faster, which serves as well.
		_, inserting := db.ExecContext(ctx, fmt.Sprintf("INSERT INTO %s (name, token) VALUES (%s, 0)", r.table, r.parameter), r.key)
		if tx, err = r.begin(ctx, db, token); errors.Is(err, errNoRow) {
			err = cmp.Or(inserting, err)
		}
	}
	if err != nil {
		return fmt.Errorf("fence: %q: %w", name, err)
	}
	defer func() { _ = tx.Rollback() }() // which does nothing after a commit
	if err := f(tx); err != nil {
		return err
	}
	return tx.Commit()
}

var errNoRow = errors.New("the table has no row for the name")

// row is the row of one name.
type row struct{ table, parameter, key string }

// begin returns a transaction that has written the token, and so holds the lock
// on its row.
func (r row) begin(ctx context.Context, db *sql.DB, token lock.Token) (*sql.Tx, error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return nil, err
	}
	if err := r.raise(ctx, tx, token); err != nil {
		_ = tx.Rollback() // err is the more useful error
		return nil, err
	}
	return tx, nil
}

// raise writes the token. An UPDATE that reports no rows proves nothing: MySQL
// does not count a row whose value stays the same, and PostgreSQL misses one that
// is inserted concurrently. But an UPDATE cannot miss a row that a SELECT has
// seen before it, so a second round decides.
func (r row) raise(ctx context.Context, tx *sql.Tx, token lock.Token) error {
	update := fmt.Sprintf("UPDATE %s SET token = %d WHERE name = %s AND token <= %[2]d", r.table, token, r.parameter)
	query := fmt.Sprintf("SELECT token FROM %s WHERE name = %s", r.table, r.parameter)
	var highest lock.Token
	for _, seen := range [...]bool{false, true} {
		result, err := tx.ExecContext(ctx, update, r.key)
		if err != nil {
			return err
		}
		changed, _ := result.RowsAffected() // 0 if the driver does not know
		switch err := tx.QueryRowContext(ctx, query, r.key).Scan(&highest); {
		case errors.Is(err, sql.ErrNoRows):
			return errNoRow
		case err != nil:
			return err
		case highest > token:
			return fmt.Errorf("%w: got %d, but the highest seen is %d", lock.ErrOldToken, token, highest)
		case highest == token && (changed > 0 || seen):
			return nil
		}
	}
	return fmt.Errorf("the token is %d after an UPDATE to %d: check the triggers and permissions of table %s", highest, token, r.table)
}
