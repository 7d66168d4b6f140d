// Command transfer moves money from an account in PostgreSQL to one in MySQL or
// MariaDB, and prints both balances. Its first run opens each account with 100.
package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/tenet-go/tenet/examples/transfer"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

func main() {
	postgresDSN := flag.String("postgres", "", "`DSN`, such as postgres://user:password@localhost/bank")
	mysqlDSN := flag.String("mysql", "", "`DSN`, such as user:password@tcp(localhost)/bank")
	dir := flag.String("dir", "data", "data `directory` of the coordinator")
	amount := flag.Int("amount", 30, "amount to move")
	flag.Parse()
	if *postgresDSN == "" || *mysqlDSN == "" {
		log.Fatal("missing database: set -postgres and -mysql")
	}
	ctx := context.Background()
	postgresConfig := must(pgx.ParseConfig(*postgresDSN))
	mysqlConnector := must(mysql.NewConnector(must(mysql.ParseDSN(*mysqlDSN))))

	checking := sqltx.OpenDB(stdlib.GetConnector(*postgresConfig), sqltx.Options{})
	savings := sqltx.OpenDB(mysqlConnector, sqltx.Options{})
	m, err := sqltx.Open(ctx, coordinator.Config{Dir: *dir, Name: "bank"},
		map[string]*sql.DB{"checking": checking, "savings": savings})
	if err != nil {
		log.Fatal(err)
	}
	must(checking.Exec(transfer.Schema))
	must(checking.Exec("INSERT INTO accounts VALUES (1, 100) ON CONFLICT DO NOTHING"))
	must(savings.Exec(transfer.Schema))
	must(savings.Exec("INSERT IGNORE INTO accounts VALUES (1, 100)"))

	err = transfer.Move(ctx, m, 1, *amount)
	// After ErrUnknown, the balances would not show a transfer that commits later.
	if !errors.Is(err, coordinator.ErrUnknown) {
		fmt.Println("checking", must(balance(checking)), "savings", must(balance(savings)))
	}
	if err := errors.Join(err, m.Shutdown(ctx)); err != nil {
		log.Fatal(err)
	}
}

func balance(db *sql.DB) (n int, err error) {
	err = db.QueryRow("SELECT balance FROM accounts WHERE id = 1").Scan(&n)
	return n, err
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
