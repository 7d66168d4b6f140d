//go:build linux

package transfer

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// These tests follow the manual's advice for ErrUnknown. The request IDs are in
// the journal of database a, which is PostgreSQL or MariaDB.

var errDuplicate = errors.New("an earlier attempt has committed")

// runOnce commits work, unless a transaction with the same ID has committed.
func (b *bank) runOnce(ctx context.Context, m *sqltx.Manager, id int, work func(*sqltx.Tx) error) error {
	insertID := "INSERT INTO journal VALUES ($1)"
	if b.sources[0].Driver == "mysql" {
		insertID = "INSERT INTO journal VALUES (?)"
	}
	err := m.Run(ctx, func(ctx context.Context, tx *sqltx.Tx) error {
		_, err := tx.DB["a"].ExecContext(ctx, insertID, id)
		if isDuplicateKey(err) {
			return errDuplicate
		}
		if err != nil {
			return err
		}
		return work(tx)
	})
	if errors.Is(err, errDuplicate) {
		return nil
	}
	return err
}

func isDuplicateKey(err error) bool {
	if e, is := errors.AsType[*pgconn.PgError](err); is {
		return e.Code == "23505"
	}
	e, is := errors.AsType[*mysql.MySQLError](err)
	return is && e.Number == 1062
}

// deposit adds 1 to account 0 in both databases. It is not idempotent.
func deposit(tx *sqltx.Tx) error {
	for _, name := range []string{"a", "b"} {
		if _, err := tx.DB[name].Exec("UPDATE accounts SET balance = balance + 1 WHERE id = 0"); err != nil {
			return err
		}
	}
	return nil
}

func (b *bank) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(b.Context(), d)
	b.Cleanup(cancel)
	return ctx
}

// doubtDeposit begins a fault just before a deposit commits.
func (b *bank) doubtDeposit(m *sqltx.Manager, fault func()) {
	// The deadline leaves a slow machine the time to prepare both branches, and
	// comes before the takeover by another node, after 5 s.
	err := b.runOnce(b.within(3*time.Second), m, 1, func(tx *sqltx.Tx) error {
		defer fault()
		return deposit(tx)
	})
	require.ErrorIs(b, err, coordinator.ErrUnknown)
	require.Empty(b, b.ints(b.sources[0].open(b.T), "SELECT id FROM journal"), "a query does not see a prepared branch")
}

// retryDeposit repeats the deposit until it succeeds.
func (b *bank) retryDeposit(m *sqltx.Manager) {
	b.await("the retry succeeds", func() bool { return b.runOnce(b.within(time.Second), m, 1, deposit) == nil })
}

func (b *bank) requireOneDeposit() {
	b.settle()
	const balance = "SELECT balance FROM accounts WHERE id = 0"
	require.Equal(b, []int{opening + 1}, b.ints(b.pg, balance))
	require.Equal(b, []int{opening + 1}, b.ints(b.my, balance))
}

func inBothOrders(t *testing.T, test func(*bank)) {
	t.Run("ID in PostgreSQL", func(t *testing.T) { test(newBank(t)) })
	t.Run("ID in MariaDB", func(t *testing.T) {
		b := newBank(t)
		b.sources = [2]source{b.sources[1], b.sources[0]}
		test(b)
	})
}

// The first attempt commits in the end.
func TestARequestIDMakesARetrySafeOnASlowDisk(t *testing.T) {
	inBothOrders(t, func(b *bank) {
		disk := disktest.New(1)
		m := b.open(coordinator.Config{Folder: disk.Folder(), Timeout: timeout}, b.pools(nil))
		defer disk.Resume()
		b.doubtDeposit(m, func() { disk.Stall("*.wal") })

		// Another process retries, and waits for the lock of the ID. Its abort says
		// nothing about the first attempt.
		other := b.open(b.config("other"), b.pools(nil))
		require.ErrorIs(b, b.runOnce(b.within(300*time.Millisecond), other, 1, deposit), coordinator.ErrAborted)
		disk.Resume()
		b.retryDeposit(other)
		b.retryDeposit(m)
		b.requireOneDeposit()
	})
}

// The first attempt is aborted by the nodes that take over.
func TestARequestIDMakesARetrySafeAfterALeaderChange(t *testing.T) {
	inBothOrders(t, func(b *bank) {
		network, peers := transporttest.NewLocal(1), replicated.Peers{1: "n1:1", 2: "n2:1", 3: "n3:1"}
		nodes := map[machine.NodeID]*sqltx.Manager{}
		for _, id := range peers.IDs() {
			config := b.config("")
			config.Replicated = &replicated.Config{ID: id, Peers: peers, Network: network.Host(fmt.Sprint("n", id)), SegmentBytes: 1 << 20}
			nodes[id] = b.open(config, b.pools(nil))
		}
		var leader machine.NodeID
		b.await("there is a leader", func() bool {
			status, err := nodes[1].Node().Status()
			require.NoError(b, err)
			leader = status.Leader
			return leader != 0
		})

		b.doubtDeposit(nodes[leader], func() { network.Isolate(fmt.Sprint("n", leader)) })
		b.retryDeposit(nodes[leader%3+1])
		network.Rejoin(fmt.Sprint("n", leader))
		b.retryDeposit(nodes[leader]) // which waits until that node has caught up
		b.requireOneDeposit()
	})
}
