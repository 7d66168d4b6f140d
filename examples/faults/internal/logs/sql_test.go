package logs_test

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	_ "github.com/jackc/pgx/v5/stdlib" // for package sqlserver
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
)

// schema lacks the type of a column that numbers the rows.
const schema = `CREATE TABLE kv (k text PRIMARY KEY, v text);
CREATE TABLE jobs (id %s PRIMARY KEY, k text, v text);
CREATE TABLE members (k text, v text, PRIMARY KEY (k, v))`

func startPostgres(t *testing.T) server {
	primary, err := sqlserver.Postgres("pgx", "fsync=off", "deadlock_timeout=20ms")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, primary.Close()) })
	require.NoError(t, dialPostgres(t, primary).do(schema, "serial"))
	standby, err := primary.Standby()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, standby.Close()) })

	freeze := func(t *testing.T) store {
		s := dialPostgres(t, standby)
		require.NoError(t, s.do("SELECT pg_wal_replay_resume()"))
		catchUp(t, dialPostgres(t, primary), s)
		require.NoError(t, s.do("SELECT pg_wal_replay_pause()"))
		await(t, "the standby to pause", func() bool {
			state, err := s.first("SELECT pg_get_wal_replay_pause_state()")
			require.NoError(t, err)
			return state == "paused"
		})
		return s
	}
	return server{connect: func(t *testing.T) store { return dialPostgres(t, primary) }, freeze: freeze, readOnlyReplica: true}
}

func dialPostgres(t *testing.T, s *sqlserver.Server) *sqlStore {
	conn, err := pgconn.Connect(t.Context(), s.DSN)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, conn.Close(context.Background())) })
	query := func(statements string) (rows []string, err error) {
		results, err := conn.Exec(t.Context(), statements).ReadAll()
		// Class 40 has serialization failures and deadlocks.
		if failure, ok := errors.AsType[*pgconn.PgError](err); ok && strings.HasPrefix(failure.Code, "40") {
			return nil, errConflict
		}
		for _, result := range results {
			for _, row := range result.Rows {
				rows = append(rows, string(row[0]))
			}
		}
		return rows, err
	}
	return &sqlStore{query: query, lockJobs: "LOCK TABLE jobs;", begins: map[isolation]string{
		serializable:  "BEGIN ISOLATION LEVEL SERIALIZABLE",
		readCommitted: "BEGIN ISOLATION LEVEL READ COMMITTED",
	}}
}

func startSQLite(t *testing.T) server {
	file := filepath.Join(t.TempDir(), "primary.db")
	require.NoError(t, openSQLite(t, file).do("PRAGMA journal_mode = WAL;"+schema, "integer"))

	// The replica is a copy of the file.
	freeze := func(t *testing.T) store {
		replica := filepath.Join(t.TempDir(), "replica.db")
		require.NoError(t, openSQLite(t, file).do("VACUUM INTO '%s'", replica))
		return openSQLite(t, replica)
	}
	return server{connect: func(t *testing.T) store { return openSQLite(t, file) }, freeze: freeze}
}

// openSQLite talks to SQLite's shell, which saves a driver. SQLite has no level
// below serializable, so at readCommitted each statement commits by itself.
func openSQLite(t *testing.T, file string) *sqlStore {
	shell := exec.Command("sqlite3", "-batch", "-bail", "-init", "/dev/null", "-cmd", ".timeout 120000", file)
	stdin, err := shell.StdinPipe()
	require.NoError(t, err)
	stdout, err := shell.StdoutPipe()
	require.NoError(t, err)
	shell.Stderr = shell.Stdout
	require.NoError(t, shell.Start(), "the check servers/logs installs the servers")
	t.Cleanup(func() { require.NoError(t, errors.Join(stdin.Close(), shell.Wait())) })

	const end = "end of rows"
	lines := bufio.NewScanner(stdout)
	query := func(statements string) (rows []string, err error) {
		if _, err := io.WriteString(stdin, statements+";\n.print "+end+"\n"); err != nil {
			return nil, err
		}
		for lines.Scan() {
			if lines.Text() == end {
				return rows, nil
			}
			rows = append(rows, lines.Text())
		}
		// Because of -bail, the shell exits at the first error.
		return nil, fmt.Errorf("%s: %s", statements, rows)
	}
	s := &sqlStore{query: query, begins: map[isolation]string{serializable: "BEGIN IMMEDIATE"}}
	require.NoError(t, s.do("PRAGMA synchronous = OFF"))
	return s
}

