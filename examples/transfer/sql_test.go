//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

func TestProgram(t *testing.T) {
	b := newBank(t)
	b.exec(b.pg, "DROP TABLE accounts")
	b.exec(b.my, "DROP TABLE accounts")
	args := []string{"run", "./cmd/transfer", "-dir", t.TempDir(), "-postgres", postgres.DSN, "-mysql", mariadb.DSN, "-amount", "60"}
	for _, want := range []string{`checking 40 savings 160\n`, `checking 40 savings 160\n.*aborted.*check constraint`} {
		out, _ := exec.Command("go", args...).CombinedOutput()
		require.Regexp(t, want, string(out))
	}
}

// Each function makes a mistake between two transfers, and ignores all errors.
func TestMistakes(t *testing.T) {
	ignore := func(...any) {}
	const all = "SELECT id FROM accounts"
	eachBank(t, func(b *bank) {
		pg, my := b.names()
		m, want := b.open(b.config(""), b.pools(nil)), outcomes{}
		for i, c := range []struct {
			db, query string
			do        func(*sql.Tx)
			failure   string
		}{
			{db: pg, query: "SELECT 1/0", failure: "current transaction is aborted"},
			{db: pg, query: "COMMIT", failure: "end a transaction itself"},
			{db: pg, query: "SELECT 1; ROLLBACK; BEGIN", failure: "end a transaction itself"},
			{db: pg, query: "DO $$ BEGIN COMMIT; END $$", failure: "current transaction is aborted"},
			{db: pg, query: "NOTIFY somebody", failure: "cannot PREPARE"},
			{db: pg, query: "SAVEPOINT s; DELETE FROM accounts; ROLLBACK TO s"},
			{db: pg, do: func(tx *sql.Tx) { ignore(tx.Prepare("END")) }, failure: "end a transaction itself"},
			{db: pg, do: func(tx *sql.Tx) { ignore(tx.Commit()) }, failure: "end a transaction itself"},
			{db: my, do: func(tx *sql.Tx) { ignore(tx.Rollback()) }, failure: "end a transaction itself"},
			{db: my, query: "COMMIT"},
			{db: my, query: "ROLLBACK"},
			{db: my, query: "TRUNCATE journal"},
		} {
			err := m.Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				require.NoError(b, book(tx, i))
				if c.do != nil {
					c.do(tx.DB[c.db])
				} else {
					ignore(tx.DB[c.db].Exec(c.query))
				}
				ignore(book(tx, 100+i))
				return nil
			})
			if c.failure == "" {
				require.NoError(b, err, "case %d", i)
			} else {
				require.ErrorContains(b, err, c.failure, "case %d", i)
			}
			want[i], want[100+i] = err == nil, err == nil
		}

		want[50] = false
		require.PanicsWithValue(b, "oops", func() {
			ignore(m.Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				ignore(book(tx, 50), tx.DB[my].QueryRow(all))
				panic("oops")
			}))
		})

		want[51] = true
		var kept *sql.Tx
		require.NoError(b, m.Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
			require.NoError(b, book(tx, 51))
			for _, kept = range tx.DB {
				stmt, err := kept.Prepare(all)
				require.NoError(b, err)
				rows, err := stmt.Query()
				require.NoError(b, err)
				require.True(b, rows.Next()) // both stay open
			}
			return nil
		}))
		require.ErrorIs(b, kept.QueryRow(all).Err(), sql.ErrTxDone)
		require.Empty(b, b.audit(want))
	})
}

func TestSubsetAndIsolationLevel(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, _ := b.names()
		require.NoError(b, b.open(b.config(""), b.pools(nil)).Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
			require.Len(b, tx.DB, 1)
			_, err := tx.DB[pg].Exec("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
			return err
		}, pg))
	})
}

// loseCommits fails the first attempt at each commit, so that another session
// has to finish the branch while its own is closing.
func loseCommits() hook {
	var seen sync.Map
	return func(query string, execute func(string) error) error {
		if _, repeated := seen.LoadOrStore(query, true); !repeated && strings.Contains(query, "COMMIT") {
			return errLost
		}
		return execute(query)
	}
}

