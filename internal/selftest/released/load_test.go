//go:build extended

package released

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// A workload is the traffic of one service, and the check of its promise.
type workload interface {
	// round makes a few requests, and returns nil if they have succeeded. It is
	// called concurrently for different clients. value is unique, and has no spaces.
	// A violation of the promise fails the test.
	round(ctx context.Context, client loadClient, value string) error
	// check fails the test unless the service has kept its promise so far. It is
	// called while all nodes run, and no round does. It returns a summary.
	check() string
}

// A loadClient is a client of the service, in another process.
type loadClient struct {
	caller
	node machine.NodeID // without which it cannot work, or 0 for a remote client
}

// load runs workloads during an upgrade.
type load struct {
	c         *processes
	clients   []loadClient
	workloads []workload
	workers   []*worker
	pause     atomic.Int64 // after each round, as a time.Duration
	rounds    sync.RWMutex // each round has the read lock
	stopped   atomic.Bool
	running   sync.WaitGroup
}

// A worker repeats the rounds of one workload with one client.
type worker struct {
	workload  workload
	client    loadClient
	successes atomic.Int64
	lastError atomic.Value // its text
}

func newLoad(c *processes, clients []loadClient) *load {
	l := &load{c: c, clients: clients}
	c.Cleanup(l.stop)
	return l
}

func (l *load) stop() {
	l.stopped.Store(true)
	l.running.Wait()
}

func (l *load) remoteClients() []loadClient {
	return slices.DeleteFunc(slices.Clone(l.clients), func(client loadClient) bool { return client.node != 0 })
}

func (l *load) start(clients []loadClient, w workload) {
	l.workloads = append(l.workloads, w)
	for _, client := range clients {
		number := len(l.workers)
		worker := &worker{workload: w, client: client}
		l.workers = append(l.workers, worker)
		// All workers together run at most 80 rounds per second, to save CPU time.
		l.pause.Add(int64(time.Second / 80))
		l.running.Go(func() {
			for n := 0; !l.stopped.Load(); n++ {
				l.round(worker, fmt.Sprintf("%d.%d", number, n))
				time.Sleep(time.Duration(l.pause.Load()))
			}
		})
	}
}

func (l *load) round(w *worker, value string) {
	l.rounds.RLock()
	defer l.rounds.RUnlock()
	if !l.canWork(w.client) {
		return
	}
	ctx, cancel := context.WithTimeout(l.c.Context(), callTimeout)
	defer cancel()
	if err := w.workload.round(ctx, w.client, value); err != nil {
		w.lastError.Store(err.Error())
		return
	}
	w.successes.Add(1)
}

func (l *load) canWork(client loadClient) bool {
	return client.node == 0 || l.c.state(client.node) == nodeAlive
}

// progress waits for all clients that can work.
func (l *load) progress(ctx context.Context) error { return l.progressOf(ctx, l.canWork) }

// progressOf waits until each selected client has completed two rounds of each
// workload. The first may have begun before the call, but the second has not.
func (l *load) progressOf(ctx context.Context, selected func(loadClient) bool) error {
	var goals []int64
	for _, w := range l.workers {
		goals = append(goals, w.successes.Load()+2)
	}
	for i, w := range l.workers {
		for selected(w.client) && w.successes.Load() < goals[i] {
			if ctx.Err() != nil {
				return fmt.Errorf("%T makes no progress with the client %v; its last error: %v", w.workload, w.client, w.lastError.Load())
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return nil
}

// check pauses the clients, and checks each workload.
func (l *load) check() {
	l.rounds.Lock()
	defer l.rounds.Unlock()
	var summaries []string
	for _, w := range l.workloads {
		summaries = append(summaries, w.check())
	}
	l.c.Logf("%v: %s", l.c.versions(), strings.Join(summaries, "; "))
}
