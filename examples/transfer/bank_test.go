//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/lib/pq"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

var (
	databases = flag.Bool("databases", false, "run the tests that start PostgreSQL, MariaDB and PgBouncer")
	useMySQL  = flag.Bool("mysql", false, "with -databases, start MySQL in place of MariaDB; see "+sqlserver.MySQLVariable)
)

const (
	accounts = 200
	opening  = 1_000_000
	// timeout limits what must happen. No passing test waits for it.
	timeout = 2 * time.Minute
)

// The tests share the servers, which have default settings except for
// max_prepared_transactions.
var postgres, mariadb *sqlserver.Server

func TestMain(m *testing.M) {
	slog.SetDefault(slog.New(slog.DiscardHandler))
	check(mysql.SetLogger(&mysql.NopLogger{}))
	if job := os.Getenv(jobVariable); job != "" {
		runApplication(job)
		return
	}
	goleak.VerifyTestMain(withServers{m})
}

type withServers struct{ *testing.M }

func (m withServers) Run() int {
	flag.Parse()
	countSteps()
	code := m.M.Run()
	for _, s := range []*sqlserver.Server{postgres, mariadb} {
		if s != nil {
			check(s.Close())
		}
	}
	return code
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func needServers(t *testing.T) {
	if !*databases {
		t.Skipf("run go test -databases, which needs the servers: %v", sqlserver.ErrMissing)
	}
	var err error
	if postgres == nil {
		postgres, err = sqlserver.Postgres("pgx", "max_prepared_transactions=100")
	}
	if mariadb == nil && err == nil {
		start := sqlserver.MariaDB
		if *useMySQL {
			start = sqlserver.MySQL
		}
		mariadb, err = start("mysql")
	}
	requireServer(t, err)
}

// requireServer checks the start of a server. Only CI must have all programs.
func requireServer(t *testing.T, err error) {
	if errors.Is(err, sqlserver.ErrMissing) && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	require.NoError(t, err)
}

// A source has the arguments of sql.Open.
type source struct{ Driver, DSN string }

func (s source) open(t *testing.T) *sql.DB {
	db, err := sql.Open(s.Driver, s.DSN)
	require.NoError(t, err)
	t.Cleanup(func() { _ = db.Close() }) // it fails for connections to a killed server
	return db
}

func (s source) connector() driver.Connector {
	if s.Driver == "postgres" {
		c, err := pq.NewConnector(s.DSN)
		check(err)
		return c
	}
	db, err := sql.Open(s.Driver, s.DSN)
	check(err)
	check(db.Close())
	c, err := db.Driver().(driver.DriverContext).OpenConnector(s.DSN)
	check(err)
	return c
}

// A bank has accounts and a journal in each of the databases a and b. The
// branch in a is prepared and committed first.
type bank struct {
	*testing.T
	sources [2]source
	pg, my  *sql.DB       // for the test's own statements
	options sqltx.Options // of the applications
}

// eachBank runs a test with both orders of the servers, and so with both
// drivers for PostgreSQL.
func eachBank(t *testing.T, test func(*bank)) {
	t.Run("pgx,mysql", func(t *testing.T) { test(newBank(t)) })
	t.Run("mysql,pq", func(t *testing.T) {
		b := newBank(t)
		b.sources = [2]source{b.sources[1], {"postgres", postgres.DSN}}
		test(b)
	})
}

func newBank(t *testing.T) *bank {
	needServers(t)
	return newBankAt(t, source{"pgx", postgres.DSN}, source{"mysql", mariadb.DSN})
}

func newBankAt(t *testing.T, pg, my source) *bank {
	b := &bank{T: t, sources: [2]source{pg, my}, pg: pg.open(t), my: my.open(t)}
	require.Zero(t, b.prepared(), "left by an earlier test")
	var rows []string
	for id := range accounts {
		rows = append(rows, fmt.Sprintf("(%d, %d)", id, opening))
	}
	for _, db := range []*sql.DB{b.pg, b.my} {
		b.exec(db, "DROP TABLE IF EXISTS accounts, journal, "+markerTable, Schema, "CREATE TABLE journal (id BIGINT PRIMARY KEY)",
			"INSERT INTO accounts VALUES "+strings.Join(rows, ","))
		db.SetMaxIdleConns(0) // the servers are killed
	}
	return b
}

// names returns the names of the databases in PostgreSQL and in MariaDB.
func (b *bank) names() (pg, my string) {
	if b.sources[0].Driver == "mysql" {
		return "b", "a"
	}
	return "a", "b"
}

// exec executes statements in one session.
func (b *bank) exec(db *sql.DB, statements ...string) {
	conn, err := db.Conn(b.Context())
	require.NoError(b, err)
	for _, s := range statements {
		_, err := conn.ExecContext(b.Context(), s)
		require.NoError(b, err, s)
	}
	require.NoError(b, conn.Close())
}

// ints returns the first column of a query.
func (b *bank) ints(db *sql.DB, query string) (values []int) {
	rows, err := db.Query(query)
	require.NoError(b, err)
	columns, err := rows.Columns()
	require.NoError(b, err)
	for rows.Next() {
		var v int
		require.NoError(b, rows.Scan(append([]any{&v}, slices.Repeat([]any{new(any)}, len(columns)-1)...)...))
		values = append(values, v)
	}
	require.NoError(b, rows.Err())
	return values
}

func (b *bank) prepared() int {
	return len(b.ints(b.pg, "SELECT 1 FROM pg_prepared_xacts")) + len(b.ints(b.my, "XA RECOVER"))
}

// await polls less often than every 100 ms, or innodb_trx would stay stale.
func (b *bank) await(what string, condition func() bool) {
	b.Helper()
	for start := time.Now(); !condition(); time.Sleep(110 * time.Millisecond) {
		require.Less(b, time.Since(start), timeout, "waiting until %s", what)
	}
}

// settle waits until no transaction is open or prepared.
func (b *bank) settle() {
	b.Helper()
	b.await("no transaction is left", func() bool {
		return b.ints(b.pg, "SELECT 1 FROM pg_stat_activity WHERE state LIKE 'idle in%' OR backend_xid IS NOT NULL") == nil &&
			b.ints(b.my, "SELECT 1 FROM information_schema.innodb_trx") == nil && b.prepared() == 0
	})
}

// outcomes has whether each transfer with a known outcome has committed.
type outcomes map[int]bool

func (o outcomes) note(id int, err error) {
	if !errors.Is(err, coordinator.ErrUnknown) {
		o[id] = err == nil
	}
}

// audit waits for recovery, and returns the violations of atomicity.
func (b *bank) audit(want outcomes) (violations []string) {
	b.Helper()
	b.settle()
	const sum, journal = "SELECT SUM(balance) FROM accounts", "SELECT id FROM journal ORDER BY id"
	if off := b.ints(b.pg, sum)[0] + b.ints(b.my, sum)[0] - 2*accounts*opening; off != 0 {
		violations = append(violations, fmt.Sprintf("the sum is off by %d", off))
	}
	ids := b.ints(b.pg, journal)
	if !slices.Equal(ids, b.ints(b.my, journal)) {
		violations = append(violations, "the journals differ")
	}
	for id, committed := range want {
		if _, found := slices.BinarySearch(ids, id); found != committed {
			violations = append(violations, fmt.Sprintf("transfer %d: committed is %t, but found is %t", id, committed, found))
		}
	}
	return violations
}

func (b *bank) config(name string) coordinator.Config {
	return coordinator.Config{Dir: b.TempDir(), Name: name, Timeout: timeout}
}

func (b *bank) pools(h hook) map[string]*sql.DB { return b.closing(openPools(b.sources, b.options, h)) }

func (b *bank) poolsWith(options sqltx.Options) map[string]*sql.DB {
	return b.closing(openPools(b.sources, options, nil))
}

// closing closes pools at the end of the test.
func (b *bank) closing(pools map[string]*sql.DB) map[string]*sql.DB {
	b.Cleanup(func() {
		for _, db := range pools {
			_ = db.Close() // it fails for connections to a killed server
		}
	})
	return pools
}

func (b *bank) open(config coordinator.Config, pools map[string]*sql.DB) *sqltx.Manager {
	m, err := sqltx.Open(b.Context(), config, pools)
	require.NoError(b, err)
	b.Cleanup(func() { assert.NoError(b, m.Close()) })
	return m
}

// book executes the statements of a transfer.
func book(tx *sqltx.Tx, id int) error {
	amount := 1 + id%7
	for _, name := range []string{"a", "b"} {
		amount = -amount
		if _, err := tx.DB[name].Exec(fmt.Sprintf("UPDATE accounts SET balance = balance + %d WHERE id = %d", amount, id%accounts)); err != nil {
			return err
		}
		if _, err := tx.DB[name].Exec(fmt.Sprintf("INSERT INTO journal VALUES (%d)", id)); err != nil {
			return err
		}
	}
	return nil
}

func move(m *sqltx.Manager, id int, names ...string) error {
	return m.Run(context.Background(), func(_ context.Context, tx *sqltx.Tx) error { return book(tx, id) }, names...)
}
