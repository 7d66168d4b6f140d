//go:build extended

package replicatedtest_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// slowLog delays a node between committing a membership and showing it, as a
// busy machine can.
type slowLog struct{ slog.Handler }

func (slowLog) Enabled(context.Context, slog.Level) bool { return true }

func (slowLog) Handle(_ context.Context, r slog.Record) error {
	if r.Message == "current membership" {
		time.Sleep(50 * time.Millisecond) // virtual
	}
	return nil
}

func TestAReadWaitsForTheMembers(t *testing.T) {
	for name, read := range map[string]func(*testing.T, *replicated.Node) error{
		"Read": func(t *testing.T, n *replicated.Node) error { return n.Read(soon(t), func() {}) },
		"Verify": func(t *testing.T, n *replicated.Node) error {
			_, err := n.Verify(soon(t))
			return err
		},
		"DoVersion": func(t *testing.T, n *replicated.Node) error {
			_, err := n.DoVersion(soon(t), 1, "1")
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEachFleet(t, func(t *testing.T, c *fleet) {
				c.change = func(config *replicated.Config) { config.Logger = slog.New(slowLog{slog.DiscardHandler}) }
				learner := c.Join()
				learner.Kind = replicated.Learner
				require.NoError(t, c.Node(c.Leader()).Add(soon(t), learner))
				require.NoError(t, read(t, c.Node(4)))
				require.Len(t, c.Node(4).Members(), 4)
			})
		})
	}
}

func TestAWitnessChecksTheVersionsOfNewMembers(t *testing.T) {
	runFleet(t, replicated.Raft, func(t *testing.T, c *fleet) {
		for id := range machine.NodeID(3) {
			c.restart(id+1, 2, 0)
		}
		witness := c.Join()
		c.next.version = 1
		learner := c.Join()
		witness.Kind, learner.Kind = replicated.Witness, replicated.Learner
		leader := c.Node(c.Leader())
		require.NoError(t, leader.Add(soon(t), witness))
		c.settled(t, 4)
		c.Isolate(4)
		require.NoError(t, leader.Add(soon(t), learner))
		time.AfterFunc(3*time.Second, func() { c.Rejoin(4) })
		_, err := c.Node(4).DoVersion(soon(t), 2, "double")
		require.ErrorIs(t, err, replicated.ErrVersion)
		require.ErrorContains(t, err, "node 5 runs version 1")

		c.restart(5, 2, 0)
		_, err = c.Node(4).DoVersion(soon(t), 2, "0")
		require.NoError(t, err)
	})
}
