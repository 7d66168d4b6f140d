package storedlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
)

func TestALogIsForeignIfNoCommandIsRecognized(t *testing.T) {
	for commands, foreign := range map[string]bool{"": false, "own": false, "other": true, "other own": false} {
		entries := []raft.Entry{{Term: 1, Data: string(rsm.Register{}.AppendTo(nil))}}
		for command := range strings.FieldsSeq(commands) {
			data := rsm.Command{Session: 1, Seq: 1, Data: command}.AppendTo(nil)
			entries = append(entries, raft.Entry{Term: 1, Data: string(data)})
		}
		storage := &raft.Storage{}
		require.NoError(t, storage.Add(raft.HardState{Term: 1}))
		require.NoError(t, storage.Add(raft.Append{Entries: entries}))
		require.Equal(t, foreign, IsForeign(storage, func(c string) bool { return c == "own" }), commands)
	}
}
