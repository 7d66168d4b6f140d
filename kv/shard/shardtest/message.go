package shardtest

import (
	"errors"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

type (
	// Ask is a command in flight to a shard.
	Ask struct{ Command shard.Command }
	// Told is the answer.
	Told struct{ shard.Answer }
	// Errand is the timer that starts a shard's recovery task.
	Errand struct {
		Shard   int
		Command string
	}
	// Begin asks a client to begin its transaction.
	Begin struct{}
	// Returned tells the caller of a transaction that it has committed.
	Returned struct{}
)

func (e Errand) request() shard.Request {
	c, err := shard.DecodeCommand(e.Command)
	if err != nil {
		panic(err) // a state has made it
	}
	return shard.Request{Shard: e.Shard, Command: c}
}

func (m Ask) String() string {
	switch c := m.Command.(type) {
	case shard.Look:
		if c.Get == (kv.Op{}) {
			return "check " + describeSeen(c.Seen)
		}
		return fmt.Sprintf("look at %q, and check %s", c.Get.Key, describeSeen(c.Seen))
	case shard.Recall:
		return fmt.Sprintf("recall %q before era %d", c.Span.Key, c.Era)
	case shard.Prepare:
		return fmt.Sprintf("prepare %v: %s", c.Txn, describePart(&c.Part))
	case shard.Commit:
		return fmt.Sprintf("commit %s, epoch %d, votes %v, era %d", describePart(&c.Part), c.Epoch, c.Votes, c.Era)
	case shard.Deliver:
		return fmt.Sprintf("%v from %d, era %d", c.Message, nodeOf(c.From), c.Era)
	}
	return strings.ToLower(strings.TrimPrefix(fmt.Sprintf("%T %+[1]v", m.Command), "shard."))
}

func describeSeen(s shard.Seen) string { return fmt.Sprintf("%v of revision %d", s.Spans, s.Revision) }

func describePart(p *shard.Part) string {
	s := fmt.Sprintf("%v has seen %s", p.ID, describeSeen(p.Seen))
	for i := range p.Txn.Then {
		s += fmt.Sprintf(", puts %q", p.Txn.Then[i].Key+"="+p.Txn.Then[i].Value)
	}
	return s
}

func (m Told) String() string {
	s := fmt.Sprintf("%v in era %d", m.Outcome, m.Era)
	if m.Epoch != 0 {
		s += fmt.Sprintf(" and epoch %d", m.Epoch)
	}
	if m.Keys.Outcome != kv.Malformed {
		s += fmt.Sprintf(", revision %d, %v", m.Keys.Revision, m.Keys.Results)
	}
	for _, r := range m.Sends {
		s += fmt.Sprintf("; to %d: %v", nodeOf(r.Shard), Ask{r.Command})
	}
	return s
}

func (e Errand) String() string {
	return fmt.Sprintf("errand to %d: %v", nodeOf(e.Shard), Ask{e.request().Command})
}
func (Begin) String() string    { return "begin" }
func (Returned) String() string { return "returned" }

// The first bytes of messages.
const (
	tagAsk  = 'a'
	tagTold = 't'
)

// AppendTo appends the canonical encoding to b.
func (m Ask) AppendTo(b []byte) []byte { return m.Command.AppendTo(append(b, tagAsk)) }

// AppendTo appends the canonical encoding to b.
func (m Told) AppendTo(b []byte) []byte { return m.Answer.AppendTo(append(b, tagTold)) }

// AppendTo appends the canonical encoding to b.
func (e Errand) AppendTo(b []byte) []byte {
	return wire.AppendString(append(b, byte(e.Shard)), e.Command)
}

// AppendTo appends the canonical encoding to b.
func (Begin) AppendTo(b []byte) []byte { return append(b, 'b') }

// AppendTo appends the canonical encoding to b.
func (Returned) AppendTo(b []byte) []byte { return append(b, 'r') }

// Codec decodes the messages.
type Codec struct{}

// DecodeMessage implements machine.Codec.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	if text, is := strings.CutPrefix(string(b), string(tagAsk)); is {
		c, err := shard.DecodeCommand(text)
		if err != nil {
			return nil, err
		}
		return Ask{c}, nil
	}
	if text, is := strings.CutPrefix(string(b), string(tagTold)); is {
		a, err := shard.DecodeAnswer(text)
		if err != nil {
			return nil, err
		}
		return Told{a}, nil
	}
	return nil, errors.New("shardtest: a message is neither a command nor an answer")
}

// DecodeRecord implements machine.Codec.
func (Codec) DecodeRecord([]byte) (machine.Record, error) { return nil, errNoRecords }
