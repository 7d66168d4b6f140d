package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func ExampleTyped_DoBatch() {
	ctx := context.Background()
	node := startInMemory(ctx, new(account))
	defer func() { _ = node.Close(ctx) }()

	for _, r := range bookings.DoBatch(ctx, node, []Booking{{Amount: 5}, {Amount: -8}}) {
		fmt.Println(r.Value, errors.Is(r.Err, errOverdrawn))
	}
	// Output:
	// 5 false
	// 0 true
}

// indexer returns each command with its log index.
type indexer struct{ adder }

func (*indexer) Apply(index uint64, command string) string { return fmt.Sprint(command, "@", index) }

func TestEachCommandOfABatchHasItsResultAndIndex(t *testing.T) {
	commands := make([]string, 600) // more than one request
	for i := range commands {
		commands[i] = strconv.Itoa(i)
	}
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return new(indexer) }}, func(t *testing.T, c *replicatedtest.Cluster) {
		leader, indexes := c.Node(c.Leader()), map[string]bool{}
		require.ErrorIs(t, leader.Lead(t.Context(), func(ctx context.Context, term *replicated.Term) error {
			for _, to := range []replicated.BatchDoer{leader, c.Node(c.Leader()%3 + 1), c.Dial(), term} {
				require.Empty(t, to.DoBatch(ctx, nil))
				for i, r := range to.DoBatch(ctx, commands) {
					require.NoError(t, r.Err)
					command, index, _ := strings.Cut(r.Value, "@")
					require.Equal(t, commands[i], command)
					indexes[index] = true
				}
			}
			return io.EOF
		}), io.EOF)
		require.Len(t, indexes, 4*len(commands))
	})
}

func TestAnInvalidCommandDoesNotFailItsBatch(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{Nodes: 1, App: func() rsm.StateMachine { return new(account) }}, func(t *testing.T, c *replicatedtest.Cluster) {
		versioned := bookings
		versioned.Version = func(b Booking) uint64 { return uint64(b.Amount / 100) }
		results := versioned.DoBatch(t.Context(), c.Dial(), []Booking{{100}, {1}})
		require.ErrorIs(t, results[0].Err, replicated.ErrVersion)
		require.ErrorIs(t, results[0].Err, replicated.ErrNotApplied)
		require.Equal(t, replicated.Result[int]{Value: 1}, results[1])

		plain := c.Node(1).DoBatch(t.Context(), []string{strings.Repeat("x", replicated.MaxCommand+1), "{}"})
		require.ErrorIs(t, plain[0].Err, replicated.ErrNotApplied)
		require.NoError(t, plain[1].Err)
	})
}
