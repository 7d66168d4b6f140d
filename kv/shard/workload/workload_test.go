package workload

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/linearizability/engine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// mistake is what a toy store does wrong.
type mistake int

const (
	none mistake = iota
	// readCommitted reads the newest values, and commits whatever was read.
	readCommitted
	// snapshotIsolation checks only the keys that are written.
	snapshotIsolation
	// phantoms checks only the keys that were found.
	phantoms
	// laggingShards lets readers see each shard as it was some time ago.
	laggingShards
	// staleViews lets readers see the state after their client's last
	// transaction that could write. Only real time tells that this is wrong.
	staleViews
	// deniedCommits says of some commits that they have had no effect.
	deniedCommits
)

// toy is a store in memory, with optimistic transactions that take some time.
type toy struct {
	mistake mistake
	mu      sync.Mutex
	random  *rand.Rand
	// states has the state after each commit.
	states []map[string]kv.Pair
}

func (s *toy) draw(n int) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.random.IntN(n)
}

func (s *toy) last() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.states) - 1
}

func (s *toy) pairs(at int, span kv.Span) (found []kv.Pair) {
	for _, key := range slices.Sorted(maps.Keys(s.states[at])) {
		if span.Contains(key) {
			found = append(found, s.states[at][key])
		}
	}
	return found
}

type attempt struct {
	*toy
	begin int
	view  bool
	spans []kv.Span
}

func (a *attempt) Read(_ context.Context, span kv.Span) ([]kv.Pair, error) {
	time.Sleep(time.Duration(a.draw(1000)) * time.Microsecond) // virtual
	at := a.begin
	switch {
	case a.mistake == readCommitted:
		at = a.last()
	case a.mistake == laggingShards && a.view:
		at = max(0, at-a.draw(8))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	found := a.pairs(at, span)
	if a.mistake != snapshotIsolation && (a.mistake != phantoms || span.End == "" || len(found) > 0) {
		a.spans = append(a.spans, span)
	}
	return found, nil
}

// commit reports whether what was read and what is written are unchanged.
func (a *attempt) commit(writes []kv.Op) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	last := len(a.states) - 1
	next := maps.Clone(a.states[last])
	for _, w := range writes {
		a.spans = append(a.spans, w.Span)
		next[w.Key] = kv.Pair{Key: w.Key, Value: w.Value, ModRevision: uint64(last + 1), Version: 1}
	}
	for _, span := range a.spans {
		if a.mistake != readCommitted && !slices.Equal(a.pairs(a.begin, span), a.pairs(last, span)) {
			return false
		}
	}
	a.states = append(a.states, next)
	return true
}

// seen is the key of a context for the last state that its client has seen.
type seen struct{}

func (s *toy) run(ctx context.Context, view bool, f func(*kv.Txn) error) error {
	own := ctx.Value(seen{}).(*int)
	if !view {
		defer func() { *own = s.last() }()
	}
	for {
		a := &attempt{toy: s, begin: s.last(), view: view}
		if s.mistake == staleViews && view {
			a.begin = *own
		}
		t := kv.Begin(a)
		err := f(t)
		writes, _ := t.End()
		switch {
		case err != nil || len(writes) == 0:
			return err
		case !a.commit(writes):
		case s.mistake == deniedCommits && s.draw(4) == 0:
			return errors.New("not applied")
		default:
			return nil
		}
	}
}

func (s *toy) Txn(ctx context.Context, f func(*kv.Txn) error) error  { return s.run(ctx, false, f) }
func (s *toy) View(ctx context.Context, f func(*kv.Txn) error) error { return s.run(ctx, true, f) }
func (s *toy) Strong() kv.Store                                      { return outside{s} }
func (s *toy) Weak(kv.Consistency) kv.Weak                           { return nil }

func (s *toy) Get(ctx context.Context, o kv.Op, _ time.Duration) (a kv.Answer, err error) {
	err = s.Txn(ctx, func(t *kv.Txn) (err error) {
		a, err = t.Get(ctx, o, 0)
		return err
	})
	return a, err
}

// outside is a toy outside of transactions, as far as Put and Update need it.
type outside struct{ *toy }

func (outside) Watch(context.Context, kv.Span, uint64) iter.Seq2[kv.Change, error] { return nil }

