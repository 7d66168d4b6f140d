package contract

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// probe calls a probe once.
func (t *trial) probe(c *service.Client, p service.Probe) error {
	if t.work.Hold == nil { // so deadlines are all that the promise is about
		t.outcome.Demands[service.OnTime]++
	}
	err := t.call(c, callTimeout, deadlineSlack, p.Call)
	if t.count(err); err != nil {
		return fmt.Errorf("%s fails: %w", p.Name, err)
	}
	return nil
}

// probeAll calls each probe once, and returns the first error.
func (t *trial) probeAll(c *service.Client) error {
	for _, p := range t.work.Probes() {
		if err := t.probe(c, p); err != nil {
			return err
		}
	}
	return nil
}

// streak is how many probes in a row must succeed.
const streak = 3

// demandService demands that each probe succeeds at each client where it is possible.
func (t *trial) demandService(promise service.Promise) {
	t.demandRunning(promise)
	clients := slices.DeleteFunc(t.processes(), func(p *process) bool {
		if p.client.ID == 0 {
			return false
		}
		n := t.nodeWith(p.client.ID)
		return !slices.Contains(t.members, n) || !n.healthy() && n.fault != isolated
	})
	t.Together(len(clients), func(i int) {
		c := clients[i].client
		for _, p := range t.work.Probes() {
			if !t.possible(c, p) {
				continue
			}
			t.demand(promise, "calls succeed", t.run.Within(failoverBound, func() error {
				c := t.successorOf(c)
				for range streak {
					if err := t.probe(c, p); err != nil && t.possible(c, p) {
						return fmt.Errorf("for %v at %s, %w", failoverBound, c.Name, err)
					}
				}
				return nil
			}))
		}
	})
}

// successorOf returns the client that has replaced c after a second fault, or else c.
func (t *trial) successorOf(c *service.Client) *service.Client {
	return cmp.Or(t.Client(c.ID), c)
}

// demandRunning demands that each healthy member has started.
func (t *trial) demandRunning(promise service.Promise) {
	for _, n := range t.healthy() {
		t.demandStart(promise, n)
	}
}

func (t *trial) demandStart(promise service.Promise, n *node) {
	err := t.run.Within(failoverBound, func() error {
		if n.client() == nil {
			return errors.Join(fmt.Errorf("%v does not run", n), n.err)
		}
		return nil
	})
	if err != nil {
		t.demand(promise, "nodes start", err)
	}
}

// demandHealth demands that each member is ready, and reports no problem.
func (t *trial) demandHealth() {
	for _, n := range t.members {
		if err := t.run.Within(service.RecoveryBound, func() error { return t.health(n) }); err != nil {
			t.demand(service.Honest, "a healthy node says so", fmt.Errorf("%v: %w", n, err))
		}
	}
}

// demandHonesty demands that each member serves, or says that it cannot. A member
// without a fault of its own must serve some probe, and any other all.
func (t *trial) demandHonesty() {
	running := slices.DeleteFunc(slices.Clone(t.members), func(n *node) bool { return n.process == nil || n.fault == suspended })
	t.Together(len(running), func(i int) {
		n, serves := running[i], t.probeAll
		if n.healthy() {
			serves = t.probeAny
		}
		var failures []string
		t.demand(service.Honest, "ready means able to serve", t.run.Within(failoverBound, func() error {
			err := serves(n.client())
			if err == nil || t.health(n) != nil {
				return nil
			}
			failures = append(failures, err.Error())
			return fmt.Errorf("%v %s, is ready and reports no problem for %v, but %s", n, cmp.Or(n.fault, "has no fault"), failoverBound, typical(failures))
		}))
	})
}

// typical returns the last of some errors. That may be a passing one, so it adds the
// most frequent.
func typical(failures []string) string {
	last, counts := failures[len(failures)-1], map[string]int{}
	for _, f := range failures {
		counts[f]++
	}
	most := slices.MaxFunc(failures, func(a, b string) int { return counts[a] - counts[b] })
	if most == last {
		return last
	}
	return last + "; before that, " + most
}

// probeAny calls the probes until one succeeds.
func (t *trial) probeAny(c *service.Client) (err error) {
	for _, p := range t.work.Probes() {
		if err = t.probe(c, p); err == nil {
			break
		}
	}
	return err
}
