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
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/lib/pq"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// connections is what sqltx uses at PostgreSQL's default max_connections. Each
// variant has that many.
const connections = 50

var (
	rounds   = flag.Int("rounds", 7, "measurements of each variant")
	duration = flag.Duration("duration", 2*time.Second, "length of a measurement")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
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
	dir, err := os.MkdirTemp("", "tenet-bench-")
	if err != nil {
		return err
	}
	defer closing(func() error { return os.RemoveAll(dir) })

	pgConnector, err := pq.NewConnector(postgres.DSN)
	if err != nil {
		return err
	}
	myConnector, err := mysql.MySQLDriver{}.OpenConnector(mariadb.DSN)
	if err != nil {
		return err
	}
	b := bank{pg: limit(sql.OpenDB(pgConnector)), my: limit(sql.OpenDB(myConnector))}
	if err := errors.Join(create(b.pg, "generate_series(0, 199) seq"), create(b.my, "seq_0_to_199")); err != nil {
		return err
	}
	if b.plain, err = open(filepath.Join(dir, "plain"), pgConnector, myConnector, sqltx.Options{}); err != nil {
		return err
	}
	defer closing(b.plain.Close)
	if b.marked, err = open(filepath.Join(dir, "marked"), pgConnector, myConnector, sqltx.Options{MarkerTable: "markers"}); err != nil {
		return err
	}
	defer closing(b.marked.Close)
	fmt.Println("| callers | without a log, transfers/s | sqltx | ratio (range) | sqltx with markers | ratio (range) |\n|---|---|---|---|---|---|")
	return errors.Join(b.compare(16), b.compare(200))
}

func limit(db *sql.DB) *sql.DB {
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db
}

func create(db *sql.DB, ids string) error {
	for _, statement := range []string{
		"CREATE TABLE markers (branch VARCHAR(64) PRIMARY KEY)",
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

type bank struct {
	pg, my *sql.DB
	// The managers have pools of their own.
	plain, marked *sqltx.Manager
}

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

// compare alternates between the variants, and prints medians. Round 0 warms up.
func (b bank) compare(callers int) error {
	variants := []func(account int) error{
		b.withoutLog,
		func(account int) error { return withLog(b.plain, account) },
		func(account int) error { return withLog(b.marked, account) },
	}
	rates := make([][]float64, len(variants))
	for round := range max(*rounds, 1) + 1 {
		for i, variant := range variants {
			r, err := rate(callers, variant)
			if err != nil {
				return err
			}
			if round > 0 {
				rates[i] = append(rates[i], r)
			}
		}
		if err := b.awaitSweep(); err != nil {
			return err
		}
	}
	fmt.Printf("| %d | %.0f |", callers, median(rates[0]))
	for _, measured := range rates[1:] {
		var ratios []float64
		for round, r := range measured {
			ratios = append(ratios, r/rates[0][round])
		}
		fmt.Printf(" %.0f | %.2f (%.2f to %.2f) |", median(measured), median(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	fmt.Println()
	return nil
}

// awaitSweep keeps the deletion of the last markers from slowing the baseline.
func (b bank) awaitSweep() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, db := range []*sql.DB{b.pg, b.my} {
		for left := 1; left > 0; time.Sleep(20 * time.Millisecond) {
			if err := db.QueryRowContext(ctx, "SELECT COUNT(*) FROM markers").Scan(&left); err != nil {
				return fmt.Errorf("wait for the deletion of markers: %w", err)
			}
		}
	}
	return nil
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// rate returns transfers per second. Each caller has its own account.
func rate(callers int, transfer func(account int) error) (float64, error) {
	var count atomic.Int64
	var calls sync.WaitGroup
	errs, start := make([]error, callers), time.Now()
	for i := range callers {
		calls.Go(func() {
			for errs[i] == nil && time.Since(start) < *duration {
				if err := transfer(i); errors.Is(err, coordinator.ErrOverloaded) {
					time.Sleep(100 * time.Millisecond)
				} else {
					errs[i] = err
					count.Add(1)
				}
			}
		})
	}
	calls.Wait()
	return float64(count.Load()) / time.Since(start).Seconds(), cmp.Or(errs...)
}
