package coordinator

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// doubting makes a resource commit, and then return a result that the test sets.
type doubting struct {
	mu     sync.Mutex
	result error
}

func (d *doubting) set(result error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.result = result
}

func (d *doubting) at(w *world, name string) func(*process) {
	return beforeCommit(name, func(_ context.Context, branch string) error {
		w.set(branch, "Commit")
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.result
	})
}

// eachPosition runs a test with the doubt at the first branch, and at a later one.
func eachPosition(t *testing.T, test func(t *testing.T, w *world, name string)) {
	for _, name := range []string{"a", "b"} {
		inWorld(t, func(t *testing.T, w *world) { test(t, w, name) })
	}
}

// A failover brings the branch back as prepared, after a restart of the application.
func TestADoubtedCommitKeepsItsDecision(t *testing.T) {
	for _, doubt := range []error{ErrCommitAssumed, ErrCommitUnconfirmed} {
		eachPosition(t, func(t *testing.T, w *world, name string) {
			d := &doubting{result: doubt}
			p := w.start(d.at(w, name))
			id := p.must(nil)
			w.expect(id, "Commit a, Commit b")
			p.kill()
			w.set(branchID(id, 0, strings.Index("ab", name)), "Prepare")
			p = w.start()
			w.expect(id, "Commit a, Commit b")
			require.Empty(t, p.problems())
		})
	}
}

func TestAnAssumedCommitNeedsNoOperator(t *testing.T) {
	eachPosition(t, func(t *testing.T, w *world, name string) {
		d := &doubting{result: ErrCommitAssumed}
		p := w.start(d.at(w, name))
		for range keptDecisions + 1 {
			p.must(nil)
		}
		runFor(4 * scanInterval)
		require.Empty(t, p.problems())
		require.Empty(t, p.inDoubt())
		require.Len(t, p.ledger().decisions, keptDecisions)
		require.Empty(t, p.doubts)
	})
}

func TestAnUnconfirmedCommitIsReported(t *testing.T) {
	for _, end := range []string{"confirmed", "lost", "resolved"} {
		eachPosition(t, func(t *testing.T, w *world, name string) {
			d := &doubting{result: ErrCommitUnconfirmed}
			p := w.start(d.at(w, name))
			id := p.must(nil)
			for range 2 {
				w.expect(id, "Commit a, Commit b")
				require.Regexp(t, "committing transactions: 1.*not confirmed", p.problems())
				require.Regexp(t, "not confirmed", p.inDoubt()[0].Reason)
				p.kill()
				p = w.start(d.at(w, name))
			}
			switch end {
			case "confirmed":
				d.set(nil)
			case "lost":
				d.set(ErrBranchLost)
				runFor(4 * scanInterval)
				require.Equal(t, Damaged, p.inDoubt()[0].State)
				fallthrough
			default:
				require.NoError(t, p.Resolve(t.Context(), id, true))
			}
			runFor(4 * scanInterval)
			require.Empty(t, p.problems())
			require.Empty(t, p.inDoubt())
		})
	}
}

// witness is a resource with receipts. The state "Commit" of a branch is its marker.
type witness struct {
	database
	receipts *sync.Map // that CommitWithReceipt has got, by branch
}

func withEvidence(receipts *sync.Map) func(*process) {
	return func(p *process) {
		for _, name := range []string{"a", "b"} {
			p.config.Resources[name] = witness{database{p, name}, receipts}
		}
	}
}

func (witness) Receipt(branch string) string { return "for " + branch }

func (d witness) CommitWithReceipt(ctx context.Context, branch, receipt string) error {
	d.receipts.Store(branch, receipt)
	return d.Commit(ctx, branch)
}

func (d witness) Commit(ctx context.Context, branch string) error {
	if err := d.database.Commit(ctx, branch); err != nil {
		return err
	}
	if markers, _ := d.Markers(ctx, branch); markers == nil {
		return ErrBranchLost
	}
	return nil
}

func (d witness) Markers(_ context.Context, prefix string) (branches []string, _ error) {
	d.w.mu.Lock()
	defer d.w.mu.Unlock()
	for id, state := range d.w.state {
		if state == "Commit" && d.w.database[id] == d.name && strings.HasPrefix(id, prefix) {
			branches = append(branches, id)
		}
	}
	return branches, nil
}

func (d witness) DeleteMarkers(_ context.Context, branches []string) error {
	return d.call("Sweep", func() {
		for _, id := range branches {
			d.w.state[id] = "Swept"
		}
	})
}

