package ledger

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/replicated"
)

// process is a node in its own process. Its log loses unsynced writes when the
// process is killed; its database is an ordinary file.
type process struct {
	*replicated.Node
	ledger *Ledger
}

var program = processtest.Register("ledger", func(s *processtest.Settings) (processtest.Node, error) {
	l, err := Open(filepath.Join(s.Dir, fmt.Sprint(s.ID, ".db")))
	if err != nil {
		return nil, err
	}
	node, err := replicated.Start(context.Background(), l, replicated.Config{
		ID: s.ID, Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger, Log: shortLog,
		CommitDelay: CommitDelay, ElectionTimeout: 500 * time.Millisecond, SnapshotBytes: 16 << 10, SegmentBytes: 256 << 10,
	})
	return process{node, l}, err
})

// Ask returns an account's balance and a hash of the state.
func (p process) Ask(ctx context.Context, account string) (state string, err error) {
	err = p.Read(ctx, func() {
		amount, err := p.ledger.Balance(account)
		state = fmt.Sprintf("%d %v %x", amount, err, sha256.Sum256([]byte(digest(p.ledger))))
	})
	return state, err
}

// Each command deposits 1 and returns the balance. So the results must be
// exactly 1 to N, although clients retry commands whose node was killed.
func TestKillUnderLoad(t *testing.T) {
	sample.Deep(t)
	var mu sync.Mutex
	var results []int
	var states []string
	options := processtest.Options{Program: program, Nodes: 3, Ready: "alice", Seed: sample.Seed(t)}
	report, err := processtest.Run(t.Context(), options, func(ctx context.Context, c *processtest.Cluster) error {
		c.Start(ctx)
		client, err := replicated.Dial(ctx, []string{c.Members[0].Address(), c.Members[1].Address(), c.Members[2].Address()}, replicated.ClientConfig{})
		if err != nil {
			return err
		}
		deposit := func(load context.Context) {
			for load.Err() == nil {
				call, cancel := context.WithTimeout(ctx, processtest.HealTime) // it outlasts the load
				result, err := client.Do(call, "deposit alice 1")
				cancel()
				n, invalid := strconv.Atoi(result)
				if err != nil || invalid != nil {
					c.Violate("a deposit returned %q, %v", result, err)
					return
				}
				mu.Lock()
				results = append(results, n)
				mu.Unlock()
			}
		}
		faults := []processtest.Fault{processtest.Kill, processtest.Kill, processtest.PowerFailure}
		c.Suffer(ctx, 30*time.Second, c.Decks(faults), slices.Repeat([]func(context.Context){deposit}, 8)...)
		for _, m := range c.Members {
			if err := processtest.Await(ctx, processtest.HealTime, func(ctx context.Context) error {
				state, err := m.Ask(ctx, "alice")
				if err == nil {
					states = append(states, state)
				}
				return err
			}); err != nil {
				c.Violate("node %d does not serve: %v", m.ID, err)
			}
		}
		return client.Close()
	})
	require.NoError(t, err)
	require.Empty(t, report.Violation, report.Evidence)
	t.Logf("%d commands, faults: %v", len(results), report.Faults)
	require.Len(t, report.Faults, 2)
	require.NotEmpty(t, results)
	slices.Sort(results)
	for i, n := range results {
		require.Equal(t, i+1, n)
	}
	require.Regexp(t, fmt.Sprintf("^%d <nil> ", len(results)), states[0])
	require.Equal(t, slices.Repeat(states[:1], 3), states)
}