func TestReadOnlyBranches(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, my := b.names()
		for i, h := range []hook{nil, loseCommits()} {
			require.NoError(b, b.open(b.config(fmt.Sprint(i)), b.pools(h)).Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				_, err := tx.DB[pg].Exec("INSERT INTO journal VALUES ($1)", i)
				return errors.Join(err, tx.DB[my].QueryRow("SELECT balance FROM accounts WHERE id = ?", i).Scan(new(int)))
			}))
			b.settle()
			require.Len(b, b.ints(b.pg, "SELECT id FROM journal"), i+1)
		}
	})
}

func TestTwoDatabasesOnOneServer(t *testing.T) {
	b := newBank(t)
	for db, s := range map[*sql.DB]source{b.pg: b.sources[0], b.my: b.sources[1]} {
		b.exec(db, "DROP DATABASE IF EXISTS other", "CREATE DATABASE other")
		b.sources = [2]source{s, {s.Driver, strings.NewReplacer("/postgres?", "/other?", "/tenet?", "/other?").Replace(s.DSN)}}
		pools := b.pools(loseCommits())
		b.exec(pools["b"], Schema, "CREATE TABLE journal (id INT)")
		require.NoError(t, move(b.open(b.config(""), pools), 1))
		b.settle()
		for _, db := range pools {
			require.Equal(t, []int{1}, b.ints(db, "SELECT id FROM journal"))
		}
	}
}

// moveAll makes 3 transfers for each caller, which must all succeed.
func (b *bank) moveAll(m *sqltx.Manager, callers int) {
	want := outcomes{}
	var calls sync.WaitGroup
	for caller := range callers {
		ids := []int{caller, caller + callers, caller + 2*callers}
		for _, id := range ids {
			want[id] = true
		}
		names := []string{"a", "b", "a"}[caller%2:][:2]
		calls.Go(func() {
			for _, id := range ids {
				err := move(m, id, names...)
				for ; errors.Is(err, coordinator.ErrOverloaded); err = move(m, id, names...) {
					time.Sleep(time.Second) // back off on a slow machine
				}
				assert.NoError(b, err)
			}
		})
	}
	calls.Wait()
	require.Empty(b, b.audit(want))
}

func TestMoreCallersThanConnections(t *testing.T) {
	for _, limit := range []int{0, 2} {
		t.Run(fmt.Sprint("SetMaxOpenConns ", limit), func(t *testing.T) {
			b := newBank(t)
			pools := b.pools(nil)
			for _, db := range pools {
				db.SetMaxOpenConns(limit)
			}
			m := b.open(b.config(""), pools)
			b.moveAll(m, 200)
			require.NoError(t, m.Shutdown(t.Context()))
			b.await("all connections are back", func() bool { return pools["a"].Stats().InUse+pools["b"].Stats().InUse == 0 })
		})
	}
}

// The next transfer takes the only free connection, and waits for the locks of
// a branch that has lost its own.
func TestRecoveryWithFullPool(t *testing.T) {
	eachBank(t, func(b *bank) {
		pools := b.pools(loseCommits())
		for _, db := range pools {
			db.SetMaxOpenConns(2)
		}
		m := b.open(b.config(""), pools)
		require.NoError(b, errors.Join(move(m, 0), move(m, accounts)))
		require.Empty(b, b.audit(outcomes{0: true, accounts: true}))
	})
}

// MariaDB can acknowledge and lose a commit that arrives while the branch's
// session is closing. Here no KILL takes effect until recovery has repeated it,
// and no commit may be sent before that.
func TestNoCommitWhileAttached(t *testing.T) {
	if *useMySQL {
		t.Skip("MySQL detaches a branch from its session when it is prepared")
	}
	b := newBank(t)
	n, copied := node{Dir: t.TempDir()}, node{Dir: t.TempDir()}
	app := b.start(job{Paused: map[int]node{halfCommitted: n}})
	require.NoError(t, app.Process.Signal(syscall.SIGSTOP))
	_, err := syscall.Wait4(app.Process.Pid, nil, syscall.WUNTRACED, nil)
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(copied.Dir, os.DirFS(n.Dir)))
	var kills atomic.Int64
	b.open(copied.config(), b.pools(func(query string, execute func(string) error) error {
		if strings.HasPrefix(query, "KILL") && kills.Add(1) == 1 {
			return nil
		}
		assert.Greater(t, kills.Load(), int64(1), query)
		return execute(query)
	}))
	require.Empty(t, b.audit(outcomes{halfCommitted: true}))
}

