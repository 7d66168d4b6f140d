package group

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/bft/group/internal/format"
)

// A client key may have poolBytes of batches in the pool, each of which counts
// as at least minBatchBytes.
const poolBytes, minBatchBytes = 1 << 20, 16 << 10

// pool has the verified batches that were submitted to the core, and are not
// executed yet. The core proposes the oldest first, so the limit for each client
// key keeps a faulty client from crowding out the others.
type pool struct {
	entries map[format.Signed]*pooled
	used    []int     // by client key
	order   []*pooled // oldest first, including some that were removed
}

type pooled struct {
	signed    format.Signed // "" after its removal
	id        format.ID
	committed bool
	transit   time.Duration // how long it took to arrive from its client
	// It is overdue when ticks exceeds its transferTime by limit.
	ticks, limit int
}

// cost exceeds what the core counts for a command.
func cost(s format.Signed) int { return max(len(s)+64, minBatchBytes) }

// wants reports whether a batch is new, and there is room for it.
func (p *pool) wants(b *format.Batch) bool {
	return p.entries[b.Signed] == nil && p.used[b.Client]+cost(b.Signed) <= poolBytes
}

func (p *pool) add(b *format.Batch) {
	e := &pooled{signed: b.Signed, id: b.ID, limit: 2}
	p.entries[b.Signed], p.order = e, append(p.order, e)
	p.used[b.Client] += cost(b.Signed)
}

func (p *pool) remove(s format.Signed) {
	if e := p.entries[s]; e != nil {
		delete(p.entries, s)
		p.used[e.id.Client] -= cost(s)
		e.signed = ""
	}
}

// skip removes the batches that may never be executed here after a snapshot with these
// sessions: those that it covers, and all committed ones. Clients resend what is still needed.
func (p *pool) skip(s sessions) {
	for _, e := range p.order {
		if v, _ := s.check(e.id); e.committed || v == obsolete {
			p.remove(e.signed)
		}
	}
}

// transit returns the time that the uncommitted batches took to arrive.
func (p *pool) transit() (sum time.Duration) {
	for _, e := range p.order {
		if e.signed != "" && !e.committed {
			sum += e.transit
		}
	}
	return sum
}

// arrived records how long a batch took to arrive.
func (p *pool) arrived(s format.Signed, took time.Duration) {
	if e := p.entries[s]; e != nil {
		e.transit = min(took, transferTime(len(s)))
	}
}

// tick returns uncommitted batches that have waited for two ticks and their
// transferTime, up to about one block.
//
// The ticks double with each return, up to 64: at a constant
// rate, the copies would fill a slow link and delay the votes without end.
func (p *pool) tick(interval time.Duration) (overdue []format.Signed) {
	p.order = slices.DeleteFunc(p.order, func(e *pooled) bool { return e.signed == "" })
	room := format.MaxBlock
	for _, e := range p.order {
		if e.ticks++; e.ticks >= e.limit+int(transferTime(len(e.signed))/interval) && !e.committed && room > 0 {
			overdue, e.ticks, room = append(overdue, e.signed), 0, room-len(e.signed)
			e.limit = min(2*e.limit, 64)
		}
	}
	return overdue
}
