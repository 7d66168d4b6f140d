package contract

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// employ starts the clients in a process.
func (t *trial) employ(p *process, id machine.NodeID, local any) {
	c := &service.Client{Thread: p.Thread, Name: p.host, ID: id, Local: local}
	c.Stopping, p.stop = context.WithCancel(context.Background())
	p.client = c
	p.atEnd(func(context.Context) error {
		p.stop()
		return nil
	})
	if t.work.Attend != nil {
		c.Go(func() { t.work.Attend(c) })
	}
	for range t.run.Int("clients") {
		c.Go(func() {
			for c.Sleep(t.think()); c.Stopping.Err() == nil; c.Sleep(t.think()) {
				t.operate(p)
			}
		})
	}
}

// think returns the time between two operations. It grows with the age of the run,
// since the time of most checkers grows faster than their history.
func (t *trial) think() time.Duration {
	return t.Jitter(t.run.Duration("think") * (1 + t.Elapsed()/(10*time.Second)))
}

// operate makes one operation, with a deadline of 10 ms to 10 s.
func (t *trial) operate(p *process) {
	if t.paused || p.client.Stopping.Err() != nil {
		return
	}
	timeout := 10 * time.Second
	if t.oneIn(2) {
		timeout >>= t.Rand().IntN(11)
	}
	ctx, cancel := p.WithTimeout(context.Background(), timeout)
	defer cancel()
	p.busy++
	t.count(t.work.Operate(ctx, p.client))
	p.busy--
}

func (t *trial) count(err error) {
	if t.outcome.Operations++; err == nil {
		t.outcome.Succeeded++
		if len(t.story) > 0 && !t.finishing {
			t.outcome.AmidFaults++
		}
	}
}

// burst starts many operations, and returns amid them. So the fault that follows
// meets calls at every stage.
func (t *trial) burst() {
	spread := 4 * (t.run.Duration("latency") + t.run.Duration("sync"))
	for _, p := range t.processes() {
		for range t.Rand().IntN(6) {
			p.After(t.Jitter(spread), func() { t.operate(p) })
		}
	}
	t.Sleep(t.Jitter(2 * spread))
}

// pause stops the clients, and waits for their operations.
func (t *trial) pause() {
	t.paused = true
	t.awaitTasks()
	err := t.run.Within(failoverBound, func() error {
		for _, p := range t.processes() {
			if p.busy > 0 {
				return fmt.Errorf("an operation at %s has not returned", p.host)
			}
		}
		return nil
	})
	if err != nil {
		t.demand(service.OnTime, service.DeadlinesHold, err)
	}
}

func (t *trial) awaitTasks() {
	for t.tasks > 0 { // each has a deadline
		t.Sleep(50 * time.Millisecond)
	}
}

// call is Run.In for a call that must return within slack after its deadline.
func (t *trial) call(c *service.Client, timeout, slack time.Duration, f service.Call) error {
	if c == nil {
		return service.ErrKilled
	}
	var err error
	returned := false
	late, cancel := t.WithTimeout(context.Background(), timeout+timeout/20+slack) // clocks drift
	t.Go(func() {
		err, returned = t.run.In(c, timeout, f), true
		cancel()
	})
	if t.Await(late.Done(), nil); !returned {
		err = fmt.Errorf("a call at %s with a timeout of %v has not returned %v later", c.Name, timeout, slack)
		t.demand(service.OnTime, service.DeadlinesHold, err)
	}
	return err
}

// processes returns those that have a client.
func (t *trial) processes() []*process {
	all := slices.Clone(t.outside)
	for _, n := range t.nodes {
		all = append(all, n.process)
	}
	return slices.DeleteFunc(all, func(p *process) bool { return p == nil || p.Killed() || p.client == nil })
}

// connect starts a program outside the cluster, which knows all members or just one.
// It returns nil if the service has no remote client.
func (t *trial) connect() *process {
	if t.d.Dial == nil {
		return nil
	}
	t.outside = slices.DeleteFunc(t.outside, (*process).Killed)
	t.programs++
	host := fmt.Sprint(t.prefix, "client", t.programs)
	p := &process{Program: t.Spawn(host), host: host}
	t.outside = append(t.outside, p)
	t.wire()
	e := t.environment(p, nil)
	if t.oneIn(2) && !t.d.DialsAll {
		e.Config.Peers = peersOf([]*node{t.someone()})
	}
	dial := func(ctx context.Context, _ *service.Client) (err error) {
		var remote service.Remote
		p.Block(func() {
			if remote, err = t.d.Dial(ctx, e); err == nil {
				p.atEnd(func(context.Context) error { return remote.Close() })
			}
		})
		if err == nil {
			t.employ(p, 0, remote)
		}
		return err
	}
	t.demand(service.Available, "a client can connect", t.run.Within(failoverBound, func() error {
		return t.call(&service.Client{Thread: p.Thread, Name: host}, 10*time.Second, deadlineSlack, dial)
	}))
	if p.client == nil {
		p.kill()
		return nil
	}
	return p
}

// disconnect ends a program outside: it closes its client, is killed, or loses power.
func (t *trial) disconnect(p *process) {
	switch t.Rand().IntN(3) {
	case 0:
		_ = t.call(p.client, shutdownBound, failoverBound, func(_ context.Context, c *service.Client) (err error) { // the cluster may be gone
			p.stop()
			c.Block(func() { err = c.Local.(service.Remote).Close() })
			return err
		})
	case 1:
		t.Net().Crash(p.host)
		t.After(10*time.Second, func() { // it boots, and resets what its peers still send
			booted := t.Spawn(p.host)
			_, _ = booted.Network.Listen(":1") // a host is up once it listens
			booted.Kill()
		})
	}
	p.kill()
}

// reconnect replaces the programs outside.
func (t *trial) reconnect() {
	for _, p := range t.outside {
		t.disconnect(p)
	}
	t.connect()
}

// anyClient returns the client of a healthy member, or of a program outside.
func (t *trial) anyClient() *service.Client {
	if len(t.outside) > 0 && t.oneIn(3) {
		if p := pick(t, t.outside...); !p.Killed() {
			return p.client
		}
	}
	return t.someone().client()
}
