package heartbeat

import (
	"slices"
	"sync"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// Queries has the queries of one connection that the application is running. It is
// safe for concurrent use.
//
// A client leaves a node that names no leader, and retries its requests elsewhere. But
// a running query may be what has stalled the node, and would stall the next one too.
// So such a node reports these queries, and the client keeps waiting for them.
type Queries struct {
	// begun wakes the Sender.
	begun chan struct{}

	mu      sync.Mutex
	running message.Running
	// watched means that the client may leave before the next heartbeat.
	watched bool
}

// NewQueries returns an empty set.
func NewQueries() *Queries { return &Queries{begun: make(chan struct{}, 1)} }

// Begin adds a query. It does not block.
func (q *Queries) Begin(id machine.RequestID) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.running = append(q.running, id)
	if !q.watched {
		return
	}
	select {
	case q.begun <- struct{}{}:
	default:
	}
}

// End removes a query that Begin has added.
func (q *Queries) End(id machine.RequestID) {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.running, id)
	q.running = slices.Delete(q.running, i, i+1)
}

// watch returns the running queries. Until unwatch, each further one wakes the Sender.
func (q *Queries) watch() message.Running {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.watched = true
	return slices.Clone(q.running)
}

func (q *Queries) unwatch() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.watched = false
}
