//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// own returns a function that checks the start of a server, and stops it at the
// end of the test.
func own(t *testing.T) func(*sqlserver.Server, error) *sqlserver.Server {
	return func(s *sqlserver.Server, err error) *sqlserver.Server {
		requireServer(t, err)
		t.Cleanup(func() { assert.NoError(t, s.Close()) })
		return s
	}
}

// despiteReplicas lets an application start beside an asynchronous replica. The
// tests that use it promote one anyway.
var despiteReplicas = sqltx.Options{NoFailover: true}

func direct(s *sqlserver.Server) source { return source{s.Driver, s.DSN} }

// A balancer is the address of a database. It sends new connections to the
// current primary, and leaves the others where they are.
type balancer struct {
	source
	address string
	primary atomic.Pointer[sqlserver.Server]
	// admits, if set, sees each request. If it returns false, the connection is lost.
	admits atomic.Pointer[func(request string) bool]
}

func newBalancer(t *testing.T, primary *sqlserver.Server) *balancer {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	b := &balancer{address: l.Addr().String()}
	b.source = source{primary.Driver, strings.Replace(primary.DSN, primary.Address(), b.address, 1)}
	b.primary.Store(primary)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go b.forward(client)
		}
	}()
	return b
}

func (b *balancer) forward(client net.Conn) {
	defer func() { _ = client.Close() }()
	server, err := net.Dial("tcp", b.primary.Load().Address())
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(gate{b, server}, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

// A gate passes the requests that its balancer admits.
type gate struct {
	*balancer
	server io.Writer
}

func (g gate) Write(request []byte) (int, error) {
	if admits := g.admits.Load(); admits != nil && !(*admits)(string(request)) {
		return 0, errLost
	}
	return g.server.Write(request)
}

func (b *balancer) admit(f func(request string) bool) { b.admits.Store(&f) }

// A postgresPair is a primary with a synchronous standby.
type postgresPair struct {
	*balancer
	t       *testing.T
	standby *sqlserver.Server
}

func newPostgresPair(t *testing.T) *postgresPair {
	needServers(t)
	primary := own(t)(sqlserver.Postgres("pgx", "max_prepared_transactions=100", "synchronous_standby_names=*"))
	return &postgresPair{newBalancer(t, primary), t, own(t)(primary.Standby())}
}

// failOver kills the primary, promotes the standby, and gives it a standby.
func (p *postgresPair) failOver(standbyIsDown bool) {
	p.primary.Load().Kill()
	if standbyIsDown {
		require.NoError(p.t, p.standby.Start())
	}
	_, err := direct(p.standby).open(p.t).Exec("SELECT pg_promote()")
	require.NoError(p.t, err)
	p.primary.Store(p.standby)
	p.standby = own(p.t)(p.standby.Standby())
}

// The standby dies after the prepare, so the commit of the first branch stays
// local when its wait is canceled. Then the primary dies.
func TestFailoverAfterALocalCommit(t *testing.T) {
	const cancelWaits = "SELECT pg_cancel_backend(pid)::int FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
	for name, c := range map[string]struct {
		driver, parameter  string
		operator, restarts bool
	}{
		"statement_timeout":             {driver: "pgx", parameter: "&statement_timeout=500"},
		"statement_timeout and restart": {driver: "postgres", parameter: "&statement_timeout=500", restarts: true},
		"an operator cancels all waits": {driver: "pgx", operator: true, restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			pair := newPostgresPair(t)
			b := newBankAt(t, pair.source, direct(mariadb))
			b.sources[0] = source{c.driver, pair.DSN + c.parameter}
			config := b.config("")
			m := b.open(config, b.pools(before("COMMIT PREPARED", func(string) bool {
				pair.standby.Kill()
				return true
			})))
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			result := make(chan error, 1)
			go func() { result <- moveWithin(ctx, m, 1) }()
			b.await("Run returns", func() bool {
				if c.operator {
					b.ints(b.pg, cancelWaits)
				}
				return len(result) > 0
			})
			require.ErrorIs(t, <-result, coordinator.ErrUnknown)
			require.Equal(t, []int{1}, b.ints(b.pg, "SELECT id FROM journal"), "the commit is local")
			if c.restarts {
				require.NoError(t, m.Close())
				b.open(config, b.pools(nil))
				time.Sleep(2 * time.Second) // recovery finds the first branch unlisted
			}
			require.Empty(t, b.ints(b.my, "SELECT id FROM journal"), "the other branch waits")
			pair.failOver(true)
			require.Empty(t, b.audit(outcomes{1: true}))
		})
	}
}

// A standby that was not synchronous lacks the branch.
func TestFailoverThatLosesABranch(t *testing.T) {
	needServers(t)
	primary := own(t)(sqlserver.Postgres("pgx", "max_prepared_transactions=100"))
	pair := &postgresPair{balancer: newBalancer(t, primary), t: t}
	b := newBankAt(t, pair.source, direct(mariadb))
	pair.standby = own(t)(primary.Standby())
	pair.standby.Kill()
	m := b.open(b.config(""), b.pools(before("COMMIT PREPARED", func(string) bool {
		pair.failOver(true)
		return false
	})))
	require.ErrorIs(t, move(m, 1), coordinator.ErrBranchLost)
	b.expectProblem(m, "synchronous_standby_names is empty")
	pair.standby.Kill()
	b.expectDamage(m)
}

// The primary dies after it has committed the first branch, and before its
// response. Its successor commits other transactions before sqltx reaches it.
func TestFailoverThatReusesTheTransactionID(t *testing.T) {
	for name, c := range map[string]struct {
		driver         string
		lags, restarts bool
	}{
		"the standby has the commit": {driver: "postgres"},
		"it lacks the branch":        {driver: "postgres", lags: true},
		"it also restarts":           {driver: "pgx", lags: true, restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			needServers(t)
			primary := own(t)(sqlserver.Postgres(c.driver, "max_prepared_transactions=100"))
			address := newBalancer(t, primary)
			b := newBankAt(t, address.source, direct(mariadb))
			b.options = despiteReplicas
			standby := own(t)(primary.Standby())
			next := direct(standby).open(t)
			next.SetMaxIdleConns(0)
			if c.lags {
				standby.Kill()
			}
			committing, failedOver := make(chan struct{}), make(chan struct{})
			resume := sync.OnceFunc(func() { close(failedOver) })
			defer resume()
			address.admit(func(request string) bool {
				if !strings.Contains(request, "COMMIT PREPARED") {
					return true
				}
				address.admits.Store(nil)
				close(committing)
				<-failedOver
				return false
			})
			m, result := b.open(b.config(""), b.pools(nil)), make(chan error, 1)
			go func() { result <- move(m, 1) }()
			<-committing
			var gid string
			var number int
			require.NoError(t, b.pg.QueryRow("SELECT gid, transaction::text FROM pg_prepared_xacts").Scan(&gid, &number))
			b.exec(b.pg, "COMMIT PREPARED '"+gid+"'")
			if !c.lags {
				b.await("the standby has the commit", func() bool { return b.ints(next, "SELECT id FROM journal") != nil })
			}
			primary.Kill()
			if c.lags {
				require.NoError(t, standby.Start())
			}
			b.exec(next, "SELECT pg_promote()")
			// Its log passes the position of the branch too.
			b.exec(next, "CREATE TABLE other AS SELECT 1", "SELECT pg_switch_wal()", "INSERT INTO other VALUES (1)", "SELECT pg_switch_wal()")
			for b.ints(next, "INSERT INTO other VALUES (1) RETURNING txid_current()")[0] < number {
			}
			require.Len(t, b.ints(next, fmt.Sprintf("SELECT 1 WHERE txid_status(%d) = 'committed'", number)), 1)
			if c.restarts {
				b.crash(standby)
			}
			address.primary.Store(standby)
			resume()

			if !c.lags {
				require.NoError(t, <-result)
				require.Empty(t, b.audit(outcomes{1: true}))
				return
			}
			require.ErrorIs(t, <-result, coordinator.ErrBranchLost)
			b.expectDamage(m)
		})
	}
}

