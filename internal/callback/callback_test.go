package callback_test

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/sched"
)

func explode() error { panic(strings.Repeat("boom", 1000)) }

func TestRun(t *testing.T) {
	require.ErrorIs(t, callback.Run("Query", func() error { return io.EOF }), io.EOF)

	var p *callback.Panic
	require.ErrorAs(t, callback.Run("Query", explode), &p)
	assert.Contains(t, p.Stack, "callback_test.explode")
	assert.Equal(t, "the application's Query panicked: "+strings.Repeat("boom", 128), p.Error())
}

func TestRunLetsTheSimulatorKill(t *testing.T) {
	entered, survived := false, false
	sim := sched.New(1)
	require.NoError(t, sim.Run(func(main *sched.Scheduler) {
		node := sim.Process("node", sched.Clock{})
		node.Go(func() {
			_ = callback.Run("Query", func() error {
				entered = true
				node.Sleep(time.Hour)
				return nil
			})
			survived = true
		})
		main.Sleep(time.Second)
		node.Kill()
	}))
	assert.True(t, entered)
	assert.False(t, survived)
}

func TestPanicsCountsAllAndLogsFew(t *testing.T) {
	var log strings.Builder
	logger := slog.New(slog.NewTextHandler(&log, nil))
	var panics callback.Panics
	var begun time.Time

	assert.False(t, panics.Note(logger, begun, nil))
	assert.False(t, panics.Note(logger, begun, io.EOF))
	for second := range 61 {
		now := begun.Add(time.Duration(second) * time.Second)
		assert.True(t, panics.Note(logger, now, fmt.Errorf("wrapped: %w", callback.Run("Query", explode))))
	}
	panics.Note(logger, begun, callback.Run("Digest", explode))

	assert.Equal(t, uint64(62), panics.Count())
	assert.Equal(t, 2, strings.Count(log.String(), "Query panicked"))
	assert.Equal(t, 1, strings.Count(log.String(), "Digest panicked"))
}
