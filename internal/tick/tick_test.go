package tick

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/outcome"
)

// node records its commands, and fails them with err.
type node struct {
	mu       sync.Mutex
	commands []string
	err      error
}

func (n *node) Do(_ context.Context, command string) (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.commands = append(n.commands, command)
	return "", n.err
}

func TestKeeper(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, k := &node{err: errors.New("no leader")}, NewKeeper(nil, time.Second, func(tick uint64) string { return strconv.FormatUint(tick, 10) })
		expect := func(after time.Duration, why string, want ...string) {
			t.Helper()
			time.Sleep(after) // virtual
			n.mu.Lock()
			defer n.mu.Unlock()
			require.Equal(t, want, n.commands, why)
			n.commands = nil
		}
		k.Start(n)
		k.See(1, false)
		expect(time.Minute, "nothing can expire")
		k.See(2, true)
		expect(900*time.Millisecond, "the tick is not over")
		k.See(3, true)
		expect(999*time.Millisecond, "another node has ended tick 2, and tick 3 is not over")
		expect(1500*time.Millisecond, "one retry each tick", "3", "3")
		n.mu.Lock()
		n.err = outcome.Closed("node: closed")
		n.mu.Unlock()
		expect(time.Minute, "the node is closed", "3")
	})
}

// standby learns only from a read that nothing can expire.
type standby struct {
	node
	k *Keeper
}

func (s *standby) Read(context.Context, func()) error {
	s.k.See(9, false)
	return nil
}

func TestAStandbyCatchesUpInsteadOfRetryingForever(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &standby{k: NewKeeper(nil, time.Second, func(uint64) string { return "end" })}
		s.k.Start(s)
		s.k.See(1, true)
		time.Sleep(time.Minute) // virtual
		s.mu.Lock()
		defer s.mu.Unlock()
		require.Len(t, s.commands, 2)
	})
}
