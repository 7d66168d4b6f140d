// Package processes runs a [balance.Transport] and [balance.Pool.Watch] against
// HTTP servers that are real processes, for Tenet's own tests. The servers are
// killed, paused and restarted. The checks are:
//
//   - After a server is killed, it is marked down, and the others serve all
//     requests.
//   - After it restarts, it gets requests again.
//   - After all faults heal, all servers respond, and no request is in flight.
//
// The timeouts are generous, so that a slow machine causes no violation.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
package processes

import (
	"context"
	"net/http"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
)

// Evidence runs a pool of servers as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: program, Nodes: servers, DeepTime: 10 * time.Minute,
	New: func() faultrun.Workload { return &run{} },
}

// settings are so short that a run sees ejections and slow starts end.
var settings = balance.Config{Policy: balance.PeakEWMA, EjectFor: 100 * time.Millisecond, Decay: 100 * time.Millisecond, SlowStart: 100 * time.Millisecond}

// program is what the processes run.
var program = processtest.Register("balance", func(s *processtest.Settings) (processtest.Node, error) {
	listener, err := s.Network.Listen(s.Listen)
	if err != nil {
		return nil, err
	}
	n := &node{done: make(chan struct{})}
	n.server.ReadHeaderTimeout = time.Minute
	n.server.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte{byte(s.ID)}) // or the client has left
	})
	go func() {
		defer close(n.done)
		n.err = n.server.Serve(listener)
	}()
	return n, nil
})

// node is a server that responds with its node ID.
type node struct {
	server http.Server
	done   chan struct{}
	err    error
}

// Ask implements processtest.Node. Requests come by HTTP.
func (*node) Ask(context.Context, string) (string, error) { return "", nil }

// Done implements processtest.Node.
func (n *node) Done() <-chan struct{} { return n.done }

// Err implements processtest.Node.
func (n *node) Err() error { return n.err }

// Close implements processtest.Node.
func (n *node) Close(context.Context) error { return n.server.Close() }