func (s outside) Txn(ctx context.Context, txn kv.Txn) (a kv.Answer, err error) {
	err = s.run(ctx, false, func(t *kv.Txn) error {
		for _, c := range txn.If {
			if found, _ := t.Read(ctx, c.Span); append(found, kv.Pair{})[0].ModRevision != c.Number {
				a.Outcome = kv.Otherwise
				return nil
			}
		}
		a.Outcome = kv.Done
		return t.Put(txn.Then[0].Key, txn.Then[0].Value)
	})
	return a, err
}

// TestWorkloadsFindWhatTheyAreFor shows that each check can fail, and does not
// fail without a reason.
func TestWorkloadsFindWhatTheyAreFor(t *testing.T) {
	for name, c := range map[string]struct {
		mistake mistake
		foundBy []string
		says    string
	}{
		"no mistake":         {none, nil, ""},
		"read committed":     {readCommitted, []string{"bank", "append"}, "an audit has found"},
		"snapshot isolation": {snapshotIsolation, []string{"write-skew"}, "G2-item"},
		"phantoms":           {phantoms, []string{"write-skew"}, "G2-item"},
		"lagging shards":     {laggingShards, []string{"long-fork", "bank"}, ""},
		"stale views":        {staleViews, []string{"long-fork", "bank"}, "realtime"},
		"denied commits":     {deniedCommits, []string{"bank", "long-fork", "append"}, "G1a"},
	} {
		t.Run(name, func(t *testing.T) {
			var why string
			for _, v := range verdicts(t, c.mistake) {
				switch {
				case c.mistake == none:
					require.Equal(t, engine.Valid, v.Outcome, "%s: %s", v.Workload, v.Why)
				case slices.Contains(c.foundBy, v.Workload):
					require.Equal(t, engine.Invalid, v.Outcome, v.Workload)
					why += v.Why
				}
			}
			require.Contains(t, why, c.says)
		})
	}
}

func verdicts(t *testing.T, m mistake) []Verdict {
	r := New(1, context.DeadlineExceeded)
	synctest.Test(t, func(t *testing.T) {
		s := &toy{mistake: m, random: rand.New(rand.NewPCG(1, 0)), states: []map[string]kv.Pair{{}}}
		var clients sync.WaitGroup
		for seed := range uint64(3) {
			for _, c := range r.Clients(rand.New(rand.NewPCG(seed, 0))) {
				clients.Go(func() {
					ctx := context.WithValue(t.Context(), seen{}, new(int))
					for range 30 {
						_ = c.Try(func(request string) (string, error) { return Serve(ctx, s, request) }) // it is in the history
					}
				})
			}
		}
		clients.Wait()
	})
	all, err := r.Check(t.Context())
	require.NoError(t, err)
	return all
}

func TestARunWithoutAnswersShowsNothing(t *testing.T) {
	r := New(1, context.DeadlineExceeded)
	for _, c := range r.Clients(rand.New(rand.NewPCG(1, 0))) {
		require.Error(t, c.Try(func(string) (string, error) { return "", context.DeadlineExceeded }))
	}
	all, err := r.Check(t.Context())
	require.NoError(t, err)
	for _, v := range all {
		require.Equal(t, engine.Undecided, v.Outcome)
		require.Equal(t, 1, v.Unknown)
	}
}

func TestARunWithoutWritesShowsNothing(t *testing.T) {
	// An empty store that refuses each write.
	ask := func(text string) (string, error) {
		var asked request
		require.NoError(t, json.Unmarshal([]byte(text), &asked))
		if slices.ContainsFunc(asked.Steps, func(s step) bool { return s.Verb != read }) {
			return "", errors.New("read-only")
		}
		return text, nil
	}
	r := New(1, context.DeadlineExceeded)
	for _, c := range r.Clients(rand.New(rand.NewPCG(1, 0))) {
		for range 50 {
			_ = c.Try(ask) // the history has the error
		}
	}
	all, err := r.Check(t.Context())
	require.NoError(t, err)
	withReads := 0
	for _, v := range all {
		require.Equal(t, engine.Undecided, v.Outcome, v.Workload)
		require.True(t, v.Vacuous(), v.Workload)
		if v.Done > 0 {
			withReads++
			require.Contains(t, v.Why, "no write succeeded")
		}
	}
	require.Positive(t, withReads)
}
