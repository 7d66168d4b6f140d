//go:build extended

package released

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// load is the clients of a rolling upgrade. Each one alternates between reading
// a key and writing a unique value to it.
type load struct {
	registers    []loadRegister
	recorder     *history.Recorder
	acknowledged sync.Map // values and their revisions
	stop         func()
	goal         atomic.Pointer[goal] // nil unless progress is waiting
	// goalRounds is how many rounds, each with a successful read and write,
	// progress requires of each client.
	goalRounds int
}

// A goal is one call of progress.
type goal struct {
	missing []int    // rounds, by client
	reached chan int // gets each client that has completed its rounds
}

// count counts a successful round.
func (g *goal) count(client int) {
	g.missing[client]--
	if g.missing[client] == 0 {
		g.reached <- client
	}
}

// startLoad starts a client on each register.
func startLoad(t *testing.T, registers []loadRegister) *load {
	var clients sync.WaitGroup
	var stopped atomic.Bool
	l := &load{registers: registers, goalRounds: 5, recorder: history.NewRecorder(), stop: func() {
		stopped.Store(true)
		clients.Wait()
	}}
	t.Cleanup(l.stop)
	for i, r := range registers {
		record := l.recorder.Client()
		clients.Go(func() {
			for n := 0; !stopped.Load(); n++ {
				succeeded := l.round(t.Context(), r, record, fmt.Sprintf("%d.%d", i, n))
				if g := l.goal.Load(); g != nil && succeeded {
					g.count(i)
				}
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	return l
}

// round reads first, so that a node that is down causes few writes with an
// unknown outcome.
func (l *load) round(ctx context.Context, r loadRegister, record *history.Client, value string) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	record.Invoke("read", history.Nil, history.Nil)
	old, err := r.read(ctx)
	switch {
	case err != nil:
		record.Fail(history.Nil)
		return false
	case old == "":
		record.OK(history.Nil)
	default:
		record.OK(history.String(old))
	}
	record.Invoke("write", history.Nil, history.String(value))
	revision, err := r.write(ctx, value)
	if err != nil {
		record.Info()
		return false
	}
	record.OK(history.String(value))
	l.acknowledged.Store(value, revision)
	return true
}

// progress waits until each client has completed goalRounds more rounds.
func (l *load) progress(ctx context.Context) error {
	clients := len(l.registers)
	g := &goal{
		missing: slices.Repeat([]int{l.goalRounds}, clients),
		reached: make(chan int, clients),
	}
	l.goal.Store(g)
	defer l.goal.Store(nil)
	var reached []int
	for len(reached) < clients {
		select {
		case client := <-g.reached:
			reached = append(reached, client)
		case <-ctx.Done():
			return fmt.Errorf("of %d clients, only %v make progress", clients, reached)
		}
	}
	return nil
}

// check stops the clients. Their history must be linearizable, and each client
// must find no write twice, and each acknowledged one at its revision.
func (l *load) check(t *testing.T) {
	l.stop()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	h := l.recorder.History()
	verdict := must(linearizability.Check(ctx, must(model.New("register", model.Options{})), h, linearizability.Options{}))
	require.Equal(t, engine.Valid, verdict.Outcome, "%+v", verdict)

	writes := 0
	for i, r := range l.registers {
		values, err := r.writes(ctx)
		require.NoError(t, err)
		revisions := map[any]uint64{}
		for revision, value := range values {
			require.Zero(t, revisions[value], "client %d finds write %s twice", i, value)
			revisions[value] = revision
		}
		for value, revision := range l.acknowledged.Range {
			require.Equal(t, revision, revisions[value], "the revision of write %s for client %d", value, i)
		}
		writes = len(revisions)
	}
	t.Logf("%d operations are linearizable; all clients find %d writes, none lost or doubled", len(h.Operations), writes)
}
