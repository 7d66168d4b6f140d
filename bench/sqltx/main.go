// Command sqltx compares twopc/sqltx with the same SQL statements without a
// coordinator, for Tenet's own tests. README.md has the method.
package main

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/lib/pq"

	"github.com/tenet-go/tenet/bench/internal/turns"
	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// connections is what sqltx uses at PostgreSQL's default max_connections. Each
// variant has that many.
const connections = 50

// accounts is the number of rows in each database. Each caller needs its own.
const accounts = 200

var (
	rounds   = flag.Int("rounds", 7, "measurements of each variant")
	duration = flag.Duration("duration", 2*time.Second, "length of a measurement")
	loads    = flag.String("callers", "16,200", "the numbers of callers")
)

const (
	baseline = "without a log"
	plain    = "sqltx"
	marked   = "sqltx, markers in both"
)

// job is a row of the table. A child process measures it.
type job struct {
	Variant           string
	Callers           int
	Postgres, MariaDB string // the DSNs
}

func main() {
	flag.Parse()
	var err error
	if j, isChild := turns.Job[job](); isChild {
		err = serve(j)
	} else {
		err = run()
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	counts, err := turns.Counts(*loads, accounts)
	if err != nil {
		return fmt.Errorf("-callers %w", err)
	}
	closing := func(f func() error) { err = errors.Join(err, f()) }
	postgres, err := sqlserver.Postgres("postgres", "max_prepared_transactions=100", "max_connections=200")
	if err != nil {
		return err
	}
	defer closing(postgres.Close)
	mariadb, err := sqlserver.MariaDB("mysql", "max-connections=200")
	if err != nil {
		return err
	}
	defer closing(mariadb.Close)
	if err := create(postgres, fmt.Sprintf("generate_series(0, %d) seq", accounts-1)); err != nil {
		return err
	}
	if err := create(mariadb, fmt.Sprintf("seq_0_to_%d", accounts-1)); err != nil {
		return err
	}

	fmt.Printf("| callers | variant | %s |\n|--:|---|%s|\n", turns.Headings, turns.Rule)
	for _, callers := range counts {
		var jobs []job
		for _, variant := range []string{baseline, plain, marked} {
			jobs = append(jobs, job{variant, callers, postgres.DSN, mariadb.DSN})
		}
		all, err := turns.Alternate(context.Background(), turns.Plan{Rounds: max(*rounds, 1), Length: *duration}, jobs)
		if err != nil {
			return err
		}
		for i, j := range jobs {
			fmt.Printf("| %d | %s | %s |\n", callers, j.Variant, all[i].Cells(all[0]))
		}
	}
	return nil
}

// serve runs the callers of a job, in a child process.
func serve(j job) (err error) {
	closing := func(f func() error) { err = errors.Join(err, f()) }
	pgConnector, err := pq.NewConnector(j.Postgres)
	if err != nil {
		return err
	}
	myConnector, err := mysql.MySQLDriver{}.OpenConnector(j.MariaDB)
	if err != nil {
		return err
	}
	b := bank{pg: limit(sql.OpenDB(pgConnector)), my: limit(sql.OpenDB(myConnector))}
	if j.Variant == baseline {
		return b.serve(j.Callers, b.withoutLog)
	}

	dir, err := os.MkdirTemp("", "tenet-bench-")
	if err != nil {
		return err
	}
	defer closing(func() error { return os.RemoveAll(dir) })
	var options sqltx.Options
	if j.Variant == marked {
		options.MarkerTable = "tenet_markers" // MariaDB has it by default
	}
	manager, err := open(filepath.Join(dir, "log"), pgConnector, myConnector, options)
	if err != nil {
		return err
	}
	defer closing(manager.Close)
	return b.serve(j.Callers, func(account int) error { return withLog(manager, account) })
}

func limit(db *sql.DB) *sql.DB {
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db
}

func create(server *sqlserver.Server, ids string) error {
	db, err := sql.Open(server.Driver, server.DSN)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	for _, statement := range []string{
		"CREATE TABLE tenet_markers (branch VARCHAR(64) PRIMARY KEY)",
		"CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT)",
		"INSERT INTO accounts SELECT seq, 0 FROM " + ids,
	} {
		if _, err := db.Exec(statement); err != nil {
			return err
		}
	}
	return nil
}

func open(dir string, pg, my driver.Connector, options sqltx.Options) (*sqltx.Manager, error) {
	pools := map[string]*sql.DB{"a": limit(sqltx.OpenDB(pg, options)), "b": limit(sqltx.OpenDB(my, options))}
	return sqltx.Open(context.Background(), coordinator.Config{Dir: dir, Name: dir}, pools)
}

// bank has plain pools of both databases. A manager has pools of its own.
type bank struct{ pg, my *sql.DB }

func update(account, amount int) string {
	return fmt.Sprintf("UPDATE accounts SET balance = balance + %d WHERE id = %d", amount, account)
}

func withLog(m *sqltx.Manager, account int) error {
	return m.Run(context.Background(), func(ctx context.Context, tx *sqltx.Tx) error {
		if _, err := tx.DB["a"].ExecContext(ctx, update(account, -1)); err != nil {
			return err
		}
		_, err := tx.DB["b"].ExecContext(ctx, update(account, 1))
		return err
	})
}

func (b bank) withoutLog(account int) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second) // the default of sqltx
	defer cancel()
	pg, err := b.pg.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = pg.Close() }()
	my, err := b.my.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = my.Close() }()
	id := fmt.Sprintf("'%d'", account)
	for _, s := range []struct {
		conn  *sql.Conn
		query string
	}{
		{pg, "BEGIN"}, {my, "XA START " + id},
		{pg, update(account, -1)}, {my, update(account, 1)},
		{pg, "PREPARE TRANSACTION " + id}, {my, "XA END " + id}, {my, "XA PREPARE " + id},
		{pg, "COMMIT PREPARED " + id}, {my, "XA COMMIT " + id},
	} {
		if _, err := s.conn.ExecContext(ctx, s.query); err != nil {
			return fmt.Errorf("%s: %w", s.query, err)
		}
	}
	return nil
}

