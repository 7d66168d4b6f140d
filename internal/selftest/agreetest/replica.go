package agreetest

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
)

// replica is one run of an application, from a start to the next.
type replica[A rsm.StateMachine] struct {
	*rsm.Replica
	t       *rapid.T
	machine Machine[A]
	app     A
}

// start starts a replica, which continues from the application's database if there
// is one. With asBatcher, any application gets its commands in batches.
func start[A rsm.StateMachine](t *rapid.T, m Machine[A], app A, limits rsm.Limits, asBatcher bool) *replica[A] {
	var hosted rsm.StateMachine = app
	if _, isBatcher := hosted.(rsm.Batcher); asBatcher && !isBatcher {
		hosted = batcher{StateMachine: app, LogView: rsm.LogViewOf(app)}
	}
	r, err := rsm.NewReplica(hosted, limits)
	require.NoError(t, err)
	if _, isPersistent := hosted.(rsm.Persistent); isPersistent {
		require.NoError(t, r.Resume("agreetest"))
	}
	return &replica[A]{Replica: r, t: t, machine: m, app: app}
}

// batcher makes an application an rsm.Batcher. The sessions then decide about a
// whole batch before they know any of its results.
type batcher struct {
	rsm.StateMachine
	*rsm.LogView
}

func (b batcher) ApplyBatch(batch []rsm.Call) error {
	for i, call := range batch {
		batch[i].Result = b.Apply(call.Index, call.Command)
	}
	return nil
}

func (b batcher) ApplicationVersion() uint64 { return private.VersionOf(b.StateMachine) }

// renumberer is replicated.Renumberer. Importing that package would slow down the
// build of the cores' fuzzers.
type renumberer interface {
	Renumber(origin string, now time.Time)
}

// pass applies an entry of the host.
func (r *replica[A]) pass(index uint64, origin string) {
	r.Pass(index)
	if app, renumbers := any(r.app).(renumberer); renumbers && origin != "" {
		app.Renumber(origin, renumberTime)
	}
}

// follow applies the entries up to last, and compares their outcomes with the
// leader's. Only an entry of the host divides them into batches, which it returns.
func (r *replica[A]) follow(log *log, last uint64) (batches [][]rsm.Logged) {
	for r.Applied() < last {
		next := r.Applied() + 1
		if e := log.at(next); e.data == "" {
			r.pass(next, e.origin)
			continue
		}
		var batch []rsm.Logged
		for index := next; index <= last && log.at(index).data != ""; index++ {
			batch = append(batch, rsm.Logged{Index: index, Data: log.at(index).data})
		}
		require.NoError(r.t, r.ApplyBatch(batch))
		for _, e := range batch {
			requireEqual(r.t, log.at(e.Index).outcome, e.Outcome, "the outcome at index %d, in a batch from %d", e.Index, next)
		}
		batches = append(batches, batch)
	}
	requireEqual(r.t, log.at(last).resultBytes, r.ResultBytes(), "ResultBytes at index %d", last)
	return batches
}

// state is what replicas must agree on at an index.
type state struct {
	View, Sessions, Application string
	ResultBytes                 uint64
}

func (r *replica[A]) state() state {
	// A database can be read only between transactions.
	require.NoError(r.t, r.Commit())
	s := state{Sessions: string(r.Sessions().AppendTo(nil)), ResultBytes: r.ResultBytes()}
	if app, digests := any(r.app).(rsm.Digester); digests {
		s.Application = written(r.t, app.Digest())
	} else {
		s.Application = written(r.t, r.app.Snapshot())
	}
	if r.machine.View != nil {
		s.View = r.machine.View(r.app)
	}
	return s
}

// written returns the bytes of a snapshot, and closes it.
func written(t *rapid.T, snapshot io.WriterTo) string {
	var b strings.Builder
	_, err := snapshot.WriteTo(&b)
	if closer, ok := snapshot.(io.Closer); ok {
		require.NoError(t, closer.Close())
	}
	require.NoError(t, err)
	return b.String()
}

// requireEqual prints only the first difference, because the values may be large.
func requireEqual[T comparable](t *rapid.T, want, got T, format string, args ...any) {
	t.Helper()
	if want == got {
		return
	}
	d := difference.Find(want, got)
	t.Fatalf("the replicas disagree on %s: value%s is %s, expected %s", fmt.Sprintf(format, args...), d.Path, d.B, d.A)
}
