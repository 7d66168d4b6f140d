// Package wallet checks the history of concurrent clients of a wallet in bbolt
// against Wallet.tla.
package wallet

import (
	"encoding/binary"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	bolt "go.etcd.io/bbolt"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/page"
	"github.com/tenet-go/tenet/linearizability/tlamodel"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var name = []byte("balance") // of the bucket and of its only key

type wallet struct {
	db *bolt.DB
	// If between is set, withdraw has a bug: it reads in one transaction, calls
	// between, and writes in another.
	between func()
}

func open(t *testing.T) *wallet {
	db, err := bolt.Open(filepath.Join(t.TempDir(), "wallet.db"), 0o600, &bolt.Options{NoSync: true})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close()) })
	require.NoError(t, db.Update(func(tx *bolt.Tx) error {
		if _, err := tx.CreateBucket(name); err != nil {
			return err
		}
		return put(tx, 0)
	}))
	return &wallet{db: db}
}

func get(tx *bolt.Tx) int64 { return int64(binary.BigEndian.Uint64(tx.Bucket(name).Get(name))) }

func put(tx *bolt.Tx, n int64) error {
	return tx.Bucket(name).Put(name, binary.BigEndian.AppendUint64(nil, uint64(n)))
}

func (w *wallet) deposit(c *history.Client, amount int64) {
	c.Invoke("deposit", history.Nil, history.Int(amount))
	complete(c, history.Nil, w.db.Update(func(tx *bolt.Tx) error { return put(tx, get(tx)+amount) }))
}

func (w *wallet) balance(c *history.Client) {
	c.Invoke("balance", history.Nil, history.Nil)
	var n int64
	err := w.db.View(func(tx *bolt.Tx) error { n = get(tx); return nil })
	complete(c, history.Int(n), err)
}

func (w *wallet) withdraw(c *history.Client, amount int64) {
	c.Invoke("withdraw", history.Nil, history.Int(amount))
	read, result := get, history.String("insufficient")
	if w.between != nil {
		var stale int64
		if err := w.db.View(func(tx *bolt.Tx) error { stale = get(tx); return nil }); err != nil {
			c.Fail(history.Nil)
			return
		}
		w.between()
		read = func(*bolt.Tx) int64 { return stale }
	}
	err := w.db.Update(func(tx *bolt.Tx) error {
		left := read(tx) - amount
		if left < 0 {
			return nil
		}
		result = history.Int(left)
		return put(tx, left)
	})
	complete(c, result, err)
}

// complete records a result. After an error the outcome is unknown.
func complete(c *history.Client, result history.Value, err error) {
	if err != nil {
		c.Info()
		return
	}
	c.OK(result)
}

func check(t *testing.T, h *history.History) *linearizability.Verdict {
	object, err := tlamodel.Load(os.DirFS("."), "Wallet.tla", "")
	require.NoError(t, err)
	verdict, err := object.Check(t.Context(), h, linearizability.Options{})
	require.NoError(t, err)
	require.True(t, verdict.Certified, verdict.Why)
	return verdict
}

func TestWalletIsLinearizable(t *testing.T) {
	w, r := open(t), history.NewRecorder()
	var clients sync.WaitGroup
	for seed := range uint64(4) {
		clients.Go(func() {
			c, rng := r.Client(), rand.New(rand.NewPCG(seed, 0))
			for range 100 {
				w.deposit(c, 1+rng.Int64N(9))
				w.withdraw(c, 1+rng.Int64N(12))
				w.balance(c)
			}
		})
	}
	clients.Wait()
	verdict := check(t, r.History())
	require.Equal(t, engine.Valid, verdict.Outcome)
	require.Equal(t, 1200, verdict.Known)
}

func TestLostUpdateIsFound(t *testing.T) {
	w, r := open(t), history.NewRecorder()
	alice, bob := r.Client(), r.Client()
	w.deposit(alice, 10)
	// Bob's withdrawal runs between the two transactions of Alice's.
	buggy := &wallet{db: w.db, between: func() { w.withdraw(bob, 3) }}
	buggy.withdraw(alice, 4)

	h := r.History()
	verdict := check(t, h)
	require.Equal(t, engine.Invalid, verdict.Outcome)
	e := verdict.Explanation
	var report strings.Builder
	require.NoError(t, page.Text(&report, page.Page{History: h, Verdict: "invalid", Witness: e.Part.Ops, Earliest: e.Earliest}))
	t.Logf("\n%s\n%s", e.Sentence, &report)
	require.Equal(t, "withdraw 4 -> 6 (process 0) cannot be placed: when it ran, the Wallet could only be balance = 7 or balance = 10,"+
		" and no order that goes on from there explains the other results.", e.Sentence)
}
