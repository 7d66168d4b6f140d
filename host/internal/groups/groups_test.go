package groups

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/internal/catalog"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type summarized struct{ machine.Durable }

func (summarized) Records() []machine.Record { return nil }

func TestTheLifeOfAGroup(t *testing.T) {
	summarizedBy := make(chan string, 1)
	table := New(nil, Config[int]{
		Err:              func() error { return nil },
		Destroyed:        func(id uint64) bool { return id == 9 },
		SummarizeRunning: func(*int) { summarizedBy <- "the group" },
		CopyUnopened:     func(uint64) { summarizedBy <- "a copy" },
		BeginReplace: func(uint64) func([]machine.Record) {
			return func([]machine.Record) { summarizedBy <- "the storage" }
		},
	})
	requireSummary := func(by string) {
		t.Helper()
		table.Summarize(7)
		require.Equal(t, by, <-summarizedBy)
	}
	g := new(int)
	require.Error(t, table.Start(7, g, func() error { return errors.New("unfit") }))
	requireSummary("a copy")

	require.NoError(t, table.Start(7, g, func() error { return nil }))
	require.ErrorIs(t, table.CheckStartable(7), ErrRunning)
	require.ErrorIs(t, table.Block(7), ErrRunning)
	requireSummary("the group")

	table.Close(7, g, summarized{})
	require.ErrorIs(t, table.CheckStartable(7), lifecycle.ErrClosed)
	require.NoError(t, table.Block(7))
	requireSummary("the storage")

	require.ErrorIs(t, table.CheckStartable(9), catalog.ErrDestroyed)
}
