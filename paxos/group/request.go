package group

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
)

// errNoAnswer means that the machine has got a request and not answered it.
var errNoAnswer = errors.New("no answer")

func (r *Register[T]) begin(ctx context.Context) error {
	select {
	case r.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("group: wait for other requests: %w", outcome.NotApplied(ctx.Err()))
	}
}

func (r *Register[T]) end() { <-r.turn }

// ask makes a request and waits for its response. An error is ErrUnknown if the
// request may still change the register, and machine.ErrNotApplied otherwise.
func (r *Register[T]) ask(ctx context.Context, op machine.Op) (machine.Result, error) {
	result, err := r.await(ctx, op)
	switch op {
	case register.Read{}, register.Change{}, register.Move{}: // these only read
	default:
		if errors.Is(err, errNoAnswer) {
			return nil, outcome.Unknown(err)
		}
	}
	return result, outcome.NotApplied(err)
}

// await submits a request. If the machine is still busy with one whose caller
// has stopped waiting, await retries when that one has ended.
func (r *Register[T]) await(ctx context.Context, op machine.Op) (machine.Result, error) {
	for {
		r.last++
		if !r.group.Request(r.last, op) {
			return nil, fmt.Errorf("group: %.200v: %w", op, host.ErrClosed)
		}
		busy := false
		for again := false; !again; {
			select {
			case a := <-r.app.answers:
				switch {
				case a.id != r.last:
					again = busy // somebody else's request has ended
				case errors.Is(a.err, register.ErrBusy):
					busy = true
				case a.result == machine.Result(register.Deleted{}):
					return nil, fmt.Errorf("group: %.200v: %w", op, ErrDeleted)
				case a.result == machine.Result(register.Elsewhere{}):
					return nil, fmt.Errorf("group: %.200v: %w", op, ErrElsewhere)
				default:
					return a.result, a.err
				}
			case <-r.group.Stopped():
				return nil, fmt.Errorf("group: %.200v: %w: %w", op, errNoAnswer, host.ErrClosed)
			case <-ctx.Done():
				if busy {
					return nil, fmt.Errorf("group: %.200v: %w", op, ctx.Err())
				}
				return nil, fmt.Errorf("group: %.200v: %w: %w", op, errNoAnswer, ctx.Err())
			}
		}
	}
}

// answer is the end of a request.
type answer struct {
	id     machine.RequestID
	result machine.Result
	err    error // why the machine has refused it
}

// application hands answers to the one who waits.
type application struct {
	// answers are the latest ones: nobody waits for those that are older.
	answers chan answer
	surveys sync.Map // the channels of those that wait for reports

	id    machine.NodeID
	group *host.Group

	// These belong to the goroutine of the group.
	epoch      uint64 // and membership: what the host was told of
	membership register.Membership
	removed    chan struct{} // if not nil, it is closed when nothing is stored
}

func (a *application) put(latest answer) {
	for {
		select {
		case a.answers <- latest:
			return
		default:
		}
		select {
		case <-a.answers:
		default:
		}
	}
}

// Reply implements host.Application.
func (a *application) Reply(id machine.RequestID, r machine.Result) { a.put(answer{id: id, result: r}) }

// Refused implements host.Application.
func (a *application) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	err := m.(*node).Check(op)
	switch {
	case errors.Is(err, register.ErrDeleted):
		err = fmt.Errorf("group: %.200v: %w", op, ErrDeleted)
	case err == nil: // the host was closed before the machine got the request
		err = fmt.Errorf("group: %.200v: %w", op, host.ErrClosed)
	case errors.Is(err, register.ErrNotVoting):
		err = fmt.Errorf("group: %.200v: %w", op, ErrNotJoined)
	case errors.Is(err, register.ErrElsewhere):
		err = fmt.Errorf("group: %.200v: %w", op, ErrElsewhere)
	case errors.Is(err, register.ErrJoined):
		err = ErrJoined
	}
	a.put(answer{id: id, err: err})
}

// Apply implements host.Application. The machine has no commands.
func (a *application) Apply(machine.Command) {}

// Stepped implements host.Application.
func (a *application) Stepped(m machine.Machine) {
	n := m.(*node)
	if n.Epoch() != a.epoch || n.Membership() != a.membership {
		a.connect(n)
	}
	if a.removed != nil && !n.Stores() {
		close(a.removed)
		a.removed = nil
	}
}
