package applier

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// idle returns a node whose Applier does not run. Its results are checked by check,
// unless that is nil.
func idle(t require.TestingT, check func(Results) error) *node {
	n := &node{deliveries: make(chan []string, 1000)}
	replica, err := rsm.NewReplica(n, rsm.DefaultLimits)
	require.NoError(t, err)
	n.Applier = New(nil, Config{Owner: n, App: n, Replica: replica, Check: check})
	return n
}

// logOf returns a registration at index 1, followed by commands for which no caller waits.
func logOf(commands ...string) raft.ApplyEntries {
	c := raft.ApplyEntries{First: 1, Entries: []raft.Entry{{Data: string(rsm.Register{}.AppendTo(nil))}}}
	for i, command := range commands {
		data := proposal.Encode(rsm.Command{Session: 1, Seq: uint64(i + 1), Data: command})
		c.Entries = append(c.Entries, raft.Entry{Data: data})
	}
	return c
}

func (n *node) replay(c raft.ApplyEntries) error { return n.Replay([]replog.Committed{c}) }

func (n *node) runLengths() (lengths []int) {
	for _, run := range n.runs {
		lengths = append(lengths, len(run))
	}
	return lengths
}

func TestWhereARunEnds(t *testing.T) {
	awaited := logOf("a", "b", "c", "d")
	awaited.Requests = []raft.Proposal{{Index: 3, ID: 7}}
	for name, c := range map[string]struct {
		log     raft.ApplyEntries
		lengths []int
	}{
		"at its limit":              {logOf(make([]string, 2*maxRun)...), []int{maxRun, maxRun, 1}},
		"where a caller waits":      {awaited, []int{3, 2}},
		"at an undecodable command": {logOf("a", undecoded.Result, "b"), []int{3, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			n := idle(t, nil)
			require.NoError(t, n.replay(c.log))
			require.Equal(t, c.lengths, n.runLengths())
		})
	}
}

func TestNoCommandFollowsOneThatTheCheckRefuses(t *testing.T) {
	refusal := errors.New("it was executed before")
	n := idle(t, func(Results) error { return refusal })
	require.ErrorIs(t, n.replay(logOf("a", undecoded.Result, "b")), refusal)
	require.Equal(t, []string{"a", undecoded.Result}, n.calls)
}

func TestAPanicWithinARunKeepsTheEarlierHashes(t *testing.T) {
	n := idle(t, nil)
	require.EqualError(t, n.replay(logOf("a", "b", "panic", "c")), "panic at 4")
	require.Equal(t, []int{3}, n.runLengths())
}

func TestAWrongResultIsReportedInsteadOfALaterPanic(t *testing.T) {
	difference := errors.New("another result than at first")
	n := idle(t, func(Results) error { return difference })
	require.ErrorIs(t, n.replay(logOf("a", "panic")), difference)
	require.Empty(t, n.runs)
}

func TestASlowRunDoesNotDelayAnEarlierResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := idle(t, nil)
		log := logOf("a", "awaited", "slow", "b")
		log.Requests = []raft.Proposal{{Index: 3, ID: 7}}
		begun := time.Now()
		ended := make(chan error)
		go func() { ended <- n.replay(log) }()
		require.Equal(t, []string{"awaited"}, <-n.deliveries)
		require.Zero(t, time.Since(begun))
		require.NoError(t, <-ended)
		require.Equal(t, time.Minute, time.Since(begun))
	})
}

// The reference applies and hashes one entry at a time, as earlier releases do. The log
// has retries, acknowledged numbers and unknown sessions.
func TestHashesAndStateDoNotDependOnTheRuns(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := logOf().Entries
		for i := range rapid.IntRange(0, 3*maxRun).Draw(t, "commands") {
			seq := rapid.Uint64Range(uint64(i/2+1), uint64(i/2+8)).Draw(t, "seq")
			c := rsm.Command{
				Session:      rapid.SampledFrom([]uint64{1, 1, 1, 2}).Draw(t, "session"),
				Seq:          seq,
				Acknowledged: rapid.Uint64Range(0, seq-1).Draw(t, "acknowledged"),
				Data:         rapid.SampledFrom([]string{fmt.Sprint(i), "", undecoded.Result}).Draw(t, "data"),
			}
			entries = append(entries, raft.Entry{Data: proposal.Encode(c)})
		}

		reference := idle(t, nil)
		var hasher resulthash.Hasher
		var want []uint64
		for i, e := range entries {
			index := uint64(i + 1)
			want = append(want, hasher.Hash(index, reference.Replica.Apply(index, e.Data)))
		}

		n := idle(t, nil)
		for first := 0; first < len(entries); {
			end := rapid.IntRange(first+1, len(entries)).Draw(t, "end")
			part := raft.ApplyEntries{First: raft.Index(first + 1), Entries: entries[first:end]}
			if rapid.Bool().Draw(t, "awaited") {
				index := raft.Index(rapid.IntRange(first+1, end).Draw(t, "index"))
				part.Requests = []raft.Proposal{{Index: index, ID: machine.RequestID(index)}}
			}
			require.NoError(t, n.replay(part))
			first = end
		}
		require.Equal(t, want, slices.Concat(n.runs...))
		require.Equal(t, reference.calls, n.calls)
		require.Equal(t, reference.Replica.Sessions().AppendTo(nil), n.Replica.Sessions().AppendTo(nil))
	})
}
