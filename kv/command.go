package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// Command is an entry of the replicated log that a [State] applies.
type Command struct {
	// Seen is a tick that the sender first observed at least one tick interval ago
	// on its monotonic clock, or 0 if there is none. See [State].
	Seen uint64
	Do   Action
	// User identifies the client, for servers that authenticate clients. Only the
	// user to whom a lease was granted can renew it, revoke it or attach keys to
	// it. A command without a user may use any lease.
	User string
}

// Action is the operation of a command: *[Txn], [Grant], [Renew], [Revoke],
// [Compact], [Resize] or [Pass].
type Action interface {
	kind() byte
	appendTo(b []byte) []byte
	check() error
}

type (
	// Grant creates a lease.
	Grant struct {
		// Lease is an unused lease ID from 1 to MaxLease. Choose it at random.
		Lease uint64
		// TTL is the time to live in ticks, from 1 to MaxTTL.
		TTL uint64
	}
	// Renew resets a lease to its full time to live.
	Renew struct{ Lease uint64 }
	// Revoke ends a lease and deletes its keys, in one revision.
	Revoke struct{ Lease uint64 }
	// Compact discards the history that reads at Revision or later do not need.
	Compact struct{ Revision uint64 }
	// Resize sets the memory limits of the state.
	Resize struct{ Limits }
	// Pass is a no-op. It carries Command.Seen, which advances logical time.
	Pass struct{}
)

// Limits bounds the size of a [State], in bytes. Sizes are estimates: a pair
// counts as its key and value plus a fixed overhead.
type Limits struct {
	// Total limits keys, values, history and leases together. A write that would
	// exceed it fails with ErrFull.
	Total uint64
	// History limits the changes kept since the last compaction. The state
	// compacts itself when they exceed History, or when a write would exceed
	// Total.
	History uint64
}

// DefaultLimits are the limits of a new [State].
var DefaultLimits = Limits{Total: 1 << 30, History: 128 << 20}

// Upper bounds for the fields of [Grant].
const (
	MaxTTL   = 1 << 30   // in ticks
	MaxLease = 1<<63 - 1 // etcd's lease IDs are signed
)

const (
	kindTxn byte = iota + 1
	kindGrant
	kindRenew
	kindRevoke
	kindCompact
	kindResize
	kindPass

	// withUser is added to the kind of a command that has a user.
	withUser byte = 0x80
)

func (*Txn) kind() byte    { return kindTxn }
func (Grant) kind() byte   { return kindGrant }
func (Renew) kind() byte   { return kindRenew }
func (Revoke) kind() byte  { return kindRevoke }
func (Compact) kind() byte { return kindCompact }
func (Resize) kind() byte  { return kindResize }
func (Pass) kind() byte    { return kindPass }

func (a Grant) appendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, a.Lease), a.TTL)
}
func (a Renew) appendTo(b []byte) []byte   { return binary.AppendUvarint(b, a.Lease) }
func (a Revoke) appendTo(b []byte) []byte  { return binary.AppendUvarint(b, a.Lease) }
func (a Compact) appendTo(b []byte) []byte { return binary.AppendUvarint(b, a.Revision) }
func (a Resize) appendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, a.Total), a.History)
}
func (Pass) appendTo(b []byte) []byte { return b }

func (t *Txn) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(t.If)))
	for i := range t.If {
		c := &t.If[i]
		b = wire.AppendString(wire.AppendString(b, c.Key), c.End)
		b = append(b, byte(c.Target), byte(c.Relation))
		if c.Target == Value {
			b = wire.AppendString(b, c.Text)
		} else {
			b = binary.AppendUvarint(b, c.Number)
		}
	}
	for _, ops := range [...][]Op{t.Then, t.Else} {
		b = binary.AppendUvarint(b, uint64(len(ops)))
		for i := range ops {
			b = ops[i].appendTo(b)
		}
	}
	return b
}

func (o *Op) appendTo(b []byte) []byte {
	if o.Kind == KindTxn && o.Txn != nil {
		return o.Txn.appendTo(append(b, byte(o.Kind)))
	}
	b = wire.AppendString(append(b, byte(o.Kind)), o.Key)
	switch o.Kind {
	case KindGet:
		b = binary.AppendUvarint(binary.AppendUvarint(wire.AppendString(b, o.End), o.Revision), o.Limit)
		return append(b, byte(o.Without))
	case KindPut:
		b = append(binary.AppendUvarint(wire.AppendString(b, o.Value), o.Lease), byte(o.Keep))
	default:
		b = wire.AppendString(b, o.End)
	}
	return wire.AppendBool(b, o.Previous)
}

// Encode returns the binary encoding of c, which is proposed to the log.
func (c Command) Encode() string {
	size := 64
	if t, is := c.Do.(*Txn); is {
		for i := range t.Then {
			size += len(t.Then[i].Key) + len(t.Then[i].Value) + 16
		}
	}
	return string(c.AppendTo(make([]byte, 0, size)))
}

