//go:build extended

package kubetest

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

const loadClients = 4

// load is clients that read and increment at random pods, ready or not.
type load struct {
	set      *statefulSet
	api      program
	recorder *history.Recorder
	results  sync.Map // of increments, which the counter model ignores
	unknown  atomic.Int64
	stopped  atomic.Bool
	clients  sync.WaitGroup
}

func startLoad(s *statefulSet, api program) *load {
	l := &load{set: s, api: api, recorder: history.NewRecorder()}
	s.t.Cleanup(l.stop)
	for range loadClients {
		record := l.recorder.Client()
		l.clients.Go(func() {
			for ; !l.stopped.Load(); time.Sleep(rand.N(100 * time.Millisecond)) {
				if pods := s.running(); len(pods) > 0 {
					l.round(record, pods[rand.N(len(pods))])
				}
			}
		})
	}
	return l
}

// round reads first, so that a pod that is down causes few unknown outcomes.
func (l *load) round(record *history.Client, p *pod) {
	address := l.set.address(p, l.set.servicePort)
	record.Invoke("read", history.Nil, history.Nil)
	value, err := l.api.read(l.set.client, address)
	if err != nil {
		record.Fail(history.Nil)
		return
	}
	record.OK(history.Int(value))

	record.Invoke("add", history.Nil, history.Int(1))
	if value, err = l.api.increment(l.set.client, address); err != nil {
		record.Info()
		l.unknown.Add(1)
		return
	}
	record.OK(history.Int(1))
	if other, twice := l.results.Swap(value, p.name); twice {
		l.set.t.Errorf("increments at %s and %s have both returned %d", other, p.name, value)
	}
	p.served.Add(1)
}

func (l *load) stop() {
	l.stopped.Store(true)
	l.clients.Wait()
}

// check stops the clients. Their history must be linearizable.
func (l *load) check() {
	l.stop()
	t, h := l.set.t, l.recorder.History()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	fromZero := must(model.New("counter", model.Options{Init: history.Int(0), HasInit: true}))
	verdict := must(linearizability.Check(ctx, fromZero, h, linearizability.Options{}))
	require.Equal(t, engine.Valid, verdict.Outcome, "%+v", verdict)
	t.Logf("%d operations are linearizable; %d increments have an unknown outcome", len(h.Operations), l.unknown.Load())
}
