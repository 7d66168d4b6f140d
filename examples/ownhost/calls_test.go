//go:build extended && unix

package main

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// A follower usually has the entries before it gets the read index, so the test
// under faults rarely reaches this case.
func TestAReadWaitsUntilItsIndexIsApplied(t *testing.T) {
	read := &call{ctx: t.Context(), name: "color", done: make(chan response, 1)}
	s := &store{values: map[string]string{}, calls: map[machine.RequestID]*call{7: read}}
	apply := func(index raft.Index, entry raft.Entry) {
		require.NoError(t, s.apply(raft.ApplyEntries{First: index, Entries: []raft.Entry{entry}}))
		s.finishCalls()
	}

	apply(1, raft.Entry{Data: string(appendFields(nil, "color", "red"))})
	require.Empty(t, read.done, "the read has no index")
	s.reply(7, raft.ReadAt{Index: 3})
	apply(2, raft.Entry{Data: string(appendFields(nil, "color", "blue"))})
	require.Empty(t, read.done, "the index is not applied")
	apply(3, raft.Entry{Kind: raft.NoOp})
	require.Len(t, read.done, 1)
	require.Equal(t, response{http.StatusOK, "blue"}, <-read.done)
}