// serve measures the turns of one variant.
func (b bank) serve(callers int, transfer func(account int) error) error {
	return turns.Serve(func(length time.Duration) (turns.Sample, error) {
		sample, err := turns.Measure(func() ([]time.Duration, error) { return load(callers, length, transfer) })
		if err != nil {
			return sample, err
		}
		return sample, b.awaitSweep()
	})
}

// awaitSweep keeps the deletion of the last markers from slowing the baseline.
func (b bank) awaitSweep() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, db := range []*sql.DB{b.pg, b.my} {
		for left := 1; left > 0; time.Sleep(20 * time.Millisecond) {
			if err := db.QueryRowContext(ctx, "SELECT COUNT(*) FROM tenet_markers").Scan(&left); err != nil {
				return fmt.Errorf("wait for the deletion of markers: %w", err)
			}
		}
	}
	return nil
}

// load makes transfers for a time, and returns the latency of each. Each caller
// has its own account.
func load(callers int, length time.Duration, transfer func(account int) error) ([]time.Duration, error) {
	var calls sync.WaitGroup
	latencies := make([][]time.Duration, callers)
	errs, start := make([]error, callers), time.Now()
	for i := range callers {
		calls.Go(func() {
			for errs[i] == nil && time.Since(start) < length {
				called := time.Now()
				if err := transfer(i); errors.Is(err, coordinator.ErrOverloaded) {
					time.Sleep(100 * time.Millisecond)
				} else {
					errs[i] = err
					latencies[i] = append(latencies[i], time.Since(called))
				}
			}
		})
	}
	calls.Wait()
	return slices.Concat(latencies...), cmp.Or(errs...)
}
