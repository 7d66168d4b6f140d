package transaction_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"text/tabwriter"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/failedcalls"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/internal/oracle"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

var (
	histories = flag.Int("histories", sample.Few(500), "random histories of each model in the differential tests")
	seed      = flag.Uint64("seed", 1, "seed of the differential tests")
)

// kind is a kind of random histories, with the model that Check uses for them.
type kind struct {
	name    string
	model   transaction.Model
	decoded txn.Model
	untimed bool
}

var kinds = []kind{
	{"list-append", transaction.ListAppend, txn.Lists, false},
	{"rw-register", transaction.RWRegister, txn.Registers, false},
	{"transactions", transaction.Transactions, txn.Registers, false},
	{"list-append without times", transaction.ListAppend, txn.Lists, true},
	{"transactions without times", transaction.Transactions, txn.Registers, true},
}

// small is a random history with the results of the brute force.
type small struct {
	kind    kind
	source  *history.History
	decoded *txn.History
	truth   oracle.Verdicts
}

func newSmall(k kind, source *history.History) (*small, error) {
	h, err := txn.Decode(source, txn.Options{Model: k.decoded, Init: history.Int(0)})
	if err != nil {
		return nil, err
	}
	return &small{k, source, h, oracle.Decide(h)}, nil
}

// balanced draws histories until one is serializable or not, as wanted. After
// some tries it returns the last one. Without this, most histories would be
// serializable.
func (k kind) balanced(rng *rand.Rand, wanted bool) *small {
	const tries = 6
	for i := 1; ; i++ {
		s, err := newSmall(k, oracle.RandomSource(rng, oracle.Shape{Model: k.decoded, Untimed: k.untimed}))
		if err != nil {
			panic(err) // the histories of the oracle are always valid
		}
		if i == tries || s.truth.Holds(isolation.Level{Base: isolation.Serializable}) == wanted {
			return s
		}
	}
}

// tally counts, for each level, the histories in which it holds and those in
// which it is violated. It also counts the decisions of each package.
type tally struct {
	holds, violated map[isolation.Level]int
	by              map[string]int
	histories       int
}

// TestDifferential lets the deciding packages, and Check, decide every level of
// small random histories. It compares them with a brute force over everything
// that is unknown. Package certificate must verify each proof, and a package
// must not leave a level undecided that it should decide.
//
//	go test ./linearizability/transaction -run Differential -histories 100000 -timeout 60m -v
func TestDifferential(t *testing.T) {
	t.Logf("-histories %d -seed %d", *histories, *seed)
	tallies := make([]*tally, len(kinds))
	t.Run("kinds", func(t *testing.T) {
		for i, k := range kinds {
			tallies[i] = &tally{holds: map[isolation.Level]int{}, violated: map[isolation.Level]int{}, by: map[string]int{}}
			t.Run(k.name, func(t *testing.T) {
				t.Parallel()
				rng := rand.New(rand.NewPCG(*seed, uint64(i)))
				for n := range *histories {
					s := k.balanced(rng, n%2 == 0)
					if err := s.compare(tallies[i]); err != nil {
						t.Fatalf("history %d: %s", n, minimal(s, err))
					}
				}
			})
		}
	})
	if t.Failed() {
		return
	}
	for i, k := range kinds {
		tallies[i].require(t, k)
	}
	t.Logf("all agree\n%s", table(tallies))
}

// require fails the test if a level almost always holds or is almost always
// violated, since mistakes would then not be noticed.
func (n *tally) require(t *testing.T, k kind) {
	t.Helper()
	if n.histories == 0 {
		return // not selected by -run
	}
	for _, l := range k.model.Levels(!k.untimed) {
		require.Greater(t, n.holds[l], n.histories/5, "%s: %s", k.name, l)
		require.Greater(t, n.violated[l], n.histories/100, "%s: %s", k.name, l)
	}
}

