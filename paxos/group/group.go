package group

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// ErrUnknown means that an update may take effect or not, now or later, because no
// answer came in time. Any other error of an update means that it has no
// effect: it is machine.ErrNotApplied, or the error of the update's function.
var ErrUnknown = machine.ErrUnknown

// ErrConflict means that two moves were made at once, and the register does not have the
// nodes of this one.
var ErrConflict = errors.New("the register was moved by somebody else")

// Errors of requests that have no effect, for errors.Is.
var (
	// ErrNotJoined means that the node has no data, and takes no part.
	ErrNotJoined = errors.New("this node has no data: if the cluster is new, call Join once; if the node has lost its data, replace it by one with a new number, with Move at another node; if the register was deleted, use another one")
	// ErrJoined means that the node has joined before.
	ErrJoined = errors.New("group: join: this node has joined already, and needs no other call of Join")
	// ErrElsewhere means that the register has moved away from this node, or has not
	// moved to it yet.
	ErrElsewhere = errors.New("other nodes keep this register: use it there, or call Move there to bring it here")
	// ErrDeleted means that the register was deleted.
	ErrDeleted = errors.New("this register was deleted: use another one, with another group number")
	// ErrTooLarge means that an update returned a value above Config.MaxValue.
	ErrTooLarge = errors.New("value too large")
)

// Config describes a register.
type Config struct {
	// Group is the number of the register, the same at all of its nodes. Groups of
	// one host have different numbers.
	Group uint64
	// Nodes are the hosts that keep the register at first, and say which of them are
	// enough. They stay the same at each start: where the register has moved to is in
	// its data. A node that is not among them leaves Nodes zero: see Move.
	Nodes quorum.System
	// RetryInterval is that of paxos.Config: 100 µs to 2 years, or 0 for
	// 200 ms.
	RetryInterval time.Duration
	// MaxValue limits the JSON encoding of a value that this node writes, in
	// bytes: at most 32 MiB, which is the default. A larger stored value can be
	// read, and replaced by one that is no larger. Nodes may differ in it.
	MaxValue int
}

// maxValue leaves room in a message, which has at most 64 MiB.
const maxValue = 32 << 20

// Register is one node of a register. Its methods may be called by several goroutines
// at once. Requests at one node wait for each other, and those at several nodes do
// not.
type Register[T any] struct {
	host  *host.Host
	group *host.Group
	first string // the fingerprint of Config.Nodes
	retry time.Duration
	limit int // Config.MaxValue
	// turn holds a token during a call, which may make several requests.
	turn chan struct{}
	app  *application
	// joining says that the outcome of the last Join is unknown. turn guards it.
	joining bool
}

// Open opens a register on a host, which runs it until the host is closed. The values
// are stored as encoding/json writes them. The first value is the zero value of T.
func Open[T any](h *host.Host, c Config) (_ *Register[T], err error) {
	defer func() { err = h.Retract(err) }()
	if c.MaxValue < 0 || c.MaxValue > maxValue {
		return nil, fmt.Errorf("group: MaxValue is %d, expected 0 to %d", c.MaxValue, maxValue)
	}
	machines, err := register.New(c.Nodes, c.RetryInterval)
	if err == nil {
		err = durations.Check("RetryInterval", c.RetryInterval)
	}
	if err != nil {
		return nil, fmt.Errorf("group: %w", err)
	}
	id := h.Identity().Node
	if first := c.Nodes.Members(); len(first) > 0 && !c.Nodes.Has(id) {
		return nil, fmt.Errorf("group: this host is node %d, expected one of %v, or no Config.Nodes if it comes later", id, first)
	}
	g, err := h.Recover(host.GroupConfig{ID: c.Group, Protocol: machines.Remembering(), Codec: register.Codec{}})
	if err != nil {
		return nil, err
	}
	for _, other := range c.Nodes.Members() {
		// The first nodes of a host whose peers change may be gone.
		if other != id && h.AddressOf(other) == "" && !slices.Contains(h.Identity().Nodes, other) {
			return nil, fmt.Errorf("group: node %d keeps the register, but is not among the peers of this host", other)
		}
	}
	r := &Register[T]{
		host: h, group: g, first: fingerprint(c.Nodes.Encode()), retry: cmp.Or(c.RetryInterval, 200*time.Millisecond), turn: make(chan struct{}, 1),
		limit: cmp.Or(c.MaxValue, maxValue),
		app:   &application{rt: sched.Of(h), Runner: host.NewRunner(g, 1), id: id, group: g},
	}
	g.Decide(0, func(machine.Machine) machine.Op { return nil }) // so that Stepped is called
	return r, g.Start(r.app)
}

