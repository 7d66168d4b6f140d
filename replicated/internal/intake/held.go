package intake

import (
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
)

// A session is idle while its large command crosses a slow link, so it is the first
// to be evicted, and the next session would fare no better. The leader therefore
// holds the data of such a command, and responds Expired with a token as the
// result. The retry, in a new session, is a reference: it has the token in place
// of the data.
//
// A reference is Malformed for a leader that does not have the data. The session then
// sends the data again.

const (
	maxHeldBytes = 2 * proposal.MaxCommand
	maxHeldTime  = time.Minute
)

// held has the data that a leader holds, by token.
type held struct {
	mu    sync.Mutex
	data  map[string]string
	bytes int
}

// hold keeps the data of an entry, and returns its token, or "" if there is no room.
func (h *held) hold(rt *sched.Scheduler, entry string) string {
	c, ok := proposal.Command(entry)
	h.mu.Lock()
	defer h.mu.Unlock()
	if !ok || h.bytes+len(c.Data) > maxHeldBytes {
		return ""
	}
	if h.data == nil {
		h.data = map[string]string{}
	}
	token := rt.Text()
	h.data[token] = c.Data
	h.bytes += len(c.Data)
	rt.AfterFunc(maxHeldTime, func() { h.take(token) })
	return token
}

func (h *held) take(token string) (data string, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	data, ok = h.data[token]
	delete(h.data, token)
	h.bytes -= len(data)
	return data, ok
}

// resolve replaces a reference by its command, and returns other entries unchanged.
// It fails if the data is not held.
func (h *held) resolve(entries []string) (_ []string, ok bool) {
	if len(entries) != 1 || !proposal.IsReference(entries[0]) {
		return entries, true
	}
	e, _ := proposal.Decode(entries[0]) // nil if it is malformed
	r, ok := e.(proposal.Reference)
	if !ok {
		return nil, false
	}
	r.Data, ok = h.take(r.Data)
	return []string{proposal.Encode(r.Command)}, ok
}
