package lock

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// Question is a question to a Table, which changes nothing: Standing or Who.
type Question interface{ Encode() string }

type (
	// Standing asks how a request stands. The answer is an Answer.
	Standing struct{ Session, Request uint64 }
	// Who asks who holds a lock. The answer is a Holding.
	Who struct{ Name string }
)

const (
	askStanding byte = iota + 1
	askWho
)

// Encode returns the encoding.
func (q Standing) Encode() string {
	return string(binary.AppendUvarint(binary.AppendUvarint([]byte{askStanding}, q.Session), q.Request))
}

// Encode returns the encoding.
func (q Who) Encode() string { return string(wire.AppendString([]byte{askWho}, q.Name)) }

func decodeQuestion(s string) (Question, error) {
	r := wire.NewReader([]byte(s))
	var q Question
	switch kind := r.Byte("kind of question"); kind {
	case askStanding:
		q = Standing{r.Uvarint("session"), r.Uvarint("request")}
	case askWho:
		q = Who{r.String("name")}
	default:
		r.Fail("the question is of kind %d, expected %d or %d", kind, askStanding, askWho)
	}
	return q, r.End()
}

// Holder is one who holds a lock.
type Holder struct {
	Session uint64
	Grant   Grant
	Note    string
}

// Holding says who holds a lock, by permit, and how many requests wait for it.
type Holding struct {
	Holders []Holder
	Waiting uint64
}

// Encode returns the encoding.
func (h Holding) Encode() string {
	b := binary.AppendUvarint(nil, h.Waiting)
	b = binary.AppendUvarint(b, uint64(len(h.Holders)))
	for _, one := range h.Holders {
		b = binary.AppendUvarint(b, one.Session)
		b = binary.AppendUvarint(b, uint64(one.Grant.Token))
		b = wire.AppendString(binary.AppendUvarint(b, one.Grant.Permit), one.Note)
	}
	return string(b)
}

// holderSize is the smallest size of a holder's encoding.
const holderSize = 4

func (h Holding) String() string {
	if len(h.Holders) == 0 {
		return fmt.Sprintf("free, %d wait", h.Waiting)
	}
	words := make([]string, len(h.Holders))
	for i, holder := range h.Holders {
		words[i] = fmt.Sprintf("%q with token %d", holder.Note, holder.Grant.Token)
	}
	return fmt.Sprintf("held by %s, %d wait", strings.Join(words, ", "), h.Waiting)
}

// DecodeHolding reads what Holding.Encode has written. It takes any bytes.
func DecodeHolding(s string) (Holding, error) {
	r := wire.NewReader([]byte(s))
	h := Holding{Waiting: r.Uvarint("number of those that wait")}
	for range r.CountOf("number of holders", holderSize) {
		h.Holders = append(h.Holders, Holder{r.Uvarint("session"), Grant{Token(r.Uvarint("token")), r.Uvarint("permit")}, r.String("note")})
	}
	return wire.Finish(r, "lock: decode who holds a lock", h)
}

// Query answers a Question. Bytes that are none get the answer Malformed.
func (t *Table) Query(question string) string {
	q, err := decodeQuestion(question)
	if err != nil {
		return t.answer(Malformed).Encode()
	}
	switch q := q.(type) {
	case Standing:
		return t.standing(q).Encode()
	case Who:
		return t.who(q.Name).Encode()
	}
	panic("lock: a question that nobody answers")
}

func (t *Table) standing(q Standing) Answer {
	s := t.session(q.Session)
	if s == nil {
		return t.answer(Gone)
	}
	at, found := s.find(q.Request)
	if !found {
		return t.answer(Absent)
	}
	return t.stands(s.requests[at].lock, s.id, q.Request)
}

func (t *Table) who(name string) Holding {
	q := t.locks[name]
	if q == nil {
		return Holding{}
	}
	h := Holding{Waiting: uint64(len(q.waiting))}
	for i := range q.holding {
		r := &q.holding[i]
		h.Holders = append(h.Holders, Holder{r.session, r.grant, r.note})
	}
	return h
}
