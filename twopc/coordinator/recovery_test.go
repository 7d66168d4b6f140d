package coordinator

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
)

const halfCommitted = "Commit a, Prepare b"

// dieHalfway leaves a transaction halfCommitted.
func (p *process) dieHalfway() string {
	p.w.fail("Commit b")
	defer p.w.fail()
	defer p.kill()
	return p.must(nil)
}

func TestOldCopiesPresumeNothing(t *testing.T) {
	for age, reason := range []string{"another log", "lacks its incarnation", "lacks its decision"} {
		inWorld(t, func(t *testing.T, w *world) {
			empty := w.backup()
			w.start().kill()
			stopped := w.backup()
			p := w.start()
			running := w.backup()
			id := p.dieHalfway()

			w.disk = []*disktest.Disk{empty, stopped, running}[age]
			w.oneServer = w.disk == running // only that log knows the branch's resource
			p = w.start()
			require.NotEqual(t, id, p.must(nil))
			w.expect(id, halfCommitted)
			require.Regexp(t, "unvouched transactions: 1.*"+reason, p.problems())

			w.fail("Commit b")
			require.ErrorContains(t, p.Resolve(t.Context(), id, true), "the decision is logged")
			require.ErrorContains(t, p.Resolve(t.Context(), id, false), "is committing")
			p.kill()
			w.fail()
			p = w.start()
			w.expect(id, "Commit a, Commit b")
			require.NoError(t, p.Resolve(t.Context(), id, true))
			require.Empty(t, p.problems())
		})
	}
}

func TestRecoveryCommitsTheFirstBranchFirst(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		w.fail("Commit a")
		p := w.start()
		id := p.must(ErrUnknown)
		p.kill()
		w.start()
		w.expect(id, "Prepare a, Prepare b")
		w.fail("Commit a", "Recover a")
		w.expect(id, "Prepare a, Prepare b")
		w.fail()
		w.expect(id, "Commit a, Commit b")
	})
}

func TestAnOperatorCannotCommitAPart(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.fail("Prepare b", "Abort a")
		p := w.start()
		id := p.must(ErrAborted)
		p.kill()
		w.fail()
		w.disk = disktest.New(2)
		p = w.start()
		require.ErrorContains(t, p.Resolve(t.Context(), id, true), "abort the transaction")
		require.NoError(t, p.Resolve(t.Context(), id, false))
		w.expect(id, "Abort a, Abort b")
	})
}

// guarded is a resource whose commits must pass a function first.
type guarded struct {
	Resource
	guard func(ctx context.Context, branch string) error
}

func (g guarded) Commit(ctx context.Context, branch string) error {
	if err := g.guard(ctx, branch); err != nil {
		return err
	}
	return g.Resource.Commit(ctx, branch)
}

func beforeCommit(name string, guard func(context.Context, string) error) func(*process) {
	return func(p *process) { p.config.Resources[name] = guarded{p.config.Resources[name], guard} }
}

func TestAShortTimeoutDoesNotStopRecovery(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		id := w.start().dieHalfway()
		p := w.start(func(p *process) { p.config.Timeout = 100 * time.Millisecond }, beforeCommit("b", func(ctx context.Context, _ string) error {
			sleep(ctx, nil, time.Second)
			return ctx.Err()
		}))
		w.expect(id, "Commit a, Commit b")
		w.expect(p.must(nil), "Commit a, Commit b")
	})
}

func TestHungBranchesDoNotStopRecovery(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.fail("Commit b", "Commit c")
		p := w.start()
		for range 40 {
			p.must(nil)
		}
		sameResource := p.must(nil)
		otherResource, err := p.transact("ac")
		require.NoError(t, err)
		p.kill()
		w.fail()
		w.start(beforeCommit("b", func(ctx context.Context, branch string) error {
			if parentOf(branch) != sameResource {
				<-ctx.Done()
			}
			return ctx.Err()
		}))
		runFor(defaultTimeout)
		w.expect(otherResource, "Commit a, Commit c")
		runFor(time.Minute)
		w.expect(sameResource, "Commit a, Commit b")
	})
}

func TestAnotherApplicationIsIgnored(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		id := w.start().dieHalfway()
		w.disk = disktest.New(2)
		p := w.start(func(p *process) { p.config.Name = "other" })
		require.Empty(t, p.inDoubt())
		require.ErrorContains(t, p.Resolve(t.Context(), id, false), "no such transaction")
		w.expect(id, halfCommitted)
	})
}

func TestAPrepareAfterItsAbort(t *testing.T) {
	for index, failing := range []string{"Prepare a", "Prepare b"} {
		inWorld(t, func(_ *testing.T, w *world) {
			w.fail(failing)
			p := w.start()
			id := p.must(errDown)
			for range 2 {
				time.Sleep(time.Minute)
				w.set(branchID(id, 0, index), "Prepare")
				w.expect(id, "Abort a, Abort b")
				p.kill()
				p = w.start()
			}
		})
	}
}

