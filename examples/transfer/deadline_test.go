//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

const (
	copyJournal = "COPY journal (id) FROM STDIN"
	// heldID is a row of the journal that another session has inserted, and not
	// committed. It is above the IDs of other rows.
	heldID = 1_000_000
	// readToHeldRow sends more rows than the server buffers, and then waits.
	readToHeldRow = "SELECT id, REPEAT('x', 1000) FROM accounts WHERE id >= ? ORDER BY id FOR UPDATE"
)

// copyRows sends rows to a COPY of lib/pq, and leaves it open.
func copyRows(tx *sql.Tx, ids ...int) (*sql.Stmt, error) {
	stmt, err := tx.Prepare(copyJournal)
	for _, id := range ids {
		if err == nil {
			_, err = stmt.Exec(id)
		}
	}
	return stmt, err
}

// Each of these functions would run for as long as another session holds its rows.
// None passes a context.
var stuckFunctions = []struct {
	name    string
	drivers string
	run     func(tx *sql.Tx) error
}{
	{"the end of a COPY", "postgres", func(tx *sql.Tx) error {
		stmt, err := copyRows(tx, heldID)
		if err == nil {
			_, err = stmt.Exec()
		}
		return err
	}},
	{"a COPY that is left open", "postgres", func(tx *sql.Tx) error {
		_, err := copyRows(tx, heldID)
		return err
	}},
	{"a COPY that fills the socket", "postgres", func(tx *sql.Tx) error {
		stmt, err := copyRows(tx, heldID)
		for id := heldID + 1; err == nil && id < 4*heldID; id++ {
			_, err = stmt.Exec(id)
		}
		return err
	}},
	{"a loop over a prepared statement", "postgres pgx mysql", func(tx *sql.Tx) error {
		stmt, err := tx.Prepare("SELECT COUNT(*) FROM (SELECT id FROM accounts WHERE id = 199 FOR UPDATE SKIP LOCKED) AS free")
		for free := 0; err == nil && free == 0; {
			time.Sleep(10 * time.Millisecond) // so that the deadline passes between two statements
			err = stmt.QueryRow().Scan(&free)
		}
		return err
	}},
	{"the first of many rows", "postgres pgx mysql", func(tx *sql.Tx) error {
		return tx.QueryRow(strings.Replace(readToHeldRow, "?", "0", 1)).Scan(new(int), new(string))
	}},
	{"rows of a prepared statement that are left open", "mysql", func(tx *sql.Tx) error {
		_, err := tx.Query(readToHeldRow, 0)
		return err
	}},
	{"the first result of a procedure", "mysql", func(tx *sql.Tx) error {
		return tx.QueryRow("CALL report_and_lock()").Scan(new(int))
	}},
}

func TestDeadlineEndsEveryWait(t *testing.T) {
	for _, c := range stuckFunctions {
		for driver := range strings.FieldsSeq(c.drivers) {
			t.Run(c.name+"/"+driver, func(t *testing.T) {
				b := newBank(t)
				name, admin := "b", b.my
				if driver != "mysql" {
					b.sources[0].Driver = driver
					name, admin = "a", b.pg
				}
				b.exec(b.my, "DROP PROCEDURE IF EXISTS report_and_lock",
					"CREATE PROCEDURE report_and_lock() BEGIN SELECT 1; UPDATE accounts SET balance = 0 WHERE id = 199; END")
				b.requireDeadlineEnds(c.run, b.pools(nil), name, admin)
			})
		}
	}
}

