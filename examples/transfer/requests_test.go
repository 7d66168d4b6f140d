//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// The requests decide the rate in bench/sqltx. Recovery sends requests meanwhile,
// so the smallest count is that of the transfer.
func TestRequestsOfATransfer(t *testing.T) {
	for driver, inPostgres := range map[string]int64{"postgres": 5, "pgx": 6} {
		t.Run(driver, func(t *testing.T) {
			needServers(t)
			pg, my := newBalancer(t, postgres), newBalancer(t, mariadb)
			b := newBankAt(t, source{driver, pg.DSN}, my.source)
			b.sources = [2]source{b.sources[1], b.sources[0]}
			var requests atomic.Int64
			for _, address := range []*balancer{pg, my} {
				address.admit(func(string) bool { return requests.Add(1) > 0 })
			}
			m := b.open(b.config(""), b.pools(nil))
			fewest := int64(100)
			for id := range 20 {
				requests.Store(0)
				require.NoError(t, move(m, id))
				fewest = min(fewest, requests.Load())
			}
			inMySQL := int64(5) // XA START, two statements, the prepare, XA COMMIT
			if *useMySQL {
				inMySQL += 2 // the marker, and XA END
			}
			require.Equal(t, inPostgres+inMySQL, fewest)
		})
	}
}

// MariaDB ends and prepares a branch in one compound statement.
func TestCompoundStatementInAnySession(t *testing.T) {
	if *useMySQL {
		t.Skip("MySQL has no compound statements outside of stored programs")
	}
	b := newBank(t)
	b.sources[1].DSN = strings.Replace(b.sources[1].DSN, "/tenet?", "/?", 1) + "&sql_mode=ORACLE"
	pools := b.pools(nil)
	require.ErrorContains(t, b.refusal(pools), "name another as schema.table", "the session has no default database")
	pools = map[string]*sql.DB{"a": pools["a"], "b": b.poolsWith(sqltx.Options{MarkerTable: "tenet.markers"})["b"]}
	require.NoError(t, b.open(b.config(""), pools).Run(t.Context(), func(_ context.Context, tx *sqltx.Tx) error {
		_, err := tx.DB["b"].Exec("INSERT INTO tenet.journal VALUES (1)")
		return err
	}))
	require.Equal(t, []int{1}, b.ints(b.my, "SELECT id FROM journal"))
}

// With lib/pq, one request has the statement for the receipt and the prepare.
func TestFailuresInsideOneRequest(t *testing.T) {
	b := newBank(t)
	b.sources[0].Driver = "postgres"
	b.exec(b.pg, "CREATE FUNCTION divide() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM 1 / NEW.id; RETURN NULL; END'",
		"CREATE CONSTRAINT TRIGGER divide AFTER INSERT ON journal INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION divide()")
	defer b.exec(b.pg, "DROP FUNCTION divide CASCADE")
	m := b.open(b.config(""), b.pools(nil))

	err := move(m, 0)
	require.ErrorIs(t, err, coordinator.ErrAborted)
	require.ErrorContains(t, err, "division by zero")

	require.NoError(t, m.Run(t.Context(), func(_ context.Context, tx *sqltx.Tx) error {
		_, err := tx.DB["a"].Exec("DEALLOCATE ALL")
		return errors.Join(err, book(tx, 1))
	}))
	require.NoError(t, move(m, 2))
	require.Empty(t, b.audit(outcomes{0: false, 1: true, 2: true}))
}
