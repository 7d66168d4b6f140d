package applier

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// node is an application that returns each command, and the Owner of its Applier.
type node struct {
	*Applier
	deliveries chan []string
	ended      chan error
	// calls has the commands that Apply has got, and runs the hashes of each call of
	// Applied.
	calls []string
	runs  [][]uint64
}

func (n *node) Apply(_ uint64, command string) string {
	n.calls = append(n.calls, command)
	switch command {
	case "slow":
		time.Sleep(time.Minute) // virtual
	case "panic":
		panic(command)
	}
	return command
}

func (n *node) Settle(_ machine.RequestID, outcomes []rsm.Outcome) {
	var results []string
	for _, o := range outcomes {
		results = append(results, o.Result)
	}
	n.deliveries <- results
}

func (n *node) Applied(_ []rsm.Logged, hashes, _ []uint64) {
	n.runs = append(n.runs, slices.Clone(hashes))
}

func (*node) Snapshot() io.WriterTo              { return nil }
func (*node) Restore(io.Reader) error            { return nil }
func (*node) Published(int64)                    {}
func (*node) Publishing()                        {}
func (*node) Failed(err error) error             { return err }
func (*node) Panicked(index uint64, _ any) error { return fmt.Errorf("panic at %d", index) }

// start applies a registration at index 1, and then the commands of one request.
func start(t *testing.T, commands ...string) *node {
	n := &node{deliveries: make(chan []string, len(commands)), ended: make(chan error, 1)}
	replica, err := rsm.NewReplica(n, rsm.DefaultLimits)
	require.NoError(t, err)
	n.Applier = New(nil, Config{Owner: n, App: n, Replica: replica, Stopped: t.Context().Done()})
	c := raft.ApplyEntries{First: 1, Entries: []raft.Entry{{Data: string(rsm.Register{}.AppendTo(nil))}}}
	for i, command := range commands {
		c.Entries = append(c.Entries, raft.Entry{Data: proposal.Encode(rsm.Command{Session: 1, Seq: uint64(i + 1), Data: command})})
		c.Requests = append(c.Requests, raft.Proposal{Index: raft.Index(i + 2), ID: machine.RequestID(i + 1)})
	}
	n.Put(c)
	n.Show(uint64(len(c.Entries)))
	go func() { n.ended <- n.Run(nil) }()
	return n
}

func TestASlowCommandDoesNotDelayEarlierOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, begun := start(t, "a", "b", "slow", "c"), time.Now()
		require.Equal(t, []string{"a", "b"}, <-n.deliveries)
		require.Equal(t, maxHold, time.Since(begun))
		require.NoError(t, n.Await(t.Context(), 5))
		require.Equal(t, time.Minute, time.Since(begun))
		require.Equal(t, []string{"slow", "c"}, <-n.deliveries)
	})
}

func TestAPanicKeepsEarlierResultsAndEndsReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, "a", "panic", "b")
		require.EqualError(t, <-n.ended, "panic at 3")
		require.Equal(t, []string{"a"}, <-n.deliveries)
		require.Error(t, n.Look(t.Fail))
		require.Error(t, n.Beside(t.Fail))
	})
}

// An application that keeps the command would otherwise keep the whole message.
func TestACommandSharesNoMemoryWithItsMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, "first")
		<-n.deliveries
		entry := proposal.Encode(rsm.Command{Session: 1, Seq: 2, Data: "kept"})
		n.Put(raft.ApplyEntries{First: 3, Entries: []raft.Entry{{Data: entry}}, Requests: []raft.Proposal{{Index: 3, ID: 9}}})
		kept := (<-n.deliveries)[0]
		require.Equal(t, "kept", kept)
		require.NotSame(t, unsafe.StringData(entry[len(entry)-len(kept):]), unsafe.StringData(kept))
	})
}

func TestALongCommandIsNotCopied(t *testing.T) {
	long := strings.Repeat("x", wire.LongString)
	require.Same(t, unsafe.StringData(long), unsafe.StringData(unshared(long)))
}

func TestRefuseEndsAWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p Progress
		time.AfterFunc(time.Second, func() { p.Refuse(io.EOF) })
		require.ErrorIs(t, p.Await(t.Context(), 1), io.EOF)
	})
}

func TestAWaitEndsWhenItsIndexIsAppliedAndShown(t *testing.T) {
	for name, steps := range map[string][]func(*Progress, uint64){
		"applied first": {(*Progress).Move, (*Progress).Show},
		"shown first":   {(*Progress).Show, (*Progress).Move},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var p Progress
				begun := time.Now()
				time.AfterFunc(1*time.Second, func() { steps[0](&p, 9) })
				time.AfterFunc(2*time.Second, func() { steps[1](&p, 4) })
				time.AfterFunc(3*time.Second, func() { steps[1](&p, 5) })
				require.NoError(t, p.Await(t.Context(), 5))
				require.Equal(t, 3*time.Second, time.Since(begun))
			})
		})
	}
}

func TestASnapshotSupersedesQueuedEntries(t *testing.T) {
	var q Queue
	q.Put(raft.ApplyEntries{})
	q.PutSnapshot(nil)
	q.Put(raft.ApplyEntries{})
	var needed []bool
	for _, w := range q.take(nil) {
		needed = append(needed, q.begin(&w))
	}
	require.Equal(t, []bool{false, true, true}, needed)
}
