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

// Tokens keeps the highest token of each lock in a table of the database that
// the locks protect. The table must exist:
//
//	CREATE TABLE fencing_tokens (name CHAR(64) PRIMARY KEY, token BIGINT NOT NULL)
//
// It has the SHA-256 of each name, in lower-case hexadecimal. Some databases take
// names for the same that differ only in case, accents or spaces at the end, and
// names of locks may be longer than a key can be.
type Tokens struct {
	// Table is the name of the table, "" for fencing_tokens. It is part of the
	// statements as it is, so it must not come from users.
	Table string
	// Parameter is how the database writes the first parameter of a statement, ""
	// for ?. It is $1 for PostgreSQL and @p1 for SQL Server.
	Parameter string
}

// Do calls f in a transaction, and commits it if f returns nil. If the database
// has seen a higher token for the name, f is not called, and the error is
// lock.ErrOldToken. What f writes is committed together with the token: a newer
// holder's transaction waits for this one, or fails it.
//
// It waits until its ctx ends, or the database ends the older transaction, whose
// process may have paused. So the database needs a limit for transactions in which
// nothing happens: in PostgreSQL idle_in_transaction_session_timeout, in MySQL
// wait_timeout, which is 8 hours if it is not set.
//
// Do is safe at every isolation level. Above READ COMMITTED, the database may
// fail a transaction that overlaps with another one, and Do may be retried. The
// first call for a name adds its row with the token 0, outside of the
// transaction. Rows must not be deleted.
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
		_ = tx.Rollback() // err says more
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
			return fmt.Errorf("%w: %d, but %d has come before", lock.ErrOldToken, token, highest)
		case highest == token && (changed > 0 || seen):
			return nil
		}
	}
	return fmt.Errorf("the token is %d after an UPDATE to %d: check the triggers and permissions of table %s", highest, token, r.table)
}
