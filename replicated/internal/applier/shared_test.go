package applier

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

func TestASharedEntryHasNoEffectBeforeTheOneThatItFollows(t *testing.T) {
	log := logOf("first")
	add := func(seq, follows uint64, command string) {
		e := shared.Entry{Command: rsm.Command{Session: 1, Seq: seq}, Follows: follows}
		log.Entries = append(log.Entries, raft.Entry{Data: e.Encode([]string{command})})
	}
	add(3, 2, "too early")
	add(2, 1, "second")
	add(4, 3, "after a gap")

	// This application gets each run undivided.
	n := idle(t, nil)
	require.NoError(t, n.replay(log))
	require.Equal(t, []string{"first", shared.Join([]string{"second"})}, n.calls)
}