// requireDeadlineEnds checks that Run returns, and that its locks are released,
// while the rows that f waits for are still held.
func (b *bank) requireDeadlineEnds(f func(*sql.Tx) error, pools map[string]*sql.DB, name string, admin *sql.DB) {
	m := b.open(b.config(""), pools)
	require.NoError(b, m.Run(b.Context(), func(context.Context, *sqltx.Tx) error { return nil }), "the first call also checks the servers")

	// MariaDB would end a wait by itself after 50 s.
	held, release := context.WithTimeout(b.Context(), 15*time.Second)
	defer release()
	holder, err := admin.BeginTx(held, nil)
	require.NoError(b, err)
	for _, statement := range []string{fmt.Sprintf("INSERT INTO journal VALUES (%d)", heldID), "UPDATE accounts SET balance = 0 WHERE id = 199"} {
		_, err = holder.Exec(statement)
		require.NoError(b, err)
	}

	ctx, cancel := context.WithTimeout(b.Context(), time.Second)
	defer cancel()
	err = m.Run(ctx, func(_ context.Context, tx *sqltx.Tx) error {
		require.NoError(b, book(tx, 1))
		return f(tx.DB[name])
	})
	require.NoError(b, held.Err(), "Run has waited for the holder")
	require.ErrorIs(b, err, coordinator.ErrAborted)
	require.ErrorIs(b, err, context.DeadlineExceeded)
	_, err = admin.ExecContext(held, "UPDATE accounts SET balance = balance WHERE id = 1")
	require.NoError(b, errors.Join(err, holder.Rollback()), "the branch has kept its locks")
	require.Empty(b, b.audit(outcomes{1: false}))
	require.NoError(b, m.Shutdown(b.Context()))
}

// The connection of a COPY outlasts its transaction's context.
func TestCopyInABranch(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, _ := b.names()
		pools := b.pools(nil)
		pools[pg].SetMaxOpenConns(1)
		m := b.open(b.config(""), pools)
		sessions := map[int]bool{}
		for id := range 3 {
			require.NoError(b, m.Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				for _, id := range []int{id, 10 + id} {
					require.NoError(b, copyRow(tx.DB[pg], id, b.sources[0].Driver == "pgx"))
				}
				var session int
				err := tx.DB[pg].QueryRow("SELECT pg_backend_pid()").Scan(&session)
				sessions[session] = true
				return err
			}))
		}
		require.Equal(b, []int{0, 1, 2, 10, 11, 12}, b.ints(b.pg, "SELECT id FROM journal ORDER BY id"))
		require.Len(b, sessions, 1)
	})
}

// With database/sql, pgx can copy only what the server itself reads.
func copyRow(tx *sql.Tx, id int, isPgx bool) error {
	var stmt *sql.Stmt
	var err error
	if isPgx {
		stmt, err = tx.Prepare(fmt.Sprintf("COPY journal FROM PROGRAM 'echo %d'", id))
	} else {
		stmt, err = copyRows(tx, id)
	}
	if err != nil {
		return err
	}
	_, err = stmt.Exec()
	return err
}

// Rows that are closed early still report the server's error, and still ignore
// values that the driver could not convert.
func TestUnreadRowsOfMySQL(t *testing.T) {
	b := newBank(t)
	b.sources[1].DSN += "&parseTime=true&sql_mode=''"
	b.exec(b.my, "SET sql_mode = ''", "DROP TABLE IF EXISTS days", "CREATE TABLE days (id INT PRIMARY KEY, day DATE NOT NULL)",
		"INSERT INTO days VALUES (1, '2020-01-01'), (2, '2020-00-00')")
	require.NoError(t, b.open(b.config(""), b.pools(nil)).Run(t.Context(), func(_ context.Context, tx *sqltx.Tx) error {
		db := tx.DB["b"]
		require.NoError(t, db.QueryRow("SELECT day FROM days ORDER BY id").Scan(new(time.Time)))
		const failsLater = "SELECT (SELECT 1 FROM days WHERE days.id <= accounts.id) FROM accounts WHERE id >= ? ORDER BY id"
		require.ErrorContains(t, db.QueryRow(failsLater, 1).Scan(new(int)), "more than 1 row")

		rows, err := db.Query("SELECT day FROM days")
		require.NoError(t, err)
		types, err := rows.ColumnTypes()
		require.NoError(t, errors.Join(err, rows.Close()))
		require.Equal(t, "DATE", types[0].DatabaseTypeName())
		return book(tx, 1)
	}))
	require.Empty(t, b.audit(outcomes{1: true}))
}
