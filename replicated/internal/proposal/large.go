package proposal

import (
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/rsm"
)

// An attempt with an unknown outcome is usually in the log, and the next leader
// commits it. A second copy of a large command would occupy all links again. So its
// session first waits for the log, and a node that has applied the command by then
// strips the data from the retry. That is safe: once a command
// is applied, no replica reads the data of an entry with the same session and
// sequence number.

// maxRemembered is how many large commands can be in flight at a leader.
const maxRemembered = admission.WindowBytes / Large

type commandID struct{ session, seq uint64 }

// LargeCommands remembers the latest large commands that a node has applied.
type LargeCommands struct {
	mu      sync.Mutex
	applied []commandID
}

// Observe takes an entry with its outcome.
func (l *LargeCommands) Observe(e *rsm.Logged) {
	if len(e.Data) < Large || e.Outcome.Kind != rsm.Applied {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.applied) == maxRemembered {
		l.applied = l.applied[1:]
	}
	l.applied = append(l.applied, commandID{e.Outcome.Session, e.Outcome.Seq})
}

// Strip returns an entry without its data if it repeats a remembered command, and
// otherwise unchanged.
func (l *LargeCommands) Strip(entry string) string {
	if len(entry) < Large {
		return entry
	}
	c, ok := Command(entry)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !ok || !slices.Contains(l.applied, commandID{c.Session, c.Seq}) {
		return entry
	}
	c.Data = ""
	return Encode(c)
}
