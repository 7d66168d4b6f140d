package replicated

import (
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// A session is idle while its large command crosses a slow link, so it is the first
// to be evicted, and the next session would fare no better. The leader therefore
// holds the data of such a command, and responds Expired with a token as the
// result. The retry, in a new session, is a reference: it has the token in place
// of the data.
//
// Releases up to d16ed477 ignore the token. A reference is Malformed for them, and
// for a leader that does not have the data. The session then sends the data again.

const (
	// referenceTag precedes the rsm.Command of a reference.
	referenceTag = "\xfe"
	maxHeldBytes = 2 * MaxCommand
	maxHeldTime  = time.Minute
)

// reference is a command whose Data is a token.
type reference struct{ rsm.Command }

// AppendTo appends the encoding to b.
func (r reference) AppendTo(b []byte) []byte { return r.Command.AppendTo(append(b, referenceTag...)) }

// decodeEntry is rsm.DecodeEntry for an entry that may be a reference.
func decodeEntry(entry string) (rsm.Entry, error) {
	if rest, tagged := strings.CutPrefix(entry, referenceTag); tagged {
		e, _ := rsm.DecodeEntry(rest) // nil if it is malformed
		if c, ok := e.(rsm.Command); ok {
			return reference{c}, nil
		}
	}
	return rsm.DecodeEntry(entry)
}

// upload is what a session knows about the data that it has sent for a command.
type upload struct {
	// token is not empty if a leader may hold the data.
	token string
}

// encode returns the entry for an attempt.
func (u *upload) encode(c rsm.Command) []byte {
	if u.token == "" {
		return encode(c)
	}
	c.Data = u.token
	return reference{c}.AppendTo(nil)
}

// settle takes the outcome of an attempt, and returns it as if the attempt had
// carried the data.
func (u *upload) settle(o rsm.Outcome) rsm.Outcome {
	switch {
	case o.Kind == rsm.Expired && o.Result != "":
		u.token, o.Result = o.Result, ""
	case o.Kind == rsm.Malformed && u.token != "":
		u.token, o.Kind = "", rsm.NotApplied
	}
	return o
}

// heldCommands has the data that a leader holds, by token.
type heldCommands struct {
	mu    sync.Mutex
	data  map[string]string
	bytes int
}

// hold keeps the data of an entry, and returns its token, or "" if there is no room.
func (h *heldCommands) hold(rt *sched.Scheduler, entry string) string {
	e, _ := rsm.DecodeEntry(entry) // nil if it is malformed
	c, ok := e.(rsm.Command)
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

func (h *heldCommands) take(token string) (data string, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	data, ok = h.data[token]
	delete(h.data, token)
	h.bytes -= len(data)
	return data, ok
}

// resolve replaces a reference by its command, and returns other entries unchanged.
// It fails if the data is not held.
func (h *heldCommands) resolve(entry string) (_ string, ok bool) {
	if !strings.HasPrefix(entry, referenceTag) {
		return entry, true
	}
	e, _ := decodeEntry(entry) // nil if it is malformed
	r, ok := e.(reference)
	if !ok {
		return "", false
	}
	r.Data, ok = h.take(r.Data)
	return string(encode(r.Command)), ok
}
