package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// tap implements the interface of that name in kv/shard/client. It exists only in
// the simulator, so its events may share memory with the workload.
type tap struct {
	transport.Network
	p *service.Process
	// version is that of the last map that the store has published.
	version uint64
}

// tapped returns the network for one store or client in a process.
func tapped(p *service.Process) transport.Network {
	if p.Scheduler == nil {
		return p.Config.Network
	}
	return &tap{Network: p.Config.Network, p: p}
}

func (t *tap) Scheduler() *sched.Scheduler { return t.p.Scheduler }

// The events of a tap.
type (
	// applied has a replica right after a command.
	applied struct {
		shard           int
		state           *shard.State
		index           uint64
		command, result string
	}
	// mapped has a map that a process has got. by is nil unless it is published.
	mapped struct {
		directory any
		by        *tap
	}
	// stepping asks the workload to fill in what happens to a step of some kind.
	stepping struct {
		kind string
		*mishap
	}
)

// mishap is what happens to a command. The zero value is nothing.
type mishap struct {
	// request delays the command, and response its result.
	request, response time.Duration
	// err replaces the result. With ErrNotApplied the command is not sent. With
	// ErrUnknown a delayed command arrives after its call has failed.
	err error
}

// commitMishap is the context key of a *mishap for the first Commit of a call.
type commitMishap struct{}

var (
	errRejected = fmt.Errorf("%w: the simulator rejects the command", machine.ErrNotApplied)
	errLost     = fmt.Errorf("%w: the simulator drops the response", machine.ErrUnknown)
)

func (t *tap) Apply(number int, s *shard.State, index uint64, command string) string {
	result := s.Apply(index, command)
	t.p.Report(applied{number, s, index, command, result})
	return result
}

func (t *tap) Redirected(directory any) { t.p.Report(mapped{directory, nil}) }

func (t *tap) Publishing(ctx context.Context, directory any) {
	if t.p.Report(mapped{directory, t}); t.version > 0 {
		m := t.draw(ctx, directory)
		t.wait(ctx, m.request+m.response)
	}
}

func (t *tap) Propose(ctx context.Context, command any, do func(context.Context) (string, error)) (string, error) {
	m := t.draw(ctx, command)
	if errors.Is(m.err, machine.ErrNotApplied) {
		return "", m.err
	}
	if m.err != nil && m.request > 0 {
		t.p.AfterFunc(m.request, func() {
			ctx, cancel := t.p.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_, _ = do(ctx) // its caller has given up
		})
		return "", m.err
	}
	t.wait(ctx, m.request)
	result, err := do(ctx)
	if t.wait(ctx, m.response); m.err != nil {
		return "", m.err
	}
	return result, err
}

func (t *tap) draw(ctx context.Context, step any) (m mishap) {
	_, commits := step.(shard.Commit)
	if planned, ok := ctx.Value(commitMishap{}).(*mishap); ok && commits {
		m, *planned = *planned, mishap{}
		return m
	}
	t.p.Report(stepping{fmt.Sprintf("%T", step), &m})
	return m
}

func (t *tap) wait(ctx context.Context, d time.Duration) {
	if d > 0 {
		ctx, cancel := t.p.WithTimeout(ctx, d)
		defer cancel()
		<-sched.Wait(t.p.Scheduler, ctx.Done())
	}
}

// mishaps decides what happens to the inner steps of a store. Faults of machines
// seldom make just one of them fail.
type mishaps struct {
	*service.Run
	// active is nil in a run that has none.
	active func() bool
	// rates has the chance of a mishap for each kind of step, in percent.
	rates map[string]int
}

func (m *mishaps) on() bool { return m.active != nil && m.active() }

func (m *mishaps) draw(at machine.NodeID, kind string) (drawn mishap) {
	if !m.on() {
		return drawn
	}
	if _, known := m.rates[kind]; !known {
		m.rates[kind] = pick(m.Run, 0, 4, 12, 30)
	}
	if m.Rand().IntN(100) >= m.rates[kind] {
		return drawn
	}
	delay := m.Jitter(4 * m.Election() >> m.Rand().IntN(6))
	drawn = pick(m.Run, mishap{err: errRejected}, mishap{err: errLost}, mishap{request: delay, err: errLost}, mishap{request: delay}, mishap{response: delay})
	m.Logf("node%d: a %s is delayed by %v and %v, with the error %v", at, kind, drawn.request, drawn.response, drawn.err)
	return drawn
}
