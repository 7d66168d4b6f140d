package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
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

// IsLocal is for package creation.
func (t *tap) IsLocal() bool { return creation.IsSimulatedLoopback(t.Network) }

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
	// stepping asks the workload to fill in what happens to a command, or if
	// that is nil, to a new map.
	stepping struct {
		command shard.Command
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
	t.p.Report(mapped{directory, t})
	if t.version > 0 {
		t.wait(ctx, t.draw(ctx, nil).request)
	}
}

func (t *tap) Propose(ctx context.Context, command shard.Command, do func(context.Context) (string, error)) (string, error) {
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

func (t *tap) draw(ctx context.Context, command shard.Command) (m mishap) {
	_, commits := command.(shard.Commit)
	if planned, ok := ctx.Value(commitMishap{}).(*mishap); ok && commits {
		m, *planned = *planned, mishap{}
		return m
	}
	t.p.Report(stepping{command, &m})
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
	// rates has the chance of a mishap for each kind of command, in percent.
	rates map[string]int
	// repeatable has the commands of handoffs that were sent to each shard's group.
	repeatable map[int][]shard.Command
}

// ratesOf returns lower rates for commands that are frequent, or that others follow.
func ratesOf(command shard.Command) []int {
	switch command.(type) {
	case shard.Create, shard.Advance, shard.Claim, shard.Prepare, shard.Commit:
		return []int{0, 3, 10}
	case shard.Load, shard.Sync:
		return []int{10, 30}
	}
	return []int{5, 20, 40}
}

func (m *mishaps) on() bool { return m.active != nil && m.active() }

func (m *mishaps) draw(at machine.NodeID, command shard.Command) (drawn mishap) {
	if !m.on() {
		return drawn
	}
	if command == nil {
		return mishap{request: pick(m.Run, 0, 0, 0, 0, 0, 0, 0, m.Jitter(3*m.Election()))}
	}
	kind := fmt.Sprintf("%T", command)
	if kind == "directory.CopiedWithOutbox" || kind == "directory.Copied" || kind == "directory.Abort" {
		m.repeatable[0] = append(m.repeatable[0], command)
	}
	if _, known := m.rates[kind]; !known {
		m.rates[kind] = pick(m.Run, ratesOf(command)...)
	}
	if m.Rand().IntN(100) >= m.rates[kind] {
		return drawn
	}
	delay := m.Jitter(4 * m.Election() >> m.Rand().IntN(6))
	drawn = pick(m.Run, mishap{err: errRejected}, mishap{err: errLost}, mishap{request: delay, err: errLost}, mishap{request: delay}, mishap{response: delay})
	m.Logf("node%d: a %s is delayed by %v and %v, with the error %v", at, kind, drawn.request, drawn.response, drawn.err)
	return drawn
}
