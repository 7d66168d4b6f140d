//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/jmoiron/sqlx"
	"github.com/stretchr/testify/require"
	gormpostgres "gorm.io/driver/postgres"
	"gorm.io/gorm"

	"github.com/tenet-go/tenet/twopc/sqltx"
)

// These are the examples of docs/build/transactions.md.

// An entry is a row of the journal.
type entry struct {
	ID int `db:"id"`
}

func (entry) TableName() string { return "journal" }

// useToolkit commits one transaction and aborts another. insert writes the entry
// in PostgreSQL.
func (b *bank) useToolkit(pools map[string]*sql.DB, insert func(context.Context, *sqltx.Tx, int) error) {
	m := b.open(b.config(""), pools)
	want := outcomes{1: true, 2: false}
	for id, commits := range want {
		err := m.Run(b.Context(), func(ctx context.Context, tx *sqltx.Tx) error {
			require.NoError(b, insert(ctx, tx, id))
			if !commits {
				return errLost
			}
			_, err := tx.DB["b"].Exec("INSERT INTO journal VALUES (?)", id)
			return err
		})
		require.Equal(b, commits, err == nil, err)
	}
	require.Empty(b, b.audit(want))
	require.NoError(b, m.Shutdown(b.Context()))
}

// sqlcQueries makes the calls of the code that sqlc generates with
// emit_prepared_queries. It is written by hand, so that the tests need no sqlc.
type sqlcQueries struct {
	tx           *sql.Tx
	addEntryStmt *sql.Stmt
}

func (q *sqlcQueries) WithTx(tx *sql.Tx) *sqlcQueries {
	return &sqlcQueries{tx: tx, addEntryStmt: q.addEntryStmt}
}

func (q *sqlcQueries) AddEntry(ctx context.Context, id int) error {
	_, err := q.tx.StmtContext(ctx, q.addEntryStmt).ExecContext(ctx, id)
	return err
}

func TestWithSqlc(t *testing.T) {
	b := newBank(t)
	pools := b.pools(nil)
	stmt, err := pools["a"].Prepare("INSERT INTO journal VALUES ($1)")
	require.NoError(t, err)
	queries := &sqlcQueries{addEntryStmt: stmt}
	b.useToolkit(pools, func(ctx context.Context, tx *sqltx.Tx, id int) error {
		return queries.WithTx(tx.DB["a"]).AddEntry(ctx, id)
	})
}

func TestWithSqlx(t *testing.T) {
	b := newBank(t)
	pools := b.pools(nil)
	db := sqlx.NewDb(pools["a"], "pgx")
	b.useToolkit(pools, func(ctx context.Context, tx *sqltx.Tx, id int) error {
		branch := &sqlx.Tx{Tx: tx.DB["a"], Mapper: db.Mapper}
		query, args, err := db.BindNamed("INSERT INTO journal VALUES (:id) RETURNING id", entry{id})
		if err != nil {
			return err
		}
		var inserted entry
		return branch.GetContext(ctx, &inserted, query, args...)
	})
}

func TestWithGORM(t *testing.T) {
	b := newBank(t)
	pools := b.pools(nil)
	db, err := gorm.Open(gormpostgres.New(gormpostgres.Config{Conn: pools["a"]}))
	require.NoError(t, err)
	b.useToolkit(pools, func(ctx context.Context, tx *sqltx.Tx, id int) error {
		branch := db.WithContext(ctx)
		branch.Statement.ConnPool = tx.DB["a"]
		return branch.Create(&entry{id}).Error
	})
	require.NoError(t, db.First(new(entry)).Error, "db still uses its pool")
}

func TestWithPgxpool(t *testing.T) {
	b := newBank(t)
	pool, err := pgxpool.New(t.Context(), postgres.DSN)
	require.NoError(t, err)
	t.Cleanup(pool.Close)

	db := sqltx.OpenDB(stdlib.GetPoolConnector(pool), sqltx.Options{})
	db.SetMaxIdleConns(0) // the pgxpool keeps them
	db.SetMaxOpenConns(int(pool.Config().MaxConns) - 1)

	t.Cleanup(func() { _ = db.Close() })
	pools := b.pools(nil)
	require.NoError(t, pools["a"].Close())
	pools["a"] = db
	b.useToolkit(pools, func(ctx context.Context, tx *sqltx.Tx, id int) error {
		_, err := tx.DB["a"].ExecContext(ctx, "INSERT INTO journal VALUES ($1)", id)
		return err
	})
}
