//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// before calls f before the first statement with a text. If f returns false, the
// connection is lost instead.
func before(text string, f func(query string) (send bool)) hook {
	var called atomic.Bool
	return func(query string, execute func(string) error) error {
		if strings.Contains(query, text) && !called.Swap(true) && !f(query) {
			return errLost
		}
		return execute(query)
	}
}

func moveWithin(ctx context.Context, m *sqltx.Manager, id int) error {
	return m.Run(ctx, func(_ context.Context, tx *sqltx.Tx) error { return book(tx, id) })
}

func (b *bank) expectProblem(m *sqltx.Manager, text string) {
	b.await("Health reports "+text, func() bool { return strings.Contains(fmt.Sprint(m.Health(b.Context()).Problems), text) })
}

// expectDamage checks that one transaction is reported until it is resolved.
func (b *bank) expectDamage(m *sqltx.Manager) {
	b.settle()
	b.expectProblem(m, "damaged transactions: 1")
	list, err := m.InDoubt(b.Context())
	require.NoError(b, err)
	require.Len(b, list, 1)
	require.NoError(b, m.Resolve(b.Context(), list[0].ID, true))
	b.await("Health is clean", func() bool { return len(m.Health(b.Context()).Problems) == 0 })
}

// An administrator finishes a branch just before its commit is sent.
func TestSomeoneElseFinishesABranch(t *testing.T) {
	for _, verb := range []string{"ROLLBACK", "COMMIT"} {
		for _, send := range []bool{true, false} {
			t.Run(fmt.Sprint(verb, ", the connection survives: ", send), func(t *testing.T) {
				eachBank(t, func(b *bank) {
					m := b.open(b.config(""), b.pools(before("COMMIT PREPARED", func(query string) bool {
						b.exec(b.pg, strings.Replace(query, "COMMIT", verb, 1))
						return send
					})))
					err := move(m, 1)
					if verb == "COMMIT" {
						require.NoError(b, err)
						require.Empty(b, b.audit(outcomes{1: true}))
						return
					}
					if send {
						require.ErrorIs(b, err, coordinator.ErrBranchLost)
					}
					b.expectDamage(m)
				})
			})
		}
	}
}

func TestSomeoneElseRollsBackAnXABranch(t *testing.T) {
	if !*useMySQL {
		t.Skip("in MariaDB, only its own session can finish the branch")
	}
	b := newBank(t)
	m := b.open(b.config(""), b.pools(before("XA COMMIT", func(query string) bool {
		b.exec(b.my, strings.Replace(query, "COMMIT", "ROLLBACK", 1))
		return true
	})))
	require.ErrorIs(t, move(m, 1), coordinator.ErrBranchLost)
	b.expectDamage(m)
}

// The first database has no changes, and crashes together with the application.
// It keeps the branch because of its marker, or it has none and is known to be read-only.
func TestCrashWithUnchangedFirstBranch(t *testing.T) {
	for name, statements := range map[string][]string{
		"unused":      nil,
		"read-only":   {"SELECT balance FROM accounts WHERE id = 1"},
		"read":        {"SELECT balance FROM accounts WHERE id = 1 FOR UPDATE"},
		"same value":  {"UPDATE accounts SET balance = balance WHERE id = 1"},
		"rolled back": {"SAVEPOINT s", "INSERT INTO journal VALUES (1)", "ROLLBACK TO s"},
		"replaced":    {fmt.Sprintf("REPLACE INTO accounts VALUES (1, %d)", opening)},
		"variable":    {"SELECT balance INTO @balance FROM accounts WHERE id = 1"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.sources = [2]source{b.sources[1], b.sources[0]}
			config := b.config("")
			var m *sqltx.Manager
			m = b.open(config, b.pools(func(query string, execute func(string) error) error {
				if m.Err() != nil {
					return errLost
				}
				err := execute(query)
				if strings.Contains(query, "PREPARE TRANSACTION") {
					err = errors.Join(errLost, m.Close())
				}
				return err
			}))
			options := sql.TxOptions{ReadOnly: name == "read-only"}
			require.Error(t, m.RunTx(t.Context(), options, func(_ context.Context, tx *sqltx.Tx) error {
				for _, s := range statements {
					_, err := tx.DB["a"].Exec(s)
					require.NoError(t, err)
				}
				if options.ReadOnly {
					return nil
				}
				_, err := tx.DB["b"].Exec("INSERT INTO journal VALUES (1)")
				return err
			}))
			<-m.Done()
			b.crash(mariadb)
			require.Len(t, b.ints(b.pg, "SELECT 1 FROM pg_prepared_xacts"), 1)
			b.open(config, b.pools(nil))
			require.Empty(t, b.audit(outcomes{1: false}))
		})
	}
}