// Join says that this node has never voted. Call it once at each node, when the cluster
// is made or before the first Move to the node. Another call returns ErrJoined.
//
// Do not call it whenever a program starts. A node that has lost its data looks like a
// new one. If it joined, updates could be lost.
func (r *Register[T]) Join(ctx context.Context) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	defer r.end()
	// Join does not wait for an abandoned request, which may lack a quorum. But an
	// abandoned Join may not be durable yet, and ErrJoined must outlast a power loss.
	op := paxos.Join{New: true}
	var refusal error
	if !r.joining && r.group.Look(ctx, func(m machine.Machine) { refusal = m.(*register.Node).Check(op) }) == nil && errors.Is(refusal, register.ErrJoined) {
		return ErrJoined
	}
	_, err := r.ask(ctx, op)
	joined := errors.Is(err, register.ErrJoined)
	r.joining = err != nil && !joined && (r.joining || errors.Is(err, ErrUnknown))
	if joined {
		return ErrJoined
	}
	return err
}

// Read returns the value.
func (r *Register[T]) Read(ctx context.Context) (value T, err error) {
	if err := r.begin(ctx); err != nil {
		return value, err
	}
	defer r.end()
	answer, err := r.ask(ctx, register.Read{})
	if err != nil {
		return value, err
	}
	return decode[T](answer.(register.Value).Value)
}

// Delete deletes the register for good. When it returns nil, no request returns the
// value any more: they return ErrDeleted. If the register was deleted before, Delete
// returns nil, too. If it returns ErrUnknown, the register may be deleted or not, now or
// later.
//
// The value may still be on the disks of other nodes, until they learn of the deletion.
// When all know it, they remove what they have stored, for which Removed waits.
func (r *Register[T]) Delete(ctx context.Context) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	defer r.end()
	if _, err := r.ask(ctx, register.Delete{}); !errors.Is(err, ErrDeleted) {
		return err
	}
	return nil
}

// Removed waits until this node stores nothing of the register any more, after it was
// deleted. That takes until all nodes have been there. When Removed has returned at each
// node, programs need not open the register again. Its number is not used again, because
// nothing is left that tells old messages from new ones.
//
// Removed also returns when the register has moved away, and this node has given up the
// value. It keeps the list of the next nodes.
func (r *Register[T]) Removed(ctx context.Context) error {
	var removed chan struct{}
	if err := r.group.Look(ctx, func(machine.Machine) {
		if r.app.removed == nil {
			r.app.removed = make(chan struct{})
		}
		removed = r.app.removed
	}); err != nil {
		return err
	}
	select {
	case <-sched.Case(r.app.rt, removed):
		return nil
	case <-sched.Case(r.app.rt, r.group.Stopped()):
		return fmt.Errorf("group: wait for the removal: %w", host.ErrClosed)
	case <-sched.Wait(r.app.rt, ctx.Done()):
		return fmt.Errorf("group: wait for the removal: %w", ctx.Err())
	}
}

// Update changes the value to what f returns for it. If f returns an error, nothing
// changes, and Update returns that error. f may be called several times, if other
// updates come first, and must not change what it is given. Only the value of its last
// call is certain to be the present one.
func (r *Register[T]) Update(ctx context.Context, f func(old T) (T, error)) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	defer r.end()
	for {
		answer, err := r.ask(ctx, register.Change{})
		if err != nil {
			return err
		}
		held := answer.(register.Held)
		next, refused := r.change(held.Value, f)
		if refused != nil {
			// What is held may be old, or known to a minority only. A write would find out.
			if answer, err = r.ask(ctx, register.Read{}); err != nil || answer.(register.Value).Value == held.Value {
				return cmp.Or(err, refused)
			}
			continue
		}
		answer, err = r.ask(ctx, register.Write{Ballot: held.Ballot, Value: next})
		switch {
		case errors.Is(err, register.ErrEnded): // the register has moved meanwhile
		case err != nil:
			return err
		case answer == machine.Result(register.Written{}):
			return nil
		}
	}
}

func (r *Register[T]) change(before string, f func(old T) (T, error)) (string, error) {
	old, err := decode[T](before)
	if err != nil {
		return "", outcome.NotApplied(err)
	}
	next, err := f(old)
	if err != nil {
		return "", err
	}
	encoded, err := json.Marshal(next)
	if err != nil {
		return "", outcome.NotApplied(fmt.Errorf("group: encode the value: %w", err))
	}
	if len(encoded) > max(r.limit, len(before)) {
		return "", outcome.NotApplied(fmt.Errorf("group: %w: its encoding has %d bytes, expected at most %d: store less, or raise Config.MaxValue (up to 32 MiB)", ErrTooLarge, len(encoded), r.limit))
	}
	return string(encoded), nil
}

// decode returns the value with this encoding. In the beginning it is "".
func decode[T any](encoded string) (value T, err error) {
	if encoded == "" {
		return value, nil
	}
	if err := json.Unmarshal([]byte(encoded), &value); err != nil {
		return value, fmt.Errorf("group: decode the value: %w", err)
	}
	return value, nil
}
