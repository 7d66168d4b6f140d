package session

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

// sharing is a manual Batcher that shares entries. It records its retries, which succeed.
type sharing struct {
	manual
	retries chan string
}

// newSharing returns a Batcher whose sender is blocked, so that further calls wait together.
func newSharing() sharing {
	s := sharing{manual: newManual(), retries: make(chan string, 100)}
	s.config.RunLength = func() int { return shared.MaxCommands }
	s.config.Propose = func(_ context.Context, entry string, _ proposal.Priority) (rsm.Outcome, error) {
		s.retries <- entry
		return echoOf(entry), nil
	}
	s.start(time.Hour, "blocks the sender")
	return s
}

// next returns the batch of the calls that have waited.
func (s sharing) next() *proposal.Batch {
	echo(<-s.batches)
	return <-s.batches
}

// echoOf applies an entry: each command is its own result.
func echoOf(entry string) rsm.Outcome {
	if run, _, ok := shared.Decode(entry); ok {
		return rsm.Outcome{Kind: rsm.Applied, Result: run.Data}
	}
	c, _ := proposal.Command(entry)
	return rsm.Outcome{Kind: rsm.Applied, Result: c.Data}
}

// commandsOf returns the commands of each entry, separated by spaces.
func commandsOf(entries ...string) (all []string) {
	for _, entry := range entries {
		data := echoOf(entry).Result
		if shared.Is(entry) {
			parts, _ := shared.Split(nil, data)
			data = strings.Join(parts, " ")
		}
		all = append(all, data)
	}
	return all
}

func TestOnlyCallsWithSimilarTimeoutsShareAnEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, begun := newSharing(), time.Now()
		s.start(100*time.Second, "a")
		s.start(time.Second, "hasty")
		s.start(110*time.Second, "b")
		s.start(105*time.Second, "c")
		b := s.next()
		require.Equal(t, []string{"hasty", "a b c"}, commandsOf(b.Entries...))
		require.Equal(t, []time.Time{begun.Add(time.Second), begun.Add(110 * time.Second)}, b.Deadlines)
		require.False(t, shared.Is(b.Entries[0]))
		b.Settle(0, echoOf(b.Entries[0]), echoOf(b.Entries[1]))
	})
}

func TestARunIsBoundedInCommandsAndBytes(t *testing.T) {
	require.Equal(t, shared.MaxCommands, runLength(make([]string, 100), shared.MaxCommands))
	long := strings.Repeat("x", aloneBytes)
	require.Equal(t, 2, runLength([]string{long[1:], "x", long}, shared.MaxCommands))
	require.Equal(t, 1, runLength([]string{long, "x"}, shared.MaxCommands))
}

func TestTheCallsOfARunThatIsNotAppliedContinueAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing()
		leaves, stays := s.start(100*time.Second, "a"), s.start(110*time.Second, "b", "c")
		b := s.next()
		left := (<-leaves).err
		require.ErrorIs(t, left, rsm.ErrUnknown)

		b.Refuse()
		require.Equal(t, []response{{"b", nil}, {"c", nil}}, []response{<-stays, <-stays})
		require.ElementsMatch(t, []string{"b", "c"}, commandsOf(<-s.retries, <-s.retries))
		_, err := DoubtOf(left).Wait(t.Context())
		require.ErrorIs(t, err, rsm.ErrNotApplied)
		require.Empty(t, s.retries)
		require.False(t, s.config.Doubts.Pending())
	})
}

func TestEachCallOfARejectedRunIsShed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing()
		responses := s.start(time.Hour, "a", "b")
		s.next().Settle(0, proposal.Overloaded)
		for range 2 {
			err := (<-responses).err
			require.ErrorIs(t, err, admission.ErrOverloaded)
			require.ErrorIs(t, err, rsm.ErrNotApplied)
		}
		require.Empty(t, s.client.Waiting())
	})
}

func TestALostRunIsRetriedOnceAndWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing()
		leaves, stays := s.start(100*time.Second, "a"), s.start(110*time.Second, "b", "c")
		b := s.next()
		left := (<-leaves).err
		require.True(t, s.config.Doubts.Pending(), "a read must wait for the command of the caller that has left")

		b.Abandon()
		require.Equal(t, []response{{"b", nil}, {"c", nil}}, []response{<-stays, <-stays})
		retry := <-s.retries
		require.Equal(t, []string{"a b c"}, commandsOf(retry))
		first, _, _ := shared.Decode(b.Entries[0])
		second, _, _ := shared.Decode(retry)
		require.Equal(t, first.Seq, second.Seq)

		result, err := DoubtOf(left).Wait(t.Context())
		require.NoError(t, err)
		require.Equal(t, "a", result)
		require.Empty(t, s.retries)
		require.Empty(t, s.client.awaited)
		require.False(t, s.config.Doubts.Pending())
	})
}

func TestACallerThatLeavesTheRetryOfARunHoldsReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing()
		s.config.Propose = func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
			return rsm.Outcome{Kind: rsm.Unknown}, nil
		}
		responses := s.start(time.Minute, "a", "b")
		s.next().Abandon()
		synctest.Wait()
		require.False(t, s.config.Doubts.Pending(), "no caller has left yet")

		require.ErrorIs(t, (<-responses).err, rsm.ErrUnknown)
		require.True(t, s.config.Doubts.Pending())
	})
}

func TestOnlyTheLastCallerWithdrawsARun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing()
		first, last := s.start(100*time.Second, "a"), s.start(110*time.Second, "b", "c")
		var withdrawals atomic.Int64
		s.next().Queued(0, func() bool { return withdrawals.Add(1) == 1 })

		require.ErrorIs(t, (<-first).err, rsm.ErrUnknown)
		require.Zero(t, withdrawals.Load())
		require.ErrorIs(t, (<-last).err, rsm.ErrNotApplied)
		require.ErrorIs(t, (<-last).err, rsm.ErrNotApplied)
	})
}

func TestAStreamRetriesItsRoundInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing()
		echo(<-s.batches)
		connected := make(chan struct{})
		stream := NewStream(nil, StreamConfig{Session: func(context.Context) (*Batcher, error) {
			<-connected
			return s.Batcher, nil
		}})
		// Each command needs an entry of its own.
		var commands []string
		for _, letter := range []string{"a", "b", "c", "d"} {
			commands = append(commands, strings.Repeat(letter, aloneBytes))
			_, err := stream.Submit(t.Context(), commands[len(commands)-1])
			require.NoError(t, err)
		}
		close(connected)

		b := <-s.batches
		plain, _ := proposal.Command(b.Entries[0])
		for i, entry := range b.Entries[1:] {
			run, _, _ := shared.Decode(entry)
			require.Equal(t, plain.Seq+uint64(i), run.Follows)
		}
		// The third entry has come too early. So the fourth cannot have been applied.
		lost := rsm.Outcome{Kind: rsm.Unknown}
		b.Settle(0, lost, lost, rsm.Outcome{Kind: rsm.Malformed}, lost)

		b = <-s.batches
		retries := []string{<-s.retries, <-s.retries}
		require.Equal(t, commands, commandsOf(slices.Concat(retries, b.Entries)...))
		require.Empty(t, s.retries)
		b.Settle(0, echoOf(b.Entries[0]), echoOf(b.Entries[1]))
		applied, err := stream.Close(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 4, applied)
		require.Empty(t, s.client.awaited)
	})
}