// table shows in how many histories each level holds.
func table(tallies []*tally) string {
	var b bytes.Buffer
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	row := func(first string, cell func(i int, k kind) string) {
		fmt.Fprint(w, first)
		for i, k := range kinds {
			fmt.Fprint(w, "\t", cell(i, k))
		}
		fmt.Fprintln(w)
	}
	row("holds in", func(_ int, k kind) string { return k.name })
	for _, l := range isolation.Levels() {
		row(l.String(), func(i int, _ kind) string { return fmt.Sprintf("%d of %d", tallies[i].holds[l], tallies[i].histories) })
	}
	for _, by := range engines {
		row("decided by "+by, func(i int, _ kind) string { return fmt.Sprint(tallies[i].by[by]) })
	}
	if err := w.Flush(); err != nil {
		return err.Error()
	}
	return b.String()
}

// minimal leaves out transactions, and then operations, as long as the packages
// still disagree. It returns the remaining history as text.
func minimal(s *small, err error) string {
	for again := true; again; {
		again = false
		for _, fewer := range smaller(s.source) {
			if next, e := newSmall(s.kind, fewer); e == nil {
				if e := next.compare(nil); e != nil {
					s, err, again = next, e, true
					break
				}
			}
		}
	}
	return fmt.Sprintf("%s: %v\n%s", s.kind.name, err, oracle.Format(s.decoded))
}

// smaller returns all histories with one transaction less, or with one
// operation less in a transaction.
func smaller(h *history.History) []*history.History {
	var all []*history.History
	without := func(change func(ops []history.Operation) []history.Operation) {
		all = append(all, &history.History{Name: h.Name, Untimed: h.Untimed, Operations: change(slices.Clone(h.Operations))})
	}
	for i := range h.Operations {
		without(func(ops []history.Operation) []history.Operation { return slices.Delete(ops, i, i+1) })
	}
	for i := range h.Operations {
		op := &h.Operations[i]
		for k := range op.Input.Elems() {
			without(func(ops []history.Operation) []history.Operation {
				ops[i].Input = history.List(slices.Delete(op.Input.Elems(), k, k+1)...)
				if op.Status == history.OK {
					ops[i].Output = history.List(slices.Delete(op.Output.Elems(), k, k+1)...)
				}
				return ops
			})
		}
	}
	return all
}

// compare lets all packages decide. It returns an error that says which of them
// disagrees with the brute force, or which proof is wrong.
func (s *small) compare(n *tally) error {
	if n != nil {
		n.histories++
		for _, l := range s.levels() {
			if s.truth.Holds(l) {
				n.holds[l]++
			} else {
				n.violated[l]++
			}
		}
	}
	o := newOpinions(s)
	if err := o.compare(n); err != nil {
		return err
	}
	return s.askCheck()
}

func (s *small) levels() []isolation.Level { return s.kind.model.Levels(!s.kind.untimed) }

// askCheck compares the verdict of Check with the brute force.
func (s *small) askCheck() error {
	o := transaction.Options{Model: s.kind.model}
	if o.Model != transaction.ListAppend {
		o.Init = history.Int(0)
	}
	s.source.Readings = "initial=default" // as the oracle assumes
	v, err := transaction.Check(context.Background(), s.source, o)
	if err != nil {
		return err
	}
	if len(v.Levels) != len(s.levels()) {
		return fmt.Errorf("Check has %d levels, expected %d", len(v.Levels), len(s.levels()))
	}
	if v.Vacuous() && len(s.source.Operations) > 0 && !failedcalls.AllOfOneKind(s.source) {
		return fmt.Errorf("every kind of transaction has succeeded, and yet Check says: %s", v.Why)
	}
	for _, row := range v.Levels {
		want := engine.Invalid
		if s.truth.Holds(row.Level) {
			want = engine.Valid
		}
		if want == engine.Valid && v.Vacuous() {
			want = engine.Undecided
		}
		if row.Outcome != want || row.Certified == v.Vacuous() {
			return fmt.Errorf("Check says that %s is %s (certified: %t, by %s, %s), the brute force that it is %s", row.Level, row.Outcome, row.Certified, row.Engine, row.Why, want)
		}
	}
	if v.Why != "" && !v.Vacuous() {
		return fmt.Errorf("Check decides every level, and yet says: %s", v.Why)
	}
	return nil
}