// The new primary lists the branch, commits it, and restarts before its response.
func TestRestartAfterAFailoverIsNoDamage(t *testing.T) {
	needServers(t)
	primary := own(t)(sqlserver.Postgres("pgx", "max_prepared_transactions=100"))
	address := newBalancer(t, primary)
	b := newBankAt(t, address.source, direct(mariadb))
	b.options = despiteReplicas
	standby := own(t)(primary.Standby())
	next := direct(standby).open(t)
	next.SetMaxIdleConns(0)
	var commits atomic.Int32
	m := b.open(b.config(""), b.pools(func(query string, execute func(string) error) error {
		if !strings.Contains(query, "COMMIT PREPARED") {
			return execute(query)
		}
		if commits.Add(1) > 1 {
			if err := execute(query); !assert.NoError(t, err) {
				return err
			}
			b.crash(standby)
			return errLost
		}
		b.await("the standby has the branch", func() bool {
			return b.ints(b.pg, "SELECT 1 FROM pg_stat_replication WHERE replay_lsn >= pg_current_wal_flush_lsn()") != nil
		})
		primary.Kill()
		b.exec(next, "SELECT pg_promote()", "CHECKPOINT")
		address.primary.Store(standby)
		return errLost
	}))
	require.NoError(t, move(m, 1))
	require.Empty(t, b.audit(outcomes{1: true}))
}

