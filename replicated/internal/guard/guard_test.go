package guard_test

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/guard"
	"github.com/tenet-go/tenet/rsm"
)

// Package replicated tests the callbacks of a whole node.

type idle struct{}

func (idle) Apply(uint64, string) string { return "" }
func (idle) Snapshot() io.WriterTo       { return strings.NewReader("") }
func (idle) Restore(io.Reader) error     { return nil }

func TestAPanicFailsASimulation(t *testing.T) {
	err := sched.New(1).Run(func(rt *sched.Scheduler) {
		_ = guard.New(rt, guard.Config{}).Try(guard.Query, func() error { panic("boom") })
	})
	require.ErrorIs(t, err, sched.ErrPanic)
}

func TestApplyAllocatesNothing(t *testing.T) {
	app := guard.New(nil, guard.Config{}).StateMachine(idle{})
	require.Zero(t, testing.AllocsPerRun(100, func() { app.Apply(1, "command") }))
}

func BenchmarkApply(b *testing.B) {
	for name, app := range map[string]rsm.StateMachine{"bare": idle{}, "guarded": guard.New(nil, guard.Config{}).StateMachine(idle{})} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				app.Apply(1, "command")
			}
		})
	}
}
