//go:build linux

package transfer

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/twopc/sqltx"
)

// The statement is executed without a context, and waits for a locked row.
func TestAStatementOfThePoolEndsWithItsTransaction(t *testing.T) {
	eachBank(t, func(b *bank) {
		const update = "UPDATE accounts SET balance = balance WHERE id = 1"
		pg, _ := b.names()
		pools := b.pools(nil)
		m := b.open(b.config(""), pools)
		stmt, err := pools[pg].Prepare(update)
		require.NoError(b, err)
		defer func() { require.NoError(b, stmt.Close()) }()
		execute := func(_ context.Context, tx *sqltx.Tx) error {
			_, err := tx.DB[pg].Stmt(stmt).Exec()
			return err
		}
		// After this, the connection has the statement in its cache.
		require.NoError(b, m.Run(b.Context(), execute))

		holder, err := b.pg.Begin()
		require.NoError(b, err)
		defer func() { require.NoError(b, holder.Rollback()) }()
		_, err = holder.Exec(update)
		require.NoError(b, err)

		ctx, cancel := context.WithTimeout(b.Context(), time.Second)
		defer cancel()
		ended := make(chan error, 1)
		go func() { ended <- m.Run(ctx, execute) }()
		select {
		case err := <-ended:
			require.ErrorIs(b, err, context.DeadlineExceeded)
		case <-time.After(timeout):
			require.FailNow(b, "Run waits for the row beyond its deadline")
		}
	})
}