// AppendTo appends the result of Encode to b.
func (c Command) AppendTo(b []byte) []byte {
	if c.User == "" {
		b = append(b, c.Do.kind())
	} else {
		b = wire.AppendString(append(b, c.Do.kind()|withUser), c.User)
	}
	return c.Do.appendTo(binary.AppendUvarint(b, c.Seen))
}

// Check returns an error if the command is invalid.
func (c Command) Check() error {
	if c.Do == nil {
		return errors.New("kv: Command.Do is nil, expected an Action")
	}
	if err := c.Do.check(); err != nil {
		return fmt.Errorf("kv: %w", err)
	}
	return nil
}

func (a Grant) check() error {
	if a.Lease == 0 || a.Lease > MaxLease || a.TTL == 0 || a.TTL > MaxTTL {
		return fmt.Errorf("lease %d with a TTL of %d ticks, expected an ID from 1 to %d and a TTL of 1 to %d ticks", a.Lease, a.TTL, uint64(MaxLease), MaxTTL)
	}
	return nil
}

func (Renew) check() error   { return nil }
func (Revoke) check() error  { return nil }
func (Compact) check() error { return nil }
func (Resize) check() error  { return nil }
func (Pass) check() error    { return nil }

// DecodeCommand decodes the output of [Command.Encode]. It returns an error for
// malformed input or an invalid command.
func DecodeCommand(s string) (Command, error) { return decodeCommand(wire.OfString(s), new(Txn)) }

// decodeCommand decodes a transaction into t, reusing its memory.
func decodeCommand(r *wire.Reader, t *Txn) (Command, error) {
	kind := r.Byte("kind of command")
	var c Command
	if kind&withUser != 0 {
		c.User = readUser(r)
	}
	c.Seen = r.Uvarint("tick")
	switch kind &^ withUser {
	case kindTxn:
		t.read(r, &nesting{})
		c.Do = t
	case kindGrant:
		c.Do = Grant{r.Uvarint("lease"), r.Uvarint("time to live")}
	case kindRenew:
		c.Do = Renew{r.Uvarint("lease")}
	case kindRevoke:
		c.Do = Revoke{r.Uvarint("lease")}
	case kindCompact:
		c.Do = Compact{r.Uvarint("revision")}
	case kindResize:
		c.Do = Resize{Limits{r.Uvarint("total limit"), r.Uvarint("limit of the history")}}
	case kindPass:
		c.Do = Pass{}
	default:
		r.Fail("the command is of kind %d, expected %d to %d", kind, kindTxn, kindPass)
	}
	if err := r.End(); err != nil {
		return Command{}, fmt.Errorf("kv: decode a command: %w", err)
	}
	return c, c.Check()
}

func readUser(r *wire.Reader) string {
	user := r.String("user")
	if user == "" {
		r.Fail("the user name is empty")
	}
	return user
}

// The smallest sizes of encodings.
const (
	conditionSize = 5
	opSize        = 4
	pairSize      = 6
)

func (t *Txn) read(r *wire.Reader, n *nesting) {
	t.If = t.If[:0]
	for range countOps(r, n, "number of conditions", conditionSize) {
		c := Condition{Span: Span{r.String("key"), r.String("end")}, Target: Target(r.Byte("target")), Relation: Relation(r.Byte("relation"))}
		if c.Target == Value {
			c.Text = r.String("value")
		} else {
			c.Number = r.Uvarint("number")
		}
		t.If = append(t.If, c)
	}
	t.Then = readOps(r, n, t.Then[:0])
	t.Else = readOps(r, n, t.Else[:0])
}

// countOps reads the length of a list. Decoded elements are larger than their
// encoding, so the input size alone is not a sufficient bound.
func countOps(r *wire.Reader, n *nesting, what string, size int) int {
	length := r.CountOf(what, size)
	if err := n.count(length); err != nil {
		r.Fail("%v", err)
		return 0
	}
	return length
}

func readOps(r *wire.Reader, n *nesting, ops []Op) []Op {
	for range countOps(r, n, "number of operations", opSize) {
		ops = append(ops, readOp(r, n))
	}
	return ops
}

func readOp(r *wire.Reader, n *nesting) Op {
	o := Op{Kind: Kind(r.Byte("kind of operation"))}
	if o.Kind == KindTxn {
		o.Txn = new(Txn)
		n.depth++
		o.Txn.read(r, n)
		n.depth--
		return o
	}
	o.Key = r.String("key")
	switch o.Kind {
	case KindGet:
		o.End, o.Revision, o.Limit, o.Without = r.String("end"), r.Uvarint("revision"), r.Uvarint("limit"), Without(r.Byte("what is left out"))
		return o
	case KindPut:
		o.Value, o.Lease, o.Keep = r.String("value"), r.Uvarint("lease"), Keep(r.Byte("what is kept"))
	default:
		o.End = r.String("end")
	}
	o.Previous = r.Bool("previous")
	return o
}
