package intake

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// window is that of a new gate.
const window = 32

// leader records what its Intake appends. Session 1 has expired.
type leader struct {
	*Intake
	ids      []machine.RequestID
	requests [][]string
}

func newLeader(maxAppend int) *leader {
	l := new(leader)
	l.Intake = New(nil, Config{
		IDs: proposal.NewIDs(0), MaxAppend: maxAppend, Timeout: time.Second, Expired: func(session uint64, _ bool) bool { return session == 1 },
		Append: func(id machine.RequestID, b *proposal.Batch) {
			l.ids, l.requests = append(l.ids, id), append(l.requests, b.Entries)
		},
	})
	return l
}

func newBatch(entries ...string) (*proposal.Batch, map[int]rsm.Outcome) {
	got := map[int]rsm.Outcome{}
	return &proposal.Batch{Entries: entries, Deadlines: make([]time.Time, len(entries)), Receive: func(first int, outcomes []rsm.Outcome) {
		for i, o := range outcomes {
			got[first+i] = o
		}
	}}, got
}

func TestEntriesBeyondTheWindowWaitWithTheirOwnDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLeader(proposal.MaxEntries)
		b, got := newBatch(append(make([]string, window), "late", "withdrawn", "patient")...)
		b.Deadlines[window] = time.Now().Add(time.Millisecond)
		l.Admit(b)
		require.Equal(t, [][]string{b.Entries[:window]}, l.requests)
		require.False(t, b.Withdraw(0))
		require.True(t, b.Withdraw(window+1))
		time.Sleep(2 * time.Millisecond) // virtual
		l.Settle(l.ids[0]+3, rsm.Outcome{Kind: rsm.Applied})
		require.Equal(t, [][]string{{"patient"}}, l.requests[1:])
		l.Settle(l.ids[1], rsm.Outcome{Kind: rsm.Crowded})
		require.Equal(t, map[int]rsm.Outcome{
			3: {Kind: rsm.Applied}, window: proposal.Overloaded, window + 1: {Kind: rsm.NotApplied}, window + 2: {Kind: rsm.Crowded},
		}, got)
	})
}

func TestARefusalEndsOnlyItsRequest(t *testing.T) {
	l := newLeader(2)
	b, got := newBatch("a", "b", "c")
	l.Admit(b)
	require.Equal(t, [][]string{{"a", "b"}, {"c"}}, l.requests)
	l.Refuse(l.ids[0])
	l.Abandon()
	require.Equal(t, map[int]rsm.Outcome{0: {Kind: rsm.NotApplied}, 1: {Kind: rsm.NotApplied}, 2: {Kind: rsm.Unknown}}, got)
	require.Zero(t, l.Pending())
}

func TestALargeCommandOfAnEvictedSessionIsHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, data := newLeader(1), strings.Repeat("x", proposal.Large)
		admit := func(e rsm.Entry) map[int]rsm.Outcome {
			b, got := newBatch(string(e.AppendTo(nil)))
			l.Admit(b)
			synctest.Wait()
			return got
		}
		admit(rsm.Register{})
		got := admit(rsm.Command{Session: 1, Seq: 1, Data: data})
		admit(rsm.Command{Session: 3, Seq: 1})
		require.Len(t, l.requests, 1, "both commands wait for the registration")
		l.Settle(l.ids[0], rsm.Outcome{Kind: rsm.Registered})
		synctest.Wait()
		require.Equal(t, rsm.Expired, got[0].Kind)
		admit(proposal.Reference{Command: rsm.Command{Session: 2, Seq: 1, Data: got[0].Result}})
		require.Equal(t, [][]string{{proposal.Encode(rsm.Command{Session: 2, Seq: 1, Data: data})}}, l.requests[2:])
	})
}