// sqlStore is a store in PostgreSQL or SQLite. No key or value of the test has a
// quote.
type sqlStore struct {
	// query returns the first column of the rows.
	query func(statements string) ([]string, error)
	// begins has the statement that starts a transaction, if the level has one.
	begins map[isolation]string
	// lockJobs serializes the changes of the queues. Without it, two pops could choose
	// the same row, and one would find nothing.
	lockJobs string
	level    isolation
}

func (s *sqlStore) first(format string, args ...any) (any, error) {
	rows, err := s.query(fmt.Sprintf(format, args...))
	if len(rows) == 0 {
		return nil, err
	}
	return rows[0], err
}

func (s *sqlStore) do(format string, args ...any) error {
	_, err := s.first(format, args...)
	return err
}

func (s *sqlStore) hasRow(format string, args ...any) (bool, error) {
	row, err := s.first(format, args...)
	return row != nil, err
}

func (s *sqlStore) put(key, value string) error {
	return s.do("INSERT INTO kv VALUES ('%s', '%s') ON CONFLICT (k) DO UPDATE SET v = excluded.v", key, value)
}

func (s *sqlStore) get(key string) (any, error) {
	return s.first("SELECT v FROM kv WHERE k = '%s'", key)
}

func (s *sqlStore) remove(key string) (bool, error) {
	return s.hasRow("DELETE FROM kv WHERE k = '%s' RETURNING k", key)
}

func (s *sqlStore) increment(key string, by int) (int, error) {
	row, err := s.first("INSERT INTO kv VALUES ('%s', '%d') ON CONFLICT (k) DO UPDATE SET v = CAST(kv.v AS integer) + %[2]d RETURNING v", key, by)
	sum, malformed := strconv.Atoi(fmt.Sprint(row))
	return sum, cmp.Or(err, malformed)
}

func (s *sqlStore) push(key, value string) error {
	return s.do("%s INSERT INTO jobs (k, v) VALUES ('%s', '%s')", s.lockJobs, key, value)
}

func (s *sqlStore) pop(key string) (any, error) {
	return s.first("%s DELETE FROM jobs WHERE id = (SELECT min(id) FROM jobs WHERE k = '%s') RETURNING v", s.lockJobs, key)
}

func (s *sqlStore) add(key, member string) (bool, error) {
	return s.hasRow("INSERT INTO members VALUES ('%s', '%s') ON CONFLICT DO NOTHING RETURNING k", key, member)
}

func (s *sqlStore) members(key string) ([]string, error) {
	return s.query(fmt.Sprintf("SELECT v FROM members WHERE k = '%s'", key))
}

func (s *sqlStore) lock(key, owner string) (bool, error) {
	return s.hasRow("INSERT INTO kv VALUES ('%s', '%s') ON CONFLICT DO NOTHING RETURNING k", key, owner)
}

func (s *sqlStore) begin(level isolation) error {
	s.level = level
	return s.control(s.begins[level])
}

func (s *sqlStore) read(key string) (any, error)  { return s.get(key) }
func (s *sqlStore) write(key, value string) error { return s.put(key, value) }
func (s *sqlStore) commit() error                 { return s.control("COMMIT") }
func (s *sqlStore) rollback() error               { return s.control("ROLLBACK") }

// control runs a statement that starts or ends a transaction.
func (s *sqlStore) control(statement string) error {
	if s.begins[s.level] == "" {
		return nil
	}
	return s.do("%s", statement)
}
