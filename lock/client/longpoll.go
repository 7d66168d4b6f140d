package client

import (
	"context"
	"hash/fnv"
	"time"

	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/lock"
)

// longPoll is a query that a node delays, and then answers like a lock.Question.
// If the node cannot serve it, the table rejects it as malformed, as the tables
// of all versions do.
type longPoll interface {
	encode() string
	// wait blocks at the node, and returns the question.
	wait(context.Context, *Service, reader) (lock.Question, error)
}

type (
	// awaitGrant waits while a request is queued.
	awaitGrant lock.Standing
	// awaitChange waits while the holders of a lock have a digest.
	awaitChange struct {
		name   string
		digest uint64
	}
	// batchedRenewal waits for the next batch, which starts within delay. The
	// outcome is Absent if that has renewed the session, and otherwise Gone.
	batchedRenewal struct {
		session uint64
		delay   time.Duration
	}
	// relayed applies an idempotent command of a session. The outcome is that
	// of batchedRenewal.
	relayed struct {
		session uint64
		command string
	}
)

// The first bytes of long polls, which differ from those of questions.
const (
	tagAwaitGrant byte = 0x40 + iota
	tagAwaitChange
	tagBatchedRenewal
	tagRelayed
)

// maxLongPoll bounds the size of a long poll, in bytes.
const maxLongPoll = lock.MaxName + 32

func (p awaitGrant) encode() string {
	return string(wire.AppendUints([]byte{tagAwaitGrant}, p.Session, p.Request))
}

func (p awaitChange) encode() string {
	return string(wire.AppendUints(wire.AppendString([]byte{tagAwaitChange}, p.name), p.digest))
}

func (p batchedRenewal) encode() string {
	return string(wire.AppendUints([]byte{tagBatchedRenewal}, p.session, uint64(p.delay)))
}

func (p relayed) encode() string { return string(wire.AppendString([]byte{tagRelayed}, p.command)) }

// decodeLongPoll returns nil unless query is a valid long poll.
func decodeLongPoll(query string) (p longPoll) {
	if len(query) > maxLongPoll {
		return nil
	}
	r := wire.OfString(query)
	switch r.Byte("kind of query") {
	case tagAwaitGrant:
		p = awaitGrant{Session: r.Uvarint("session"), Request: r.Uvarint("request")}
	case tagAwaitChange:
		p = awaitChange{r.String("name"), r.Uvarint("digest")}
	case tagBatchedRenewal:
		p = batchedRenewal{r.Uvarint("session"), time.Duration(r.AtMost("delay", uint64(maxBatchDelay)))}
	case tagRelayed:
		p = decodeRelayed(r.String("command"))
	}
	if p == nil || r.End() != nil {
		return nil
	}
	return p
}

func decodeRelayed(command string) longPoll {
	c, err := lock.DecodeCommand(command)
	if err != nil {
		return nil
	}
	switch op := c.Op.(type) {
	case lock.Renew:
		return relayed{op.Session, command}
	case lock.Release:
		return relayed{op.Session, command}
	}
	return nil
}

// longPolls returns the handler of the long polls at a node.
func (s *Service) longPolls(n reader) longpoll.Handler {
	return func(query string) longpoll.Wait {
		p := decodeLongPoll(query)
		if p == nil {
			return nil
		}
		return func(ctx context.Context) (string, error) {
			q, err := p.wait(ctx, s, n)
			if err != nil {
				return "", err
			}
			return q.Encode(), nil
		}
	}
}

func (p awaitGrant) wait(ctx context.Context, s *Service, n reader) (lock.Question, error) {
	q := lock.Standing(p)
	return q, s.waitWhile(ctx, n, q, func(result string) bool { return hasOutcome(result, lock.Waiting) })
}

func (p awaitChange) wait(ctx context.Context, s *Service, n reader) (lock.Question, error) {
	q := lock.Who{Name: p.name}
	return q, s.waitWhile(ctx, n, q, func(result string) bool {
		h, err := lock.DecodeHolding(result)
		return err == nil && digest(h.Holders) == p.digest
	})
}

func (p batchedRenewal) wait(ctx context.Context, s *Service, _ reader) (lock.Question, error) {
	return lock.Standing{Session: p.session}, s.renewInBatch(ctx, p.session, p.delay)
}

func (p relayed) wait(ctx context.Context, s *Service, _ reader) (lock.Question, error) {
	return lock.Standing{Session: p.session}, s.submit(ctx, 0, p.command)
}

// hasOutcome reports whether result is a lock.Answer with this outcome. No
// lock.Holding has the number of fields of an Answer.
func hasOutcome(result string, o lock.Outcome) bool {
	a, err := lock.DecodeAnswer(result)
	return err == nil && a.Outcome == o
}

// digest hashes holders. A collision delays an observer by at most maxWait.
func digest(holders []lock.Holder) uint64 {
	h := fnv.New64a()
	h.Write([]byte(lock.Holding{Holders: holders}.Encode()))
	return h.Sum64()
}