// A user without pg_read_all_stats sees only the names of the standbys. The one
// that is connected is not synchronous.
func TestFailoverWithHiddenStandbys(t *testing.T) {
	needServers(t)
	primary := own(t)(sqlserver.Postgres("pgx", "max_prepared_transactions=100"))
	b := newBankAt(t, direct(primary), direct(mariadb))
	b.exec(b.pg, "CREATE USER app PASSWORD 'app'", "GRANT ALL ON accounts, journal TO app")
	_, address, _ := strings.Cut(primary.DSN, "@")
	b.sources[0].DSN = "postgres://app:app@" + address
	m := b.open(b.config(""), b.pools(nil))
	require.NoError(t, m.Run(t.Context(), func(context.Context, *sqltx.Tx) error { return nil }))
	own(t)(primary.Standby())
	b.await("the standby is connected", func() bool { return b.ints(b.pg, "SELECT 1 FROM pg_stat_replication") != nil })

	b.exec(b.pg, "ALTER SYSTEM SET synchronous_standby_names = 'absent'", "SELECT pg_reload_conf()")
	b.expectProblem(m, "grant pg_read_all_stats")
	result := make(chan error, 1)
	go func() { result <- move(m, 1) }()
	b.await("Run returns", func() bool {
		b.ints(b.pg, "SELECT pg_cancel_backend(pid)::int FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
		return len(result) > 0 || b.ints(b.pg, "SELECT id FROM journal") != nil
	})
	require.ErrorContains(t, <-result, "only 0 of synchronous_standby_names")

	b.exec(b.pg, "ALTER SYSTEM SET synchronous_standby_names = 'walreceiver'", "SELECT pg_reload_conf()")
	require.Empty(t, b.audit(outcomes{1: false}))
	require.NoError(t, move(m, 2))
	b.exec(b.pg, "GRANT pg_read_all_stats TO app")
	b.await("Health is clean", func() bool { return len(m.Health(t.Context()).Problems) == 0 })
}

// A mariaDBPair is a primary with a replica. Its source is a user whom read_only
// applies to.
type mariaDBPair struct {
	*balancer
	replica   *sqlserver.Server
	old, next *sql.DB
}

func newMariaDBPair(t *testing.T) *mariaDBPair {
	needServers(t)
	primary := own(t)(sqlserver.MariaDB("mysql", "log-bin=log", "server-id=1"))
	p := &mariaDBPair{balancer: newBalancer(t, primary), replica: own(t)(sqlserver.MariaDB("mysql", "server-id=2"))}
	p.old, p.next = direct(primary).open(t), direct(p.replica).open(t)
	b := &bank{T: t}
	b.exec(p.old, "RESET MASTER", "CREATE USER app@'127.0.0.1' IDENTIFIED BY 'app'",
		"GRANT PROCESS, REPLICATION SLAVE ON *.* TO app@'127.0.0.1'", "GRANT ALL ON tenet.* TO app@'127.0.0.1'")
	_, port, _ := strings.Cut(primary.Address(), ":")
	b.exec(p.next, "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_PORT="+port+
		", MASTER_USER='app', MASTER_PASSWORD='app', MASTER_USE_GTID=slave_pos", "START SLAVE")
	_, address, _ := strings.Cut(p.DSN, "@")
	p.DSN = "app:app@" + address
	return p
}

// switchOver promotes the replica without loss. The old primary stays up, with
// its connections.
func (p *mariaDBPair) switchOver(b *bank) {
	b.exec(p.old, "SET GLOBAL read_only = ON")
	b.await("the open transactions have ended", func() bool {
		return len(b.ints(p.old, "SELECT 1 FROM information_schema.innodb_trx WHERE trx_rows_modified > 0")) <= len(b.ints(p.old, "XA RECOVER"))
	})
	var position string
	require.NoError(b, p.old.QueryRow("SELECT @@gtid_binlog_pos").Scan(&position))
	require.Equal(b, []int{0}, b.ints(p.next, fmt.Sprintf("SELECT MASTER_GTID_WAIT('%s', 100)", position)))
	b.exec(p.next, "STOP SLAVE", "RESET SLAVE ALL")
	p.primary.Store(p.replica)
}

// After a switchover, one connection breaks during a commit. The old primary
// does not list that branch.
func TestRecoveryFollowsSwitchover(t *testing.T) {
	for _, name := range []string{"the old primary is read-only", "it is writable again"} {
		t.Run(name, func(t *testing.T) {
			pair := newMariaDBPair(t)
			b := newBankAt(t, direct(postgres), pair.source)
			b.options = despiteReplicas
			b.sources = [2]source{b.sources[1], b.sources[0]}
			pools := b.pools(before("XA COMMIT", func(string) bool { return false }))
			pools["a"].SetMaxIdleConns(0)
			config := b.config("")
			m := b.open(config, pools)
			pair.switchOver(b)
			if strings.Contains(name, "writable") {
				b.exec(pair.old, "SET GLOBAL read_only = OFF")
			}
			require.NoError(t, move(m, 1))
			require.Equal(t, []int{1}, b.ints(b.my, "SELECT id FROM journal"))
			require.NoError(t, m.Shutdown(t.Context()))
			b.open(config, b.pools(nil))
			require.Empty(t, b.audit(outcomes{1: true}))
		})
	}
}

func TestTransfersUnderFailovers(t *testing.T) {
	for _, name := range []string{"direct", "behind PgBouncer"} {
		t.Run(name, func(t *testing.T) {
			pg, my := newPostgresPair(t), newMariaDBPair(t)
			b := newBankAt(t, pg.source, my.source)
			b.options = despiteReplicas
			if name != "direct" {
				b.sources[0] = direct(own(t)(pg.primary.Load().PgBouncer(pg.address)))
			}
			b.transferUnder(10_000, []fault{
				{do: sync.OnceFunc(func() { my.switchOver(b) })},
				{do: func() { pg.failOver(false) }},
				{killsApplication: true, do: func() {}},
				{do: func() { b.crash(my.replica) }},
				{killsApplication: true, do: func() { b.crash(pg.primary.Load()) }},
				{killsApplication: true, do: func() { pg.failOver(false) }},
			})
		})
	}
}

// Recovery commits the first branch at the new primary, and needs further rounds
// for the other one. The log's receipt is still that of the former primary.
func TestRecoveryRemembersItsCommitAfterASwitchover(t *testing.T) {
	pair := newMariaDBPair(t)
	b := newBankAt(t, direct(postgres), pair.source)
	b.options = despiteReplicas
	b.sources = [2]source{b.sources[1], b.sources[0]}
	n := node{Dir: t.TempDir()}
	b.start(job{Paused: map[int]node{decided: n}}).kill()
	pair.switchOver(b)
	var commits atomic.Int64
	m := b.open(n.config(), b.pools(func(query string, execute func(string) error) error {
		if strings.HasPrefix(query, "COMMIT PREPARED") && commits.Add(1) <= 2 {
			return errLost
		}
		return execute(query)
	}))
	require.Empty(t, b.audit(outcomes{decided: true}))
	list, err := m.InDoubt(t.Context())
	require.NoError(t, err)
	require.Empty(t, list)
}

// No replica responds. A KILL would let MariaDB acknowledge the prepares that wait
// behind the killed one.
func TestPreparesThatWaitForAReplica(t *testing.T) {
	const callers = 4
	needServers(t)
	primary := own(t)(sqlserver.MariaDB("mysql", "log-bin=log"))
	b := newBankAt(t, direct(postgres), direct(primary))
	var kills atomic.Int64
	pools := b.pools(func(query string, execute func(string) error) error {
		if strings.HasPrefix(query, "KILL") {
			kills.Add(1)
		}
		return execute(query)
	})
	pools["b"].SetMaxOpenConns(callers)
	m := b.open(b.config(""), pools)
	require.NoError(t, m.RunTx(t.Context(), sql.TxOptions{ReadOnly: true}, func(context.Context, *sqltx.Tx) error { return nil }))
	b.exec(b.my, "SET GLOBAL rpl_semi_sync_master_timeout = 1000000000", "SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC",
		"SET GLOBAL rpl_semi_sync_master_enabled = ON")
	preparing := func() int {
		return len(b.ints(b.my, "SELECT 1 FROM information_schema.processlist WHERE info LIKE 'XA PREPARE%'"))
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	want := outcomes{}
	var calls sync.WaitGroup
	for id := range callers {
		want[id] = false
		calls.Go(func() { assert.ErrorIs(t, moveWithin(ctx, m, id), coordinator.ErrAborted) })
	}
	b.await("all prepares wait", func() bool { return preparing() == callers })
	cancel()
	calls.Wait()
	b.expectProblem(m, "may be waiting for a replica")
	require.Zero(t, kills.Load())

	brief, stop := context.WithTimeout(t.Context(), 3*time.Second)
	defer stop()
	require.ErrorIs(t, moveWithin(brief, m, callers), coordinator.ErrAborted)
	require.Equal(t, callers, preparing(), "the sessions do not pile up")

	b.exec(b.my, "SET GLOBAL rpl_semi_sync_master_enabled = OFF")
	require.Empty(t, b.audit(want))
	require.NoError(t, move(m, callers))
}
