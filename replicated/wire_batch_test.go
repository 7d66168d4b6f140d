package replicated

import (
	"math"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/route"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestAnOlderNodeGetsABatchAsSingleForwards(t *testing.T) {
	now := time.Now()
	b := &proposal.Batch{Entries: []string{"a", "b"}, Deadlines: []time.Time{{}, now.Add(time.Second)}}
	require.Equal(t, []machine.Data{forward{id: 8, entry: "a", timed: true}, forward{id: 9, entry: "b", timed: true, timeout: time.Second}},
		forwardsOf(now, 8, b, route.Timeouts, ""))
	all := forwardsOf(now, 8, b, route.Timeouts|route.Batches, "")
	require.Len(t, all, 1)
	m, err := decode(all[0].AppendTo(nil))
	require.NoError(t, err)
	require.Equal(t, b.Deadlines, m.(forwardAll).batch(now, nil).Deadlines)
}

func TestALargeBatchIsForwardedInParts(t *testing.T) {
	half := string(make([]byte, forwardBytes/2))
	b := &proposal.Batch{Entries: []string{half, half, "c"}, Deadlines: make([]time.Time, 3)}
	require.Equal(t, []machine.Data{forwardAll{8, b.Entries[:2], make([]time.Duration, 2)}, forwardAll{10, b.Entries[2:], make([]time.Duration, 1)}},
		forwardsOf(time.Now(), 8, b, route.Batches, ""))
}

func TestOnlyACallWithADeadlineIsForwardedWhole(t *testing.T) {
	full, now := string(make([]byte, forwardBytes)), time.Now()
	for _, test := range []struct {
		name      string
		deadline  time.Time
		continues []bool
		sizes     []int // of the messages, in entries
	}{
		{"one call", now.Add(time.Second), []bool{false, true, true}, []int{3}},
		{"two calls", now.Add(time.Second), []bool{false, true, false}, []int{2, 1}},
		{"three calls", now.Add(time.Second), []bool{false, false, false}, []int{1, 1, 1}},
		{"no deadline", time.Time{}, []bool{false, true, true}, []int{1, 1, 1}},
	} {
		b := &proposal.Batch{
			Entries:   []string{full, full, full},
			Deadlines: []time.Time{test.deadline, test.deadline, test.deadline},
			Continues: test.continues,
		}
		var sizes []int
		for _, m := range forwardsOf(now, 8, b, route.Batches, "") {
			sizes = append(sizes, len(m.(forwardAll).entries))
		}
		require.Equal(t, test.sizes, sizes, test.name)
	}
}

func TestANodeThatMayHaveRestartedGetsSingleAnswers(t *testing.T) {
	var peerChanges atomic.Uint64
	var sent []machine.Data
	respond := responder(&peerChanges, func(m machine.Data) { sent = append(sent, m) })
	outcomes := []rsm.Outcome{{Result: "a"}, {Result: "b"}}
	respond(answerAll{8, outcomes})
	peerChanges.Add(1)
	respond(answerAll{10, outcomes})
	require.Equal(t, []machine.Data{answerAll{8, outcomes}, answer{10, outcomes[0]}, answer{11, outcomes[1]}}, sent)
}

// prefixing is a custom log that wraps Raft.
type prefixing struct {
	replog.Protocol
	prefix string
}

func (p prefixing) Propose(data string) machine.Op { return raft.Propose{Data: p.prefix + data} }

func TestALogThatRewritesProposalsSeesEachEntry(t *testing.T) {
	_, limit := proposer(prefixing{})
	require.Equal(t, proposal.MaxEntries, limit)
	propose, limit := proposer(prefixing{prefix: "p"})
	require.Equal(t, 1, limit)
	require.Equal(t, raft.Propose{Data: "pa"}, propose([]string{"a"}))
}

func TestLargeResultsOfABatchGoInSeveralMessages(t *testing.T) {
	var sent []answerAll
	outcomes := []rsm.Outcome{{}, {Result: strings.Repeat("x", pieceSize)}, {}}
	forwardAll{id: 8, entries: make([]string, 4)}.batch(time.Time{}, func(a answerAll) { sent = append(sent, a) }).Settle(1, outcomes...)
	require.Equal(t, []answerAll{{9, outcomes[:2]}, {11, outcomes[2:]}}, sent)
}

func TestBatchesOnTheWireAreBounded(t *testing.T) {
	for _, entries := range [][]string{nil, make([]string, proposal.MaxEntries+1), {strings.Repeat("x", maxBatchBytes), "x"}} {
		_, err := decode(forwardAll{1, entries, make([]time.Duration, len(entries))}.AppendTo(nil))
		require.ErrorContains(t, err, "the batch has")
	}
}

func TestTheClockInAClientsBatchIsReplaced(t *testing.T) {
	alone(t, func(t *testing.T, n *Node) {
		o, err := n.propose(t.Context(), string(rsm.Register{Now: session.Now(nil)}.AppendTo(nil)), time.Time{})
		require.NoError(t, err)
		near, far := net.Pipe()
		defer far.Close()
		for entry, want := range map[string]rsm.Kind{
			proposal.Encode(rsm.Command{Session: o.Session, Seq: 1, Now: math.MaxUint64}): rsm.Applied,
			renumberTag: rsm.Malformed,
		} {
			go n.serveBatch(t.Context(), newFrames(near), forwardAll{1, []string{entry}, []time.Duration{0}})
			b, err := newFrames(far).read()
			require.NoError(t, err)
			m, err := decode(b)
			require.NoError(t, err)
			require.Equal(t, want, m.(answerAll).outcomes[0].Kind)
		}
	})
}
