package directory

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// Tag is the first byte of every command. No command of a shard begins with it.
const Tag byte = 0xD1

// The second byte of each command. Then come its fields in their order.
const (
	tagFound byte = iota + 1
	tagSetFactor
	tagSetLeaving
	tagBegin
	tagCopied
	tagAbort
	tagForget
	tagCopiedWithOutbox
)

// AppendTo implements Command.
func (c Found) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendStrings(append(b, Tag, tagFound), c.Splits), c.Factor)
}

// AppendTo implements Command.
func (c SetFactor) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, Tag, tagSetFactor), c.Factor)
}

// AppendTo implements Command.
func (c SetLeaving) AppendTo(b []byte) []byte {
	return wire.AppendUintList(append(b, Tag, tagSetLeaving), c.Nodes)
}

// AppendTo implements Command.
func (c Begin) AppendTo(b []byte) []byte {
	b = wire.AppendStrings(wire.AppendUintList(append(b, Tag, tagBegin), c.From), c.Splits)
	b = wire.AppendUint(b, len(c.To))
	for _, nodes := range c.To {
		b = wire.AppendUintList(b, nodes)
	}
	return b
}

// AppendTo implements Command.
func (c Copied) AppendTo(b []byte) []byte {
	return wire.AppendUints(append(b, Tag, tagCopied), c.Handoff, c.Shard)
}

// AppendTo implements Command.
func (c CopiedWithOutbox) AppendTo(b []byte) []byte {
	return c.Outbox.AppendTo(wire.AppendUint(append(b, Tag, tagCopiedWithOutbox), c.Handoff))
}

// AppendTo implements Command.
func (c Abort) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, Tag, tagAbort), c.Handoff) }

// AppendTo implements Command.
func (c Forget) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, Tag, tagForget), c.Shard) }

// DecodeCommand decodes the output of Command.AppendTo.
func DecodeCommand(s string) (Command, error) {
	r := wire.OfString(s)
	if tag := r.Byte("tag"); tag != Tag {
		r.Fail("the tag is %d, expected %d", tag, Tag)
	}
	var c Command
	switch tag := r.Byte("kind of command"); tag {
	case tagFound:
		c = Found{list(r, readKey), readNumber(r)}
	case tagSetFactor:
		c = SetFactor{readNumber(r)}
	case tagSetLeaving:
		c = SetLeaving{readNodes(r)}
	case tagBegin:
		c = Begin{list(r, readNumber), list(r, readKey), list(r, readNodes)}
	case tagCopied:
		c = Copied{readNumber(r), readNumber(r)}
	case tagCopiedWithOutbox:
		c = CopiedWithOutbox{readNumber(r), readOutbox(r)}
	case tagAbort:
		c = Abort{readNumber(r)}
	case tagForget:
		c = Forget{readNumber(r)}
	default:
		r.Fail("the command is of kind %d, expected %d to %d", tag, tagFound, tagCopiedWithOutbox)
	}
	return wire.Finish(r, "directory: decode a command", c)
}

func list[T any](r *wire.Reader, read func(*wire.Reader) T) (all []T) {
	for n := r.Count("length of a list"); n > 0 && !r.Failed(); n-- {
		all = append(all, read(r))
	}
	return all
}

func readKey(r *wire.Reader) string             { return r.String("key") }
func readNumber(r *wire.Reader) int             { return int(r.AtMost("a number", shard.MaxNumber-1)) }
func readNodes(r *wire.Reader) []machine.NodeID { return list(r, (*wire.Reader).Node) }

// AppendTo appends the encoding to b.
func (s Shard) AppendTo(b []byte) []byte {
	b = wire.AppendString(wire.AppendString(wire.AppendUint(b, s.Number), s.Span.Key), s.Span.End)
	return wire.AppendUintList(wire.AppendUintList(b, s.Nodes), s.From)
}

func readShard(r *wire.Reader) Shard {
	return Shard{readNumber(r), kv.Span{Key: readKey(r), End: readKey(r)}, readNodes(r), list(r, readNumber)}
}

// AppendTo appends the encoding to b.
func (h Handoff) AppendTo(b []byte) []byte {
	return wire.AppendUintList(wire.AppendList(b, h.To), h.Waiting)
}

func readHandoff(r *wire.Reader) Handoff { return Handoff{list(r, readShard), list(r, readNumber)} }

// AppendTo appends the encoding to b.
func (o Outbox) AppendTo(b []byte) []byte {
	b = wire.AppendUints(b, o.Shard, len(o.Decisions))
	for _, request := range o.Decisions {
		b = wire.AppendString(b, string(request.AppendTo(nil)))
	}
	return b
}

func readOutbox(r *wire.Reader) Outbox { return Outbox{readNumber(r), list(r, readRequest)} }

func readRequest(r *wire.Reader) shard.Request {
	request, err := shard.DecodeRequest(r.String("decision"))
	if err != nil {
		r.Fail("%v", err)
	}
	return request
}

// AppendTo appends the encoding to b. The outboxes come last, without a count.
func (d *Directory) AppendTo(b []byte) []byte {
	b = wire.AppendUintList(wire.AppendUint(wire.AppendUint(b, d.Version), d.Factor), d.Leaving)
	b = wire.AppendUint(wire.AppendList(wire.AppendList(wire.AppendList(b, d.Serving), d.Handoffs), d.Retired), d.Next)
	for _, o := range d.Outboxes {
		b = o.AppendTo(b)
	}
	return b
}

// Decode decodes the output of [Directory.AppendTo]. It rejects a directory
// whose shards or handoffs do not fit together.
func Decode(s string) (*Directory, error) {
	r := wire.OfString(s)
	d := &Directory{r.AtMost("the version", math.MaxInt64), readNumber(r), readNodes(r), list(r, readShard), list(r, readHandoff), list(r, readShard), readNumber(r), nil}
	for r.More() && !r.Failed() {
		d.Outboxes = append(d.Outboxes, readOutbox(r))
	}
	if !r.Failed() && !d.consistent() {
		r.Fail("the shards do not fit together")
	}
	return wire.Finish(r, "directory: decode", d)
}

func (d *Directory) consistent() bool {
	last := -1
	for _, s := range d.Shards() {
		if s.Number <= last || s.Number >= d.Next || !ascend(s.Nodes) || (s.Nodes == nil) != (s.Number < shard.MaxShards) {
			return false
		}
		last = s.Number
	}
	for i := range d.Handoffs {
		if len(d.Handoffs[i].To) == 0 {
			return false
		}
	}
	for i := range d.Handoffs {
		h := &d.Handoffs[i]
		span, adjacent := d.span(h.From())
		if !adjacent || !tile(h.To, span) || len(h.Waiting) == 0 ||
			slices.ContainsFunc(h.From(), func(n int) bool { return d.HandoffOf(n) != h }) ||
			slices.ContainsFunc(h.Waiting, func(n int) bool { return !slices.Contains(h.From(), n) }) {
			return false
		}
	}
	return d.Next >= shard.MaxShards && ascend(d.Leaving) && tile(d.Serving, kv.Span{End: kv.Last})
}

// tile reports whether shards divide a span among themselves.
func tile(shards []Shard, span kv.Span) bool {
	next := span.Key
	for i := range shards {
		s := shards[i].Span
		if s.Key != next || i > 0 && next == kv.Last || s.End == "" || !s.Contains(s.Key) {
			return false
		}
		next = s.End
	}
	return len(shards) > 0 && next == span.End
}