func TestRoles(t *testing.T) {
	for _, driver := range []string{"pgx", "postgres"} {
		t.Run(driver, func(t *testing.T) { testRoles(t, driver) })
	}
}

func testRoles(t *testing.T, driver string) {
	b := newBank(t)
	b.exec(b.pg, "CREATE USER app PASSWORD 'app'", `CREATE ROLE "Tenant"`, `GRANT "Tenant" TO app`, `GRANT ALL ON accounts, journal TO "Tenant"`)
	defer b.exec(b.pg, `DROP OWNED BY "Tenant"`, `DROP ROLE app, "Tenant"`)
	_, address, _ := strings.Cut(postgres.DSN, "@")
	b.sources[0] = source{driver, "postgres://app:app@" + address}
	want := outcomes{}
	for _, set := range []string{"SET LOCAL ROLE", "SET ROLE"} {
		for _, h := range []hook{nil, loseCommits()} {
			id := len(want)
			want[id] = true
			m := b.open(b.config(fmt.Sprint(id)), b.pools(h))
			require.NoError(t, m.Run(t.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				_, err := tx.DB["a"].Exec(set + ` "Tenant"`)
				return errors.Join(err, book(tx, id))
			}))
			require.Empty(t, b.audit(want))
		}
	}

	// Recovery also finishes a branch that belongs to the other role.
	want[9] = true
	m := b.open(b.config("owner"), b.pools(func(query string, execute func(string) error) error {
		return execute(strings.Replace(query, "SET LOCAL role TO E'none';", "", 1))
	}))
	require.NoError(t, m.Run(t.Context(), func(_ context.Context, tx *sqltx.Tx) error {
		_, err := tx.DB["a"].Exec(`SET LOCAL ROLE "Tenant"`)
		return errors.Join(err, book(tx, 9))
	}))
	require.Empty(t, b.audit(want))
}

// The connector sets a role on each connection. Another node finishes the branch
// under that role.
func TestABranchIsPreparedUnderTheRoleOfNewConnections(t *testing.T) {
	b := newBank(t)
	b.exec(b.pg, "CREATE USER app PASSWORD 'app'", "CREATE ROLE worker", "GRANT worker TO app", "GRANT ALL ON accounts, journal TO worker")
	defer b.exec(b.pg, "DROP OWNED BY worker", "DROP ROLE app, worker")
	_, address, _ := strings.Cut(postgres.DSN, "@")
	b.sources[0].DSN = "postgres://app:app@" + address + "&role=worker"
	other := b.sources[0].open(t)
	pools := b.pools(before("COMMIT PREPARED", func(query string) bool {
		_, err := other.Exec(query)
		assert.NoError(t, err)
		return true
	}))
	require.NoError(t, move(b.open(b.config(""), pools), 1))
	require.Empty(t, b.audit(outcomes{1: true}))
}

// Connections start with a role, and the function gives it up.
func TestRoleNoneIsResetToo(t *testing.T) {
	for _, driver := range []string{"pgx", "postgres"} {
		t.Run(driver, func(t *testing.T) {
			b := newBank(t)
			b.exec(b.pg, "CREATE USER app PASSWORD 'app'", "CREATE ROLE worker", "GRANT worker TO app",
				"GRANT ALL ON accounts, journal TO worker", "ALTER USER app SET role = worker")
			defer b.exec(b.pg, "DROP OWNED BY worker", "DROP ROLE app, worker")
			_, address, _ := strings.Cut(postgres.DSN, "@")
			b.sources[0] = source{driver, "postgres://app:app@" + address}
			// A hook in the pool would hide the driver, so the address has one.
			proxy := newBalancer(t, postgres)
			b.sources[0].DSN = strings.Replace(b.sources[0].DSN, postgres.Address(), proxy.address, 1)
			proxy.admit(func(request string) bool {
				if strings.Contains(request, "COMMIT PREPARED") {
					assert.Empty(t, b.ints(b.pg, "SELECT 1 FROM pg_prepared_xacts WHERE owner <> 'worker'"))
				}
				return true
			})
			m := b.open(b.config(""), b.pools(nil))
			require.NoError(t, m.Run(t.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				_, err := tx.DB["a"].Exec("SET LOCAL ROLE NONE")
				return errors.Join(err, book(tx, 1))
			}))
			require.Empty(t, b.audit(outcomes{1: true}))
		})
	}
}

