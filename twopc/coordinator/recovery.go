package coordinator

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

const scanInterval = time.Second

// survey collects the state of this process, the log and the resources.
func (c *Coordinator) survey(ctx context.Context) (_ *survey, err error) {
	s := &survey{}
	c.mu.Lock()
	if c.current != nil {
		s.own, s.core = c.current.id, c.current.snapshot()
	}
	s.live = maps.Clone(c.live)
	s.doubts = maps.Clone(c.doubts)
	s.failures = map[string]error{}
	for _, branch := range sortedKeys(c.failures) {
		if txn := parentOf(branch); c.live[txn] {
			s.failures[txn] = c.failures[branch]
		}
	}
	c.mu.Unlock()
	s.ledger, err = c.store.read(ctx)
	if err = cmp.Or(c.Err(), err); err != nil {
		return nil, fmt.Errorf("coordinator: cannot read the log: %w", err)
	}
	s.scan(ctx, c.rt, c.config)
	c.observer.surveyed(s)
	return s, nil
}

// scan lists the prepared branches of all resources.
func (s *survey) scan(ctx context.Context, rt *sched.Scheduler, c Config) {
	ctx, cancel := rt.WithTimeout(ctx, c.attemptTimeout()/2)
	defer cancel()
	names := c.names()
	lists, errs := make([][]string, len(names)), make([]error, len(names))
	parallel(rt, names, func(i int, name string) { lists[i], errs[i] = c.Resources[name].Recover(ctx) })
	s.scans, s.prepared = map[string]error{}, map[string]map[string]string{}
	for i, name := range names {
		if s.scans[name] = errs[i]; errs[i] == nil {
			s.add(applicationID(c.Name), name, lists[i])
		}
	}
}

// recovery is what one round remembers for the next.
type recovery struct {
	rounds   int
	suspects suspects
	seen     map[string]time.Time // when each unfinished transaction was first found
}

func (c *Coordinator) recoverForever() {
	var r recovery
	for c.life.Err() == nil {
		if again := c.recoverOnce(&r); !again {
			sleep(c.life, c.rt, scanInterval)
		}
	}
}

// recoverOnce reports whether it has written records on which the next round acts.
func (c *Coordinator) recoverOnce(r *recovery) (again bool) {
	now := c.rt.Now()
	s, err := c.survey(c.life)
	if err != nil {
		r.suspects = nil // they may be unable to write for the same reason
		return false
	}
	if s.ledger.incarnations[s.own].kind != kindOpen {
		c.fenced(s.own)
	}
	var rs batch
	r.suspects, rs = r.suspects.next(s, now, c.store.isMember)
	for _, fence := range rs {
		c.config.Logger.Warn("coordinator: taking over the transactions of a silent node", "peer", s.ledger.incarnations[fence.id].node)
	}
	found := s.findings()
	for _, f := range found {
		if f.action == decision.LogAbort {
			rs = append(rs, s.resolution(kindAbort, f.ID))
		}
	}
	c.finishAll(s, found, r.rounds)
	var ends batch
	for _, f := range found {
		if f.ended {
			ends = append(ends, c.closingRecord(s, f))
		}
	}
	c.dropDoubts(s)
	r.rounds++
	c.report(r.problems(s, found, now))
	var last *pending
	for _, record := range slices.Concat(rs, ends, s.garbage()) {
		last = c.log.add(record)
	}
	return last != nil && c.log.wait(c.life, last) == nil && len(rs) > 0
}

// problems describes the resources that are down, and the transactions that have
// been unfinished for a scan interval: one line for each state.
func (r *recovery) problems(s *survey, found []finding, now time.Time) (problems []string) {
	for _, name := range sortedKeys(s.scans) {
		if why := s.unscanned(name); why != "" {
			problems = append(problems, why)
		}
	}
	seen, stuck := map[string]time.Time{}, map[State][]Transaction{}
	for _, f := range found {
		seen[f.ID] = cmp.Or(r.seen[f.ID], now)
		if !f.ended && now.Sub(seen[f.ID]) >= scanInterval {
			stuck[f.State] = append(stuck[f.State], f.Transaction)
		}
	}
	if damaged := s.damaged(); damaged != nil {
		stuck[Damaged] = damaged
	}
	r.seen = seen
	for _, state := range sortedKeys(stuck) {
		f := stuck[state][0]
		problems = append(problems, fmt.Sprintf("%s transactions: %d, such as %s: %s", state, len(stuck[state]), f.ID, f.Reason))
	}
	return problems
}

// report publishes the problems, and logs those that are new.
func (c *Coordinator) report(problems []string) {
	if c.Err() != nil {
		return // the round was interrupted
	}
	c.mu.Lock()
	old := c.problems
	c.problems = problems
	c.mu.Unlock()
	for _, p := range problems {
		if !slices.Contains(old, p) {
			c.config.Logger.Warn("coordinator: recovery is incomplete", "problem", p)
		}
	}
}
