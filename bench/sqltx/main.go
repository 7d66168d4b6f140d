// Command sqltx compares twopc/sqltx with the same SQL statements without a
// coordinator, for Tenet's own tests. README.md has the method.
package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// connections is what sqltx uses at PostgreSQL's default max_connections.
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
	postgres, err := sqlserver.Postgres("postgres", "max_prepared_transactions=100")
	if err != nil {
		return err
	}
	defer closing(postgres.Close)
	mariadb, err := sqlserver.MariaDB("mysql")
	if err != nil {
		return err
	}
	defer closing(mariadb.Close)
	dir, err := os.MkdirTemp("", "tenet-bench-")
	if err != nil {
		return err
	}
	defer closing(func() error { return os.RemoveAll(dir) })

	var b bank
	if b.pg, err = open(postgres, "generate_series(0, 199) seq"); err != nil {
		return err
	}
	if b.my, err = open(mariadb, "seq_0_to_199"); err != nil {
		return err
	}
	b.manager, err = sqltx.Open(context.Background(), coordinator.Config{Dir: dir}, map[string]*sql.DB{"a": b.pg, "b": b.my})
	if err != nil {
		return err
	}
	defer closing(b.manager.Close)
	fmt.Println("| callers | without a log, transfers/s | sqltx, transfers/s | ratio | range of ratios |\n|---|---|---|---|---|")
	return errors.Join(b.compare(16), b.compare(200))
}

func open(s *sqlserver.Server, ids string) (*sql.DB, error) {
	db, err := sql.Open(s.Driver, s.DSN)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections + 1) // sqltx reserves one
	db.SetMaxIdleConns(connections)
	if _, err = db.Exec("CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT)"); err == nil {
		_, err = db.Exec("INSERT INTO accounts SELECT seq, 0 FROM " + ids)
	}
	return db, err
}

type bank struct {
	pg, my  *sql.DB
	manager *sqltx.Manager
}

func update(account, amount int) string {
	return fmt.Sprintf("UPDATE accounts SET balance = balance + %d WHERE id = %d", amount, account)
}

func (b bank) withLog(account int) error {
	return b.manager.Run(context.Background(), func(ctx context.Context, tx *sqltx.Tx) error {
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
	var without, with, ratios []float64
	for round := range max(*rounds, 1) + 1 {
		x, err := rate(callers, b.withoutLog)
		if err != nil {
			return err
		}
		y, err := rate(callers, b.withLog)
		if err != nil {
			return err
		}
		if round > 0 {
			without, with, ratios = append(without, x), append(with, y), append(ratios, y/x)
		}
	}
	fmt.Printf("| %d | %.0f | %.0f | %.2f | %.2f to %.2f |\n", callers, median(without), median(with), median(ratios), slices.Min(ratios), slices.Max(ratios))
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
