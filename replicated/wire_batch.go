package replicated

import (
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/route"
	"github.com/tenet-go/tenet/rsm"
)

// A batch needs no new kind of log entry, so only the two ends of a link must know
// its messages. A forwardAll goes only to a node that has announced readsBatches, and an
// answerAll only in response to one. Both hold only for the present connection.

// readsBatches announces that its sender understands tagForwardAll. Other nodes and
// clients ignore it, like readsTimeouts.
var readsBatches = answer{outcome: rsm.Outcome{Seq: noteFormat + 2}}

// maxBatchBytes bounds the entries of a forwardAll.
const maxBatchBytes = 2 * proposal.MaxBytes

type (
	// forwardAll stands for timed forwards with consecutive request IDs.
	forwardAll struct {
		id       machine.RequestID
		entries  []string
		timeouts []time.Duration
	}
	// answerAll stands for answers with consecutive request IDs.
	answerAll struct {
		id       machine.RequestID
		outcomes []rsm.Outcome
	}
)

func (f forwardAll) String() string {
	return fmt.Sprintf("propose %d: %d entries", f.id, len(f.entries))
}
func (a answerAll) String() string {
	return fmt.Sprintf("answer %d: %d outcomes", a.id, len(a.outcomes))
}

// announcements returns what a node sends to a new client or follower. readsTimeouts
// is last, because a follower gets all of them again until it uses that.
func announcements(t Tracer) []answer {
	if t != nil {
		return []answer{readsTraces, readsBatches, readsTimeouts}
	}
	return []answer{readsBatches, readsTimeouts}
}

// feature returns what an answer announces, or 0.
func (a answer) feature() route.Features {
	switch a {
	case readsTimeouts:
		return route.Timeouts
	case readsTraces:
		return route.Traces
	case readsBatches:
		return route.Batches
	}
	return 0
}

// forwardBytes is the size from which a forwardAll ends as soon as it can. The
// leader acts only on whole messages, so on a slow link a larger one would leave
// its own links idle.
const forwardBytes = 8 << 10

// staysWithPrevious reports whether an entry must share a message with the one
// before. The leader queues or rejects a call as a whole only within a message. It
// rejects no call without a deadline.
func staysWithPrevious(b *proposal.Batch, i int) bool {
	return i < len(b.Continues) && b.Continues[i] && !b.Deadlines[i].IsZero()
}

// forwardsOf returns the messages for a batch, in formats that their receiver reads.
func forwardsOf(now time.Time, id machine.RequestID, b *proposal.Batch, reads route.Features, trace string) (all []machine.Data) {
	if len(b.Entries) > 1 && reads&route.Batches != 0 {
		timeouts, from, bytes := make([]time.Duration, len(b.Entries)), 0, 0
		for i, entry := range b.Entries {
			timeouts[i] = timeoutUntil(now, b.Deadlines[i])
			if bytes += len(entry); i == len(b.Entries)-1 || bytes >= forwardBytes && !staysWithPrevious(b, i+1) {
				all = append(all, forwardAll{id + machine.RequestID(from), b.Entries[from : i+1], timeouts[from : i+1]})
				from, bytes = i+1, 0
			}
		}
		return all
	}
	for i, entry := range b.Entries {
		all = append(all, newForward(id+machine.RequestID(i), entry, timeoutUntil(now, b.Deadlines[i]), reads, trace))
	}
	return all
}

// batch returns the entries with their deadlines on the receiver's clock. respond must
// neither block nor keep the outcomes. No response is much larger than its last result.
func (f forwardAll) batch(now time.Time, respond func(answerAll)) *proposal.Batch {
	b := &proposal.Batch{Entries: f.entries, Deadlines: make([]time.Time, len(f.entries))}
	for i, timeout := range f.timeouts {
		b.Deadlines[i] = deadlineAfter(now, timeout)
	}
	b.Receive = func(first int, outcomes []rsm.Outcome) {
		from, bytes := 0, 0
		for i := range outcomes {
			if bytes += len(outcomes[i].Result); bytes >= pieceSize || i == len(outcomes)-1 {
				respond(answerAll{f.id + machine.RequestID(first+from), outcomes[from : i+1]})
				from, bytes = i+1, 0
			}
		}
	}
	return b
}

// responder returns the function that responds to a node's forwardAll. Once a
// connection has changed, it sends single answers, which all releases read.
func responder(peerChanges *atomic.Uint64, send func(machine.Data)) func(answerAll) {
	seen := peerChanges.Load()
	return func(a answerAll) {
		if peerChanges.Load() == seen {
			send(a)
			return
		}
		for i, o := range a.outcomes {
			send(answer{a.id + machine.RequestID(i), o})
		}
	}
}

// AppendTo appends the encoding to b.
func (f forwardAll) AppendTo(b []byte) []byte {
	b = wire.AppendUints(append(b, tagForwardAll), uint64(f.id), uint64(len(f.entries)))
	for i, entry := range f.entries {
		b = wire.AppendString(binary.AppendUvarint(b, uint64(f.timeouts[i].Microseconds())), entry)
	}
	return b
}

// AppendTo appends the encoding to b.
func (a answerAll) AppendTo(b []byte) []byte {
	b = wire.AppendUints(append(b, tagAnswerAll), uint64(a.id), uint64(len(a.outcomes)))
	for _, o := range a.outcomes {
		b = appendOutcome(b, o)
	}
	return b
}

func readBatchHead(r *wire.Reader) (id machine.RequestID, entries int) {
	id, entries = machine.RequestID(r.Uvarint("the request")), r.Count("the number of entries")
	if entries < 1 || entries > proposal.MaxEntries {
		r.Fail("the batch has %d entries, expected 1 to %d", entries, proposal.MaxEntries)
		return id, 0
	}
	return id, entries
}

func readForwardAll(r *wire.Reader) forwardAll {
	id, entries := readBatchHead(r)
	f, bytes := forwardAll{id, make([]string, entries), make([]time.Duration, entries)}, 0
	for i := range entries {
		f.timeouts[i], f.entries[i] = readTimeout(r), r.String("an entry")
		bytes += len(f.entries[i])
	}
	if bytes > maxBatchBytes {
		r.Fail("the batch has %d bytes, expected at most %d", bytes, maxBatchBytes)
	}
	return f
}

func readAnswerAll(r *wire.Reader) answerAll {
	id, entries := readBatchHead(r)
	a := answerAll{id, make([]rsm.Outcome, entries)}
	for i := range entries {
		a.outcomes[i] = readOutcome(r)
	}
	return a
}