// The owner finishes its branch just before the KILL arrives, and the
// application takes a connection from the same pool.
func TestLateKillHitsNobodyElse(t *testing.T) {
	b := newBank(t)
	var paused, killing, killed atomic.Bool
	owner, resumeOwner := context.WithCancel(t.Context())
	defer resumeOwner()
	killer, resumeKiller := context.WithCancel(t.Context())
	defer resumeKiller()
	pools := b.pools(pauseAt(halfCommitted, func() {
		paused.Store(true)
		<-owner.Done()
	}))
	m, result := b.open(b.config(""), pools), make(chan error, 1)
	go func() { result <- move(m, 1) }()
	b.await("the transfer pauses", paused.Load)

	other := b.open(b.config(""), b.pools(func(query string, execute func(string) error) error {
		if strings.HasPrefix(query, "KILL") {
			killing.Store(true)
			<-killer.Done()
			defer killed.Store(true)
		}
		return execute(query)
	}))
	list, err := other.InDoubt(t.Context())
	require.NoError(t, err)
	require.Len(t, list, 1)
	go func() { _ = other.Resolve(t.Context(), list[0].ID, true) }() // recovery retries it
	b.await("recovery sends KILL", killing.Load)

	resumeOwner()
	require.NoError(t, <-result)
	bystander, err := pools["b"].Conn(t.Context())
	require.NoError(t, err)
	resumeKiller()
	b.await("the KILL has arrived", killed.Load)
	require.NoError(t, errors.Join(bystander.PingContext(t.Context()), bystander.Close()))
	require.Empty(t, b.audit(outcomes{1: true}))
}

func TestOtherHolderOfSessionLockSurvives(t *testing.T) {
	b := newBank(t)
	n := node{Dir: t.TempDir()}
	b.start(job{Paused: map[int]node{halfCommitted: n}}).kill()
	var split, locked int
	var xid string
	require.NoError(t, b.my.QueryRow("XA RECOVER").Scan(new(int), &split, new(int), &xid))
	bystander, err := b.my.Conn(t.Context())
	require.NoError(t, err)
	require.NoError(t, bystander.QueryRowContext(t.Context(), "SELECT GET_LOCK(?, ?)", xid[split:], timeout.Seconds()).Scan(&locked))
	require.Equal(t, 1, locked)
	b.open(n.config(), b.pools(nil))
	require.Empty(t, b.audit(outcomes{halfCommitted: true}))
	require.NoError(t, errors.Join(bystander.PingContext(t.Context()), bystander.Close()))
}

type row struct {
	db string
	id int
}

// deadlock runs two transfers that first lock two rows in opposite orders, and
// ignore errors. interrupt gets a function that ends the context of the first.
func (b *bank) deadlock(rows [2]row, interrupt func(cancel func())) (errs [2]error) {
	m := b.open(b.config(""), b.pools(nil))
	first, cancel := context.WithCancel(b.Context())
	defer cancel()
	var calls, locked sync.WaitGroup
	locked.Add(2)
	for i, ctx := range []context.Context{first, b.Context()} {
		calls.Go(func() {
			errs[i] = m.Run(ctx, func(_ context.Context, tx *sqltx.Tx) error {
				lock := func(r row) {
					_, _ = tx.DB[r.db].Exec(fmt.Sprint("UPDATE accounts SET balance = balance WHERE id = ", r.id))
				}
				assert.NoError(b, book(tx, i)) //nolint:testifylint // require must not run in this goroutine
				lock(rows[i])
				locked.Done()
				locked.Wait()
				lock(rows[1-i])
				_ = book(tx, 10+i)
				return nil
			})
		})
	}
	interrupt(cancel)
	calls.Wait()
	require.Empty(b, b.audit(outcomes{0: errs[0] == nil, 10: errs[0] == nil, 1: errs[1] == nil, 11: errs[1] == nil}))
	return errs
}

func TestDeadlockInOneDatabase(t *testing.T) {
	eachBank(t, func(b *bank) {
		errs := b.deadlock([2]row{{"a", 100}, {"a", 101}}, func(func()) {})
		require.Contains(b, errs, nil)
		require.ErrorIs(b, errors.Join(errs[:]...), coordinator.ErrAborted)
	})
}

