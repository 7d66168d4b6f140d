package coordinator

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
)

// forgetting is a database with the optional method.
type forgetting struct{ database }

func (f forgetting) Unchanged(context.Context, string) bool {
	f.before("Unchanged " + f.name)
	return false
}

// withFault injects a fault into steps such as "Commit a".
func withFault(fault *faulty.Fault, log *logtest.Log) func(*process) {
	return func(p *process) {
		p.before = fault.In
		p.config.Logger = log.Logger(slog.LevelWarn)
		p.config.Resources["a"] = forgetting{database{p, "a"}}
	}
}

func TestResourcesThatPanic(t *testing.T) {
	for method, c := range map[string]struct {
		failing string // a step that returns an error
		result  error
		stops   bool
		states  string // in the end
	}{
		"Unchanged": {result: ErrAborted, states: "Abort a, Abort b"},
		"Prepare":   {result: ErrAborted, states: "Abort a, Abort b"},
		"Recover":   {states: "Commit a, Commit b"},
		"Commit":    {result: ErrUnknown, stops: true, states: "Commit a, Commit b"},
		"Abort":     {failing: "Prepare b", result: ErrAborted, stops: true, states: "Abort a, Abort b"},
	} {
		t.Run(method, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				var fault faulty.Fault
				var log logtest.Log
				want := "the application's " + method + ` of resource "a" panicked: ` + faulty.Value
				p := w.start(withFault(&fault, &log))
				fault.Panic(method + " a")
				w.fail(c.failing)
				id, err := p.transact("ab")
				require.ErrorIs(t, err, c.result)
				runFor(5 * scanInterval)
				require.Len(t, log.Lines(method+" of resource", "faulty.go"), 1)
				switch {
				case c.stops:
					require.ErrorContains(t, p.Err(), want)
					require.NoError(t, p.Close())
					w.start()
				case method == "Recover":
					require.Contains(t, p.problems(), want)
				default:
					require.ErrorContains(t, err, want)
					require.NoError(t, p.Err())
				}
				w.expect(id, c.states)
			})
		})
	}
}

func TestResourcesThatIgnoreTheirContext(t *testing.T) {
	for _, method := range []string{"Unchanged", "Prepare", "Commit", "Abort", "Recover"} {
		t.Run(method, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				var fault faulty.Fault
				defer fault.Repair()
				want := "the application's " + method + ` of resource "a" has not returned`
				p := w.start(withFault(&fault, &logtest.Log{}))
				fault.Block(method + " a")
				if method == "Abort" {
					w.fail("Prepare b")
				}
				_, err := p.transact("ab")
				require.Equal(t, method == "Recover", err == nil, "%v", err)
				runFor(time.Minute)
				require.Contains(t, p.problems(), want)

				w.fail()
				_, err = p.transact("bc")
				require.NoError(t, err)
				if method != "Recover" {
					require.NoError(t, p.Shutdown(t.Context()))
					return
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				require.ErrorContains(t, p.Shutdown(ctx), want)
				require.ErrorContains(t, p.Close(), want)
				fault.Repair()
				<-p.Done()
			})
		})
	}
}

func TestAFunctionThatIgnoresItsContext(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		release, ids := make(chan struct{}), make(chan string, 1)
		go func() {
			assert.ErrorIs(t, p.Run(t.Context(), func(_ context.Context, tx *Tx) error {
				err := p.enlist(tx, "a")
				ids <- tx.ID()
				<-release
				return err
			}), ErrAborted)
		}()
		id := <-ids
		runFor(time.Minute)
		require.Contains(t, p.problems(), "the application's function in Run has not returned")
		require.Equal(t, "Work a", w.states(id))
		p.must(nil)
		close(release)
		w.expect(id, "Abort a")
		require.Empty(t, p.problems())
	})
}
