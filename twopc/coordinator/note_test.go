package coordinator

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// empty is a resource whose branches have no changes.
type empty struct{ Resource }

func (empty) Unchanged(context.Context, string) bool { return true }

func unchanged(names ...string) func(*process) {
	return func(p *process) {
		for _, name := range names {
			p.config.Resources[name] = empty{p.config.Resources[name]}
		}
	}
}

// dieAt stops a process before a step.
func dieAt(last string) func(*process) {
	return func(p *process) {
		p.before = func(step string) {
			if step == last {
				p.dead.Store(true)
				p.stop(ErrClosed)
			}
		}
	}
}

func TestAForgottenFirstBranchNeedsNoOperator(t *testing.T) {
	for _, names := range []string{"a", "a b c"} {
		inWorld(t, func(t *testing.T, w *world) {
			p := w.start(unchanged(strings.Fields(names)...), func(p *process) {
				p.before = func(step string) {
					if step == "Prepare c" {
						time.Sleep(time.Millisecond) // b is prepared
						p.dead.Store(true)
						p.stop(ErrClosed)
					}
				}
			})
			id, _ := p.transact("abc")
			p.kill()
			w.set(branchID(id, 0, 0), "Forgotten")
			p = w.start()
			w.expect(id, "Forgotten a, Abort b, Work c")
			require.Empty(t, p.problems())
		})
	}
}

// The copy has the note, but not the commit record.
func TestAnOldCopyPresumesNothingFromADeputy(t *testing.T) {
	for last, want := range map[string]string{
		"Commit c": "Commit a, Abort b, Abort c",    // only a, which is empty, has committed
		"Commit b": "Commit a, Prepare b, Commit c", // so has the deputy
	} {
		inWorld(t, func(t *testing.T, w *world) {
			old := w.disk
			p := w.start(unchanged("a", "b"), dieAt(last), func(p *process) {
				next := p.before
				p.before = func(step string) {
					if step == "Prepare a" {
						old = w.backup()
					}
					next(step)
				}
			})
			id, err := p.transact("abc")
			if last == "Commit c" {
				require.ErrorIs(t, err, ErrUnknown)
			}
			p.kill()
			w.disk = old
			w.start()
			w.expect(id, want)
		})
	}
}

func TestRecoveryCommitsTheDeputyBeforeTheOthers(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.fail("Commit b")
		p := w.start(unchanged("a"))
		id, err := p.transact("abc")
		require.ErrorIs(t, err, ErrUnknown)
		p.kill()
		w.start()
		w.expect(id, "Commit a, Prepare b, Prepare c")
		w.fail("Recover b")
		w.expect(id, "Commit a, Prepare b, Prepare c")
		w.fail()
		w.expect(id, "Commit a, Commit b, Commit c")
	})
}

func TestTheNoteOfADeputyEndsWithItsTransaction(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start(unchanged("a"))
		w.expect(p.must(nil), "Commit a, Commit b")
		require.Empty(t, p.ledger().decisions)
	})
}

func TestALostBranchIsReportedUntilResolved(t *testing.T) {
	for _, name := range []string{"a", "b"} {
		inWorld(t, func(t *testing.T, w *world) {
			p := w.start(beforeCommit(name, func(_ context.Context, branch string) error {
				w.set(branch, "Abort")
				return ErrBranchLost
			}))
			id, err := p.transact("ab")
			require.ErrorIs(t, err, ErrBranchLost)
			require.ErrorIs(t, err, ErrUnknown)
			p.kill()

			p = w.start()
			w.fail("Prepare b")
			for range keptDecisions + 1 {
				p.must(ErrAborted)
			}
			runFor(4 * scanInterval)
			require.Regexp(t, fmt.Sprintf("damaged transactions: 1, such as %s.*%q", id, name), p.problems())
			require.Equal(t, Damaged, p.inDoubt()[0].State)
			require.ErrorContains(t, p.Resolve(t.Context(), id, false), "is damaged")
			require.NoError(t, p.Resolve(t.Context(), id, true))
			require.Empty(t, p.inDoubt())
		})
	}
}

// The first branch has committed only locally, so its resource does not list it.
func TestAnUnlistedBranchIsNotTakenForCommitted(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var replicated atomic.Bool
		commitLocally := beforeCommit("a", func(_ context.Context, branch string) error {
			w.set(branch, "Commit")
			if !replicated.Load() {
				return errDown
			}
			return nil
		})
		p := w.start(commitLocally)
		id := p.must(ErrUnknown)
		require.Regexp(t, `retrying at resource "a": connection refused`, p.problems())
		p.kill()
		p = w.start(commitLocally)
		w.expect(id, halfCommitted)
		require.Regexp(t, `commit at resource "a": connection refused`, p.problems())
		replicated.Store(true)
		w.expect(id, "Commit a, Commit b")
		require.Empty(t, p.ledger().decisions)
	})
}

// The end record is queued without a sync, so recovery still finds the commit record.
func TestWithoutAFaultEachBranchGetsOneCommit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var commits atomic.Int64
		p := w.start(func(p *process) {
			p.before = func(step string) {
				if strings.HasPrefix(step, "Commit") {
					commits.Add(1)
				}
			}
		})
		id := p.must(nil)
		w.expect(id, "Commit a, Commit b")
		require.EqualValues(t, 2, commits.Load())
		require.Empty(t, p.ledger().decisions)
	})
}