func TestDeadlockAcrossDatabases(t *testing.T) {
	for _, rows := range [][2]row{{{"a", 100}, {"b", 100}}, {{"b", 100}, {"a", 100}}} {
		eachBank(t, func(b *bank) {
			errs := b.deadlock(rows, func(cancel func()) {
				b.await("both wait", func() bool {
					return b.ints(b.pg, "SELECT 1 FROM pg_locks WHERE NOT granted") != nil &&
						b.ints(b.my, "SELECT 1 FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'") != nil
				})
				cancel()
			})
			require.ErrorIs(b, errs[0], coordinator.ErrAborted)
			require.NoError(b, errs[1])
		})
	}
}

func TestTimeoutCancelsStatements(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, _ := b.names()
		config := b.config("")
		config.Timeout = time.Second
		err := b.open(config, b.pools(nil)).Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
			_, err := tx.DB[pg].ExecContext(b.Context(), "SELECT pg_sleep($1)", timeout.Seconds())
			require.Error(b, err)
			return err
		})
		require.ErrorIs(b, err, context.DeadlineExceeded)
		b.settle()
	})
}

// refusal returns the error of Open, or of Run if the server is slow to respond.
func (b *bank) refusal(pools map[string]*sql.DB) error {
	m, err := sqltx.Open(b.Context(), b.config(""), pools)
	if err != nil {
		return err
	}
	return errors.Join(m.Run(b.Context(), func(context.Context, *sqltx.Tx) error { return nil }), m.Shutdown(b.Context()))
}

func TestUnsuitableSettings(t *testing.T) {
	b := newBank(t)
	require.ErrorContains(t, b.refusal(map[string]*sql.DB{"a": b.pg}), "open it with sqltx.OpenDB")

	b.exec(b.my, "SET GLOBAL innodb_flush_log_at_trx_commit = 2")
	unsynced := b.refusal(b.pools(nil))
	accepted := b.refusal(b.poolsWith(sqltx.Options{AllowUnsynced: true}))
	b.exec(b.my, "SET GLOBAL innodb_flush_log_at_trx_commit = 1")
	require.ErrorContains(t, unsynced, "set it to 1, or set Options.AllowUnsynced")
	require.NoError(t, accepted)

	b.exec(b.my, "SET GLOBAL read_only = ON")
	assert.ErrorContains(t, b.refusal(b.pools(nil)), "connect to the primary") //nolint:testifylint // the next line must run
	b.exec(b.my, "SET GLOBAL read_only = OFF")

	server, err := sqlserver.Postgres("pgx")
	require.NoError(t, err)
	defer func() { require.NoError(t, server.Close()) }()
	b.sources[0].DSN = server.DSN
	require.ErrorContains(t, b.refusal(b.pools(nil)), "max_prepared_transactions is 0: run ALTER SYSTEM")
	b.exec(b.sources[0].open(t), "ALTER SYSTEM SET max_prepared_transactions = 1")
	b.crash(server)
	require.NoError(t, b.refusal(b.pools(nil)))
	b.exec(b.sources[0].open(t), "BEGIN", "PREPARE TRANSACTION 'foreign'")
	require.ErrorContains(t, b.refusal(b.pools(nil)), "raise max_prepared_transactions")

	b.exec(b.my, "CREATE USER IF NOT EXISTS guest@'127.0.0.1'", "GRANT SELECT ON tenet.* TO guest@'127.0.0.1'")
	_, address, _ := strings.Cut(mariadb.DSN, "@")
	b.sources[1].DSN = "guest@" + address
	require.ErrorContains(t, b.refusal(b.pools(nil)), "grant PROCESS")
	b.settle()
}

func TestPostgresWithoutFsyncNeedsConsent(t *testing.T) {
	needServers(t)
	unsynced := own(t)(sqlserver.Postgres("pgx", "max_prepared_transactions=10", "fsync=off"))
	b := newBankAt(t, direct(unsynced), direct(mariadb))
	require.ErrorContains(t, b.refusal(b.poolsWith(sqltx.Options{NoFailover: true})), "fsync is off")
	require.NoError(t, b.refusal(b.poolsWith(sqltx.Options{AllowUnsynced: true})))
}
