//go:build extended && unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// A follower usually has the entries before it gets the read index, so the test
// under faults rarely reaches this case.
func TestAReadWaitsUntilItsIndexIsApplied(t *testing.T) {
	read := &call{ctx: t.Context(), key: "color", done: make(chan response, 1)}
	s := &store{node: &raft.Node{}, values: url.Values{}, calls: map[machine.RequestID]*call{7: read}}
	apply := func(index raft.Index, entry raft.Entry) {
		require.NoError(t, s.apply(raft.ApplyEntries{First: index, Entries: []raft.Entry{entry}}))
		s.finishCalls()
	}

	apply(1, raft.Entry{Data: "color=red"})
	require.Empty(t, read.done, "the read has no index")
	s.reply(7, raft.ReadAt{Index: 3})
	apply(2, raft.Entry{Data: "color=blue"})
	require.Empty(t, read.done, "the index is not applied")
	apply(3, raft.Entry{Kind: raft.NoOp})
	require.Len(t, read.done, 1)
	require.Equal(t, response{http.StatusOK, "blue"}, <-read.done)
}

func TestAFullMapFitsIntoOneMessage(t *testing.T) {
	s := &store{values: url.Values{}}
	value := strings.Repeat("x", maxCommandBytes-len("0000="))
	for i := range maxKeys {
		require.Equal(t, http.StatusNoContent, s.put(url.Values{fmt.Sprintf("%04d", i): {value}}).status)
	}
	require.Equal(t, http.StatusInsufficientStorage, s.put(url.Values{"more": {""}}).status)
	require.Equal(t, http.StatusNoContent, s.put(url.Values{"0000": {value}}).status, "the key exists")

	snapshot := s.values.Encode()
	require.LessOrEqual(t, len(snapshot), maxSnapshotBytes)
	body, err := json.Marshal(envelope{Snapshot: []byte(snapshot)})
	require.NoError(t, err)
	require.Less(t, len(body), maxEnvelopeBytes/2)
	restored, err := url.ParseQuery(snapshot)
	require.NoError(t, err)
	require.Equal(t, s.values, restored)
}

// The node keeps the bytes of only one snapshot.
func TestSnapshotsInOneBurstAreRestoredInOrder(t *testing.T) {
	protocol, err := raft.New(raft.Config{Voters: founders})
	require.NoError(t, err)
	file := fileAt(filepath.Join(t.TempDir(), "map"))
	s := &store{}
	s.host = recoverHost(protocol, 1, file, s.execute)
	s.node = s.host.core.(*raft.Node)
	for i, snapshot := range []string{"a=1", "a=2"} {
		meta := raft.SnapshotMeta{Index: raft.Index(10 + i), Term: 1, Size: 3, Handle: handleOf(snapshot)}
		in := machine.Receive{From: 2, Message: raft.SnapshotRequest{Term: 1, Snapshot: meta, Length: meta.Size}}
		s.host.events <- func() { s.stepWithSnapshot(in, snapshot) }
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	s.host.events <- stop
	require.ErrorIs(t, s.host.run(ctx), context.Canceled)
	require.Equal(t, 2, s.restored)
	require.Equal(t, "2", s.values.Get("a"))

	recovered := fileAt(file.path)
	require.NoError(t, recovered.load(raft.Codec{}))
	require.Equal(t, "a=2", recovered.snapshot)
	require.Equal(t, handleOf("a=2"), recovered.storage.(*raft.Storage).Snapshot().Handle)
}