func TestEvidenceLastsAsLongAsTheCommitRecord(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var receipts sync.Map
		w.fail("Commit b")
		p := w.start(withEvidence(&receipts))
		id := p.must(nil)
		w.expect(id, halfCommitted)
		p.kill()

		w.fail("Sweep b")
		p = w.start(withEvidence(&receipts))
		w.expect(id, "Swept a, Commit b")
		require.Equal(t, `cannot delete the markers of resource "b": connection refused`, p.problems())
		for i := range 2 {
			receipt, _ := receipts.Load(branchID(id, 0, i))
			require.Equal(t, "for "+branchID(id, 0, i), receipt)
		}

		w.fail()
		w.expect(p.must(nil), "Swept a, Swept b")
		require.Equal(t, "Swept a, Swept b", w.states(id))
		require.Empty(t, p.problems())
		require.Empty(t, p.ledger().decisions)
	})
}

// A round of recovery is slow. Meanwhile, another node ends the transaction, and
// its markers are deleted.
func TestADeletedMarkerIsNoLoss(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.fail("Commit b")
		p := w.start(withEvidence(new(sync.Map)))
		id := p.must(nil)
		p.kill()
		p = w.start(withEvidence(new(sync.Map)))
		stale, err := p.survey(t.Context())
		require.NoError(t, err)
		w.fail()
		w.expect(id, "Swept a, Swept b")

		found := stale.findings()
		p.finishAll(stale, found, 0)
		require.True(t, slices.ContainsFunc(found, func(f finding) bool { return f.ended }))
		require.Empty(t, p.inDoubt())
	})
}

// An application may never run for as long as the pause between two sweeps.
func TestAShortRunDeletesTheMarkersOfTheLast(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start(withEvidence(new(sync.Map)))
		runFor(scanInterval / 10)
		id := p.must(nil)
		require.NoError(t, p.Shutdown(t.Context()))
		require.Equal(t, "Commit a, Commit b", w.states(id))

		w.start(withEvidence(new(sync.Map)))
		runFor(scanInterval / 10)
		require.Equal(t, "Swept a, Swept b", w.states(id))
	})
}

// forgetfulWitness knows of a loss only in the first call, like a resource that
// then drops its receipt.
type forgetfulWitness struct {
	witness
	hasTold *atomic.Bool
}

func (d forgetfulWitness) Commit(_ context.Context, branch string) error {
	d.w.set(branch, "Abort")
	if d.hasTold.Swap(true) {
		return ErrCommitAssumed
	}
	return ErrBranchLost
}

func (d forgetfulWitness) CommitWithReceipt(ctx context.Context, branch, _ string) error {
	return d.Commit(ctx, branch)
}

// unreadableStore fails its next read, like a replicated log during an election.
type unreadableStore struct {
	store
	hasFailed atomic.Bool
}

func (s *unreadableStore) read(ctx context.Context) (*ledger, error) {
	if !s.hasFailed.Swap(true) {
		return nil, context.DeadlineExceeded
	}
	return s.store.read(ctx)
}

func TestALossOutlastsAFailedReadOfTheLog(t *testing.T) {
	eachPosition(t, func(t *testing.T, w *world, name string) {
		p := w.start(func(p *process) {
			p.config.Resources[name] = forgetfulWitness{witness{database{p, name}, new(sync.Map)}, new(atomic.Bool)}
		})
		runFor(scanInterval / 10)
		p.mu.Lock()
		p.store = &unreadableStore{store: p.store}
		p.mu.Unlock()

		_, _ = p.transact("ab") // it may return before the loss is logged
		runFor(4 * scanInterval)
		require.Regexp(t, "damaged transactions: 1", p.problems())
	})
}

type panickingWitness struct{ witness }

func (panickingWitness) Receipt(string) string                         { panic("no receipt") }
func (panickingWitness) DeleteMarkers(context.Context, []string) error { panic("no deletion") }

func TestAPanicAboutEvidenceStopsNothing(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start(func(p *process) {
			p.config.Resources["a"] = panickingWitness{witness{database{p, "a"}, new(sync.Map)}}
		})
		w.expect(p.must(nil), "Commit a, Commit b")
		require.Regexp(t, `cannot delete the markers of resource "a".*no deletion`, p.problems())
		require.NoError(t, p.Err())
	})
}
