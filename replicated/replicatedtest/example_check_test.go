package replicatedtest_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// This is the example of docs/check/state-machine.md.

type payment struct {
	From, To string
	Amount   int
}

var payments replicated.Typed[payment, int]

// wallets has a balance for each name. Only the bank can pay what it does not have.
type wallets struct {
	replicated.Value[map[string]int]
}

func (w *wallets) Apply(_ uint64, command string) string { return payments.Apply(command, w.pay) }

func (w *wallets) pay(p payment) (int, error) {
	if p.Amount <= 0 || w.State[p.To] > math.MaxInt-p.Amount {
		return 0, errors.New("invalid amount")
	}
	if p.From != "bank" {
		if w.State[p.From] < p.Amount {
			return 0, errors.New("insufficient funds")
		}
		w.State[p.From] -= p.Amount
	}
	w.State[p.To] += p.Amount
	return w.State[p.To], nil
}

func (w *wallets) noOverdraft() error {
	for name, balance := range w.State {
		if balance < 0 {
			return fmt.Errorf("%s has %d", name, balance)
		}
	}
	return nil
}

var simulation = replicatedtest.Simulation[*wallets]{
	App: func() *wallets { return new(wallets) },
	Command: func(r *rand.Rand) string {
		names := []string{"bank", "ann", "bob"}
		command, _ := payments.Encode(payment{From: names[r.IntN(3)], To: names[r.IntN(3)], Amount: 1 + r.IntN(100)})
		return command
	},
	Invariant:  (*wallets).noOverdraft,
	EdgeValues: true,
	Rejected:   replicatedtest.TypedRejection,
}

func TestWallets(t *testing.T) { replicatedtest.Check(t, simulation) }

func FuzzWallets(f *testing.F) { replicatedtest.Check(f, simulation) }