// All sessions behind the pooler have a role, as with its connect_query.
func TestRoleOfAllSessionsBehindPgBouncer(t *testing.T) {
	b := newBank(t)
	b.exec(b.pg, "CREATE ROLE worker", "GRANT ALL ON accounts, journal TO worker")
	defer b.exec(b.pg, "DROP OWNED BY worker", "DROP ROLE worker")
	b.sources[0] = direct(own(t)(postgres.PgBouncer(postgres.Address())))

	// Each open transaction occupies another session.
	setup := b.sources[0].open(t)
	var sessions []*sql.Tx
	for range 5 {
		tx, err := setup.Begin()
		require.NoError(t, err)
		_, err = tx.Exec("SET ROLE worker")
		require.NoError(t, err)
		sessions = append(sessions, tx)
	}
	for _, tx := range sessions {
		require.NoError(t, tx.Commit())
	}

	m := b.open(b.config(""), b.pools(nil))
	require.NoError(t, move(m, 1))
	require.Empty(t, b.audit(outcomes{1: true}))
}

func TestSessionSettingsOfMySQL(t *testing.T) {
	for _, settings := range []string{"&autocommit=0", "&autocommit=0&completion_type=1", "&sql_select_limit=1"} {
		t.Run(settings, func(t *testing.T) {
			b := newBank(t)
			b.sources[1].DSN += settings
			for id, h := range []hook{nil, loseCommits()} {
				pools := b.pools(h)
				pools["b"].SetMaxOpenConns(2)
				m := b.open(b.config(fmt.Sprint(id)), pools)
				require.NoError(t, move(m, id))
				require.Empty(t, b.audit(outcomes{id: true}))
				require.NoError(t, m.Shutdown(t.Context()))
				if strings.Contains(settings, "autocommit") {
					require.Equal(t, []int{0}, b.ints(pools["b"], "SELECT @@autocommit"), "the setting is restored")
				}
			}
		})
	}
}

// More callers wait for one row than PgBouncer has server connections.
func TestHotRowBehindPgBouncer(t *testing.T) {
	for _, limit := range []int{0, 20} {
		b := newBank(t)
		b.sources[0] = direct(own(t)(postgres.PgBouncer(postgres.Address())))
		pools := b.pools(nil)
		pools["a"].SetMaxOpenConns(limit)
		m := b.open(b.config(""), pools)
		want := outcomes{}
		var calls sync.WaitGroup
		for caller := range 60 {
			want[caller*accounts] = true
			calls.Go(func() { assert.NoError(t, move(m, caller*accounts)) })
		}
		calls.Wait()
		require.Empty(t, b.audit(want))
		if limit == 0 {
			b.expectProblem(m, "default_pool_size")
		}
		require.NoError(t, m.Shutdown(t.Context()))
	}
}

// Only transactions that are all open at once can finish.
func TestLargePoolerWithoutALimit(t *testing.T) {
	const callers = 40
	b := newBank(t)
	b.sources[0] = direct(own(t)(postgres.PgBouncer(postgres.Address(), "default_pool_size=45")))
	m := b.open(b.config(""), b.pools(nil))
	b.expectProblem(m, "default_pool_size")
	ctx, cancel := context.WithTimeout(t.Context(), timeout/2)
	defer cancel()
	var open atomic.Int64
	all := make(chan struct{})
	want := outcomes{}
	var calls sync.WaitGroup
	for id := range callers {
		want[id] = true
		calls.Go(func() {
			assert.NoError(t, m.Run(ctx, func(ctx context.Context, tx *sqltx.Tx) error {
				if open.Add(1) == callers {
					close(all)
				}
				select {
				case <-all:
					return book(tx, id)
				case <-ctx.Done():
					return ctx.Err()
				}
			}))
		})
	}
	calls.Wait()
	require.Empty(t, b.audit(want))
}

// A statement waits for a row, or runs, beyond its deadline. Its transaction has
// locked another row before.
func TestAbortEndsTheStatement(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, my := b.names()
		m := b.open(b.config(""), b.pools(nil))
		const locked = "UPDATE accounts SET balance = 0 WHERE id = 100"
		for _, c := range []struct {
			name, statement string
			db              *sql.DB
		}{{pg, locked, b.pg}, {my, locked, b.my}, {my, "SELECT BENCHMARK(1e11, MD5('a'))", b.my}} {
			holder, err := c.db.Begin()
			require.NoError(b, err)
			_, err = holder.Exec(locked)
			require.NoError(b, err)
			err = m.Run(b.Context(), func(ctx context.Context, tx *sqltx.Tx) error {
				require.NoError(b, book(tx, 1))
				ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
				defer cancel()
				_, err := tx.DB[c.name].ExecContext(ctx, c.statement)
				return err
			})
			require.ErrorIs(b, err, coordinator.ErrAborted)
			// MariaDB would wait for the row for 50 s.
			ctx, cancel := context.WithTimeout(b.Context(), 20*time.Second)
			_, err = c.db.ExecContext(ctx, "UPDATE accounts SET balance = balance WHERE id = 1")
			cancel()
			require.NoError(b, errors.Join(err, holder.Rollback()), c.statement)
		}
		require.Empty(b, b.audit(outcomes{1: false}))
	})
}

