//go:build extended

package recovery_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// trapped is a counter with one method that panics or blocks.
type trapped struct {
	counter
	armed atomic.Value // the method's name
	// released is nil if the method panics.
	released chan struct{}
}

func (a *trapped) pass(method string) {
	if a.armed.Load() != method {
		return
	}
	if a.released == nil {
		panic("boom")
	}
	<-a.released
}

func (a *trapped) Query(string) string   { a.pass("Query"); return "" }
func (a *trapped) Snapshot() io.WriterTo { a.pass("Snapshot"); return a.counter.Snapshot() }

func (a *trapped) Apply(index uint64, command string) string {
	a.pass("Apply")
	return a.counter.Apply(index, command)
}

// primary is the node with the trap, and a client that is connected to it.
type primary struct {
	*replicated.Node
	app    *trapped
	client *replicated.Client
}

func (p primary) do(ctx context.Context) error {
	_, err := p.Do(ctx, "count")
	return err
}

func (p primary) query(ctx context.Context) error {
	_, err := p.client.Query(ctx, "")
	return err
}

func (p primary) backup(ctx context.Context) error { return p.Backup(ctx, io.Discard) }

func withPrimary(t *testing.T, s recovery.Strategy, test func(*testing.T, primary)) {
	config := replicatedtest.Config{
		App: func() rsm.StateMachine { return new(trapped) },
		Change: func(c *replicated.Config) {
			c.Log, c.SegmentBytes, c.Logger = s.Log(nil), 128<<10, slog.New(slog.DiscardHandler)
		},
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		client := c.Dial()
		time.Sleep(5 * time.Second) // virtual: the client finds the primary
		id := c.Leader()
		test(t, primary{Node: c.Node(id), app: c.App(id).(*trapped), client: client})
	})
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// TestCallbacks backs docs/reference/callbacks.md: no strategy changes what package
// replicated does with a callback. The strategies have no callbacks of their own.
func TestCallbacks(t *testing.T) {
	sched.PollLocks.Store(true)
	t.Cleanup(func() { sched.PollLocks.Store(false) })
	for method, c := range map[string]struct {
		trigger func(primary, context.Context) error
		stops   bool
	}{
		"Apply":    {trigger: primary.do, stops: true},
		"Query":    {trigger: primary.query},
		"Snapshot": {trigger: primary.backup},
	} {
		panics := func(t *testing.T, p primary) {
			p.app.armed.Store(method)
			err := c.trigger(p, t.Context())
			if c.stops {
				require.Error(t, err)
				require.ErrorAs(t, p.Wait(t.Context()), new(*replicated.PanicError))
				return
			}
			require.ErrorContains(t, err, method+" panicked: boom")
			require.NoError(t, p.do(t.Context()))
		}
		blocks := func(t *testing.T, p primary) {
			p.app.released = make(chan struct{})
			p.app.armed.Store(method)
			returned := make(chan error)
			go func() { returned <- c.trigger(p, within(t, time.Second)) }()
			time.Sleep(time.Second)
			_ = p.do(within(t, time.Second)) // a command that waits
			time.Sleep(5 * time.Second)

			message := "the application's " + method + " has not returned"
			status, err := p.Status()
			require.NoError(t, err)
			assert.Contains(t, fmt.Sprint(status.Problems()), message)
			require.ErrorContains(t, p.Close(within(t, time.Second)), message)
			close(p.app.released)
			t.Log("the released call returns:", <-returned)
			time.Sleep(time.Second) // for the goroutines that have polled the lock
		}
		for _, s := range strategies {
			t.Run(fmt.Sprint(s, " ", method, " panics"), func(t *testing.T) { withPrimary(t, s, panics) })
			t.Run(fmt.Sprint(s, " ", method, " blocks"), func(t *testing.T) { withPrimary(t, s, blocks) })
		}
	}
}
