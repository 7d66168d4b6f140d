package group

import (
	"slices"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/internal/wire"
)

// maxSessions is the number of sessions of one client key. One more expires the
// least recently used one, so a key can expire only its own sessions.
const maxSessions = 16

// sessions is the replicated state that makes batches execute at most once. It
// is indexed by client key.
//
// A session begins with its first batch, if that names the key's current
// generation. Each expiry increments the generation, so a replayed batch can
// neither revive an expired session nor expire another one.
type sessions []keySessions

type keySessions struct {
	generation uint64
	live       []session // least recently used first
}

// session is the last batch of a session, and the encoded response to it.
type session struct {
	format.ID
	response string
}

// verdict is what execution would do with a batch.
type verdict uint8

const (
	fresh    verdict = iota // execute it
	early                   // ignore it, although a later state may accept it
	obsolete                // ignore it, now and in all later states
)

func (k *keySessions) find(s format.Session) int {
	return slices.IndexFunc(k.live, func(live session) bool { return live.Session == s })
}

// check returns the verdict on a batch, and its response if there is one yet.
func (t sessions) check(id format.ID) (v verdict, response string) {
	k := &t[id.Client]
	i := k.find(id.Session)
	switch {
	case i >= 0 && id.Seq == k.live[i].Seq:
		return obsolete, k.live[i].response
	case i >= 0 && id.Seq < k.live[i].Seq:
		return obsolete, ""
	case i < 0 && id.Generation < k.generation:
		return obsolete, format.Response{ID: id, Current: k.generation}.Encode()
	case i < 0 && id.Generation > k.generation:
		return early, ""
	}
	return fresh, ""
}

// record stores the response to a fresh batch.
func (t sessions) record(id format.ID, response string) {
	k := &t[id.Client]
	if i := k.find(id.Session); i >= 0 {
		k.live = slices.Delete(k.live, i, i+1)
	} else if len(k.live) == maxSessions {
		k.live = slices.Delete(k.live, 0, 1)
		k.generation++
	}
	k.live = append(k.live, session{id, response})
}

func (t sessions) appendTo(b []byte) []byte {
	for _, k := range t {
		b = wire.AppendUints(b, k.generation, uint64(len(k.live)))
		for _, s := range k.live {
			b = wire.AppendString(s.AppendTo(b), s.response)
		}
	}
	return b
}

func readSessions(r *wire.Reader, keys int) sessions {
	t := make(sessions, keys)
	for i := range t {
		t[i].generation = r.Uvarint("generation")
		for range r.AtMost("sessions", maxSessions) {
			t[i].live = append(t[i].live, session{format.ReadID(r), r.String("response")})
		}
	}
	return t
}