func TestHealthNamesCauses(t *testing.T) {
	b := newBank(t)
	var broken atomic.Bool
	broken.Store(true)
	m := b.open(b.config(""), b.pools(func(query string, execute func(string) error) error {
		if strings.HasPrefix(query, "XA COMMIT") && broken.Load() {
			return errLost
		}
		return execute(query)
	}))
	require.NoError(t, move(m, 1))
	b.expectProblem(m, errLost.Error())
	broken.Store(false)
	require.Empty(t, b.audit(outcomes{1: true}))

	b.exec(b.my, "SET GLOBAL innodb_flush_log_at_trx_commit = 2")
	defer b.exec(b.my, "SET GLOBAL innodb_flush_log_at_trx_commit = 1")
	b.expectProblem(m, "innodb_flush_log_at_trx_commit")
}

func TestStatementsOfThePool(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, my := b.names()
		pools := b.pools(nil)
		inserts := map[string]*sql.Stmt{}
		for name, parameter := range map[string]string{pg: "$1", my: "?"} {
			stmt, err := pools[name].Prepare("INSERT INTO journal VALUES (" + parameter + ")")
			require.NoError(b, err)
			inserts[name] = stmt
		}
		m, want := b.open(b.config(""), pools), outcomes{}
		for id := range 6 {
			want[id] = id%2 == 0
			err := m.Run(b.Context(), func(ctx context.Context, tx *sqltx.Tx) error {
				for name, stmt := range inserts {
					_, err := tx.DB[name].StmtContext(ctx, stmt).Exec(id)
					require.NoError(b, err)
				}
				if !want[id] {
					return errLost
				}
				return nil
			})
			require.Equal(b, want[id], err == nil, err)
		}
		// The statements outlive the transactions in which they were prepared.
		want[9] = true
		for _, stmt := range inserts {
			_, err := stmt.Exec(9)
			require.NoError(b, errors.Join(err, stmt.Close()))
		}
		require.Empty(b, b.audit(want))
	})
}

func TestOptionsOfOneTransaction(t *testing.T) {
	eachBank(t, func(b *bank) {
		pg, my := b.names()
		m := b.open(b.config(""), b.pools(nil))
		levels := func(level sql.IsolationLevel) (inPostgres string, seesCommits bool) {
			require.NoError(b, m.RunTx(b.Context(), sql.TxOptions{Isolation: level}, func(_ context.Context, tx *sqltx.Tx) error {
				var first, second int
				const read = "SELECT balance FROM accounts WHERE id = 1"
				require.NoError(b, tx.DB[my].QueryRow(read).Scan(&first))
				b.exec(b.my, "UPDATE accounts SET balance = balance + 1 WHERE id = 1")
				require.NoError(b, tx.DB[my].QueryRow(read).Scan(&second))
				seesCommits = first != second
				return tx.DB[pg].QueryRow("SHOW transaction_isolation").Scan(&inPostgres)
			}))
			return inPostgres, seesCommits
		}
		for _, c := range []struct {
			level       sql.IsolationLevel
			inPostgres  string
			seesCommits bool
		}{{sql.LevelRepeatableRead, "repeatable read", false}, {sql.LevelReadCommitted, "read committed", true}, {sql.LevelDefault, "read committed", false}} {
			inPostgres, seesCommits := levels(c.level)
			require.Equal(b, c.inPostgres, inPostgres)
			require.Equal(b, c.seesCommits, seesCommits, c.level)
		}
		write := func(_ context.Context, tx *sqltx.Tx) error { return book(tx, 1) }
		require.Regexp(b, "(?i)read.only", m.RunTx(b.Context(), sql.TxOptions{ReadOnly: true}, write))
		require.ErrorIs(b, m.RunTx(b.Context(), sql.TxOptions{Isolation: sql.LevelLinearizable}, write), coordinator.ErrAborted)
		require.NoError(b, m.Run(b.Context(), write))
	})
}
