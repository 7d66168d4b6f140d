package replicated

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm"
)

// An attempt with an unknown outcome is usually in the log, and the next leader
// commits it. A second copy of a large command would occupy all links again. So its
// session first waits for the log, and a node that has applied the command by then
// strips the data from the retry. That is safe with all releases: once a command
// is applied, no replica reads the data of an entry with the same session and
// sequence number.

const (
	// largeCommand is the size from which a copy costs more than a round trip.
	largeCommand = 64 << 10
	// maxRemembered is how many large commands can be in flight at a leader.
	maxRemembered = admission.WindowBytes / largeCommand
)

// farAhead is a sequence number that no session reaches.
const farAhead = 1 << 62

// awaitLog returns once the leader has applied the entries that it has now. It
// reports whether a session has expired by then, so that a retry would be in vain.
func (s *session) awaitLog(ctx context.Context, id uint64) (expired bool, _ error) {
	entry, checks := probe, s.limits.Outstanding <= maxOutstanding
	if checks { // the command is too far ahead to be applied
		entry = encode(rsm.Command{Session: id, Seq: farAhead})
	}
	for retry := (backoff{}); ; {
		if o, err := s.propose(ctx, entry, time.Time{}); err != nil || o.Kind == rsm.Expired || o.Kind == rsm.Crowded {
			return checks && o.Kind == rsm.Expired, err
		}
		if err := retry.wait(ctx, s.rt, s.closed); err != nil {
			return false, err
		}
	}
}

type commandID struct{ session, seq uint64 }

// largeCommands remembers the latest large commands that a node has applied.
type largeCommands struct {
	mu      sync.Mutex
	applied []commandID
}

// observe takes an entry with its outcome.
func (l *largeCommands) observe(e *rsm.Logged) {
	if len(e.Data) < largeCommand || e.Outcome.Kind != rsm.Applied {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.applied) == maxRemembered {
		l.applied = l.applied[1:]
	}
	l.applied = append(l.applied, commandID{e.Outcome.Session, e.Outcome.Seq})
}

// strip returns an entry without its data if it repeats a remembered command, and
// otherwise unchanged.
func (l *largeCommands) strip(entry []byte) []byte {
	if len(entry) < largeCommand || !l.has(peekID(entry)) {
		return entry
	}
	e, _ := rsm.DecodeEntry(string(entry)) // nil if it is malformed
	c, ok := e.(rsm.Command)
	if !ok {
		return entry
	}
	c.Data = ""
	return encode(c)
}

func (l *largeCommands) has(id commandID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Contains(l.applied, id)
}

// peekID reads the head of a large rsm.Command. Decoding would copy its data.
func peekID[E string | []byte](entry E) commandID {
	r := wire.OfString(string(entry[:sessionOverhead]))
	r.Byte("the kind of entry")
	return commandID{r.Uvarint("the session"), r.Uvarint("the sequence number")}
}
