// Package processes runs a [balance.Transport] and [balance.Pool.Watch] before
// HTTP servers that are real processes. They are killed, stopped and started again.
//
// It is checked that
//
//   - after a server is killed, it is taken for down, and requests are answered
//     by the others;
//   - after its restart it gets requests again;
//   - when all faults are over, all servers answer, and no request is open.
//
// How long this may take is far more than it takes on a machine that has time, so
// that a slow one is no violation.
//
// Programs that call [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"net/http"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
)

// Evidence runs a pool of real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{time: o.Duration(0, 10*time.Minute), patience: processtest.HealTime, say: o.Say}
	return r.evidence(ctx, processtest.Options{Seed: o.Seed})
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

// node is a server that answers with its number.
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