func TestAMissingResource(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		id := w.start().dieHalfway()
		p := w.start(func(p *process) { delete(p.config.Resources, "b") })
		w.expect(id, halfCommitted)
		require.Contains(t, p.problems(), `resource "b" is missing`)
		require.NoError(t, p.Resolve(t.Context(), id, true))
		require.Empty(t, p.inDoubt())
		p.kill()
		w.start(func(p *process) { delete(p.config.Resources, "a") })
		w.expect(id, "Commit a, Commit b")
	})
}

func TestInspectAndHandler(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		id := w.start().dieHalfway()
		inspected := w.process().config
		w.disk.FailWrite("*") // Inspect writes nothing
		list, err := Inspect(t.Context(), inspected)
		require.NoError(t, err)
		require.Equal(t, []Transaction{{id, Committing, "the log has a commit record", map[string]string{id + "-0001": "b"}}}, list)

		w.disk = disktest.New(2)
		_, err = Inspect(t.Context(), w.process().config)
		require.Error(t, err)
		p := w.start()
		_, err = Inspect(t.Context(), w.process().config)
		require.ErrorIs(t, err, disk.ErrLocked)
		request := func(method, query string) string {
			r := httptest.NewRecorder()
			p.Handler().ServeHTTP(r, httptest.NewRequest(method, "/?"+query, nil))
			return fmt.Sprint(r.Code, " ", r.Body)
		}
		require.Regexp(t, `^200 .*"state":"unvouched"`, request(http.MethodGet, ""))
		require.Regexp(t, "^400", request(http.MethodPost, "id="+id))
		require.Regexp(t, "^409", request(http.MethodPost, "outcome=abort&id=x"))
		require.Regexp(t, "^204", request(http.MethodPost, "outcome=commit&id="+id))
		require.Equal(t, "Commit a, Commit b", w.states(id))
		w.fail("Recover c")
		require.Regexp(t, "^503 .*connection refused", request(http.MethodGet, ""))
	})
}

// cluster starts three nodes. The options are for the first, whose host is n1.
func (w *world) cluster(options ...func(*process)) (*transporttest.Net, *process) {
	var nodes []*process
	network, peers := transporttest.NewLocal(1), replicated.Peers{1: "n1:1", 2: "n2:1", 3: "n3:1"}
	for _, id := range peers.IDs() {
		w.disk = disktest.New(1)
		nodes = append(nodes, w.start(append(options, func(p *process) {
			p.config.Timeout = 2 * time.Minute
			p.config.Replicated = &replicated.Config{ID: id, Peers: peers, Network: network.Host(fmt.Sprint("n", id)), SegmentBytes: 64 << 10}
		})...))
		options = nil
	}
	return network, nodes[0]
}

func TestSurvivorsFinishACommit(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		_, p := w.cluster()
		id := p.dieHalfway()
		runFor(4 * takeoverTimeout)
		w.expect(id, "Commit a, Commit b")
	})
}

func TestASlowNodeIsNotFenced(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		_, p := w.cluster(delay("Prepare b", 3*takeoverTimeout))
		p.must(nil)
	})
}

func TestAPausedNodeCannotCommit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var network *transporttest.Net
		network, p := w.cluster(func(p *process) {
			p.before = func(step string) {
				if step == "Prepare b" {
					network.Isolate("n1")
					time.Sleep(5 * takeoverTimeout)
					network.Rejoin("n1")
				}
			}
		})
		w.expect(p.must(ErrAborted), "Abort a, Abort b")
		_, err := p.transact("ac")
		require.NoError(t, err)
	})
}

func TestAWitnessRunsTransactions(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		network, p := w.cluster()
		p.must(nil)
		w.disk = disktest.New(4)
		witness := w.start(func(p *process) {
			p.config.Replicated = &replicated.Config{
				ID: 4, Join: true, Peers: replicated.Peers{1: "n1:1", 4: "n4:1"}, Network: network.Host("n4"), SegmentBytes: 64 << 10,
			}
		})
		require.NoError(t, p.Node().Add(t.Context(), replicated.Member{ID: 4, Kind: replicated.Witness, Address: "n4:1"}))
		witness.must(nil)
		require.Empty(t, witness.inDoubt())
	})
}

func TestLocalAndReplicatedLogsDoNotMix(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		replicate := func(p *process) {
			p.config.Replicated = &replicated.Config{ID: 1, Peers: replicated.Peers{1: "n:1"}, Network: transporttest.NewLocal(1).Host("n"), SegmentBytes: 64 << 10}
		}
		id := w.start().dieHalfway()
		p := w.process()
		replicate(p)
		err := p.open()
		require.ErrorContains(t, err, "no file IDENTITY")
		w.start()
		w.expect(id, "Commit a, Commit b")

		w.disk = disktest.New(2)
		w.start(replicate).dieHalfway()
		require.ErrorContains(t, w.process().open(), "set Config.Replicated")
	})
}
