package roster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// stepTime limits the steps that follow one survey. A change that takes longer
// goes on, and is requested again.
const stepTime = 3 * time.Second

// keeper is the state of Run.
type keeper struct {
	*Roster
	host      *host.Host
	deadAfter time.Duration
	// silentSince has the members that do not respond.
	silentSince map[machine.NodeID]time.Time
	// awaited is that of the last situation.
	awaited map[machine.NodeID]bool
	// failed are the steps that have failed in a row, since failingSince.
	failed       []Step
	failingSince time.Time
	// failure describes one of them, as of describedAt.
	failure     string
	describedAt time.Time
}

// Run keeps members and addresses up to date until the service has stopped. An
// active member that is silent for deadAfter is removed, unless that is 0.
func (r *Roster) Run(h *host.Host, service Service, deadAfter time.Duration) {
	r.mu.Lock()
	r.service = service
	r.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	r.rt.Go(func() {
		<-sched.Wait(r.rt, service.Done())
		cancel()
	})
	k := &keeper{Roster: r, host: h, deadAfter: deadAfter}
	for ctx.Err() == nil {
		r.pause(ctx, k.round(ctx))
	}
	if service.View().Removed {
		k.remember(r.stored.without(r.stored.ID))
	}
}

// round makes one survey, acts on it, and returns the time until the next.
func (k *keeper) round(ctx context.Context) time.Duration {
	var known []string
	for _, m := range k.service.View().Members {
		known = append(known, m.Address)
	}
	last := k.survey(ctx, known...)
	if ctx.Err() != nil {
		return 0
	}
	k.storeProgress()
	self := k.card()
	k.checkStanding(ctx, self, last)
	s := k.observe(append(within(self.Cluster, last.cards), self))
	problems := k.conflicts(self, last.cards)
	problems = append(problems, undeliveredProblems(within(self.Cluster, last.cards))...)
	if err := k.act(ctx, s); err != nil && k.rt.Since(k.failingSince) >= reportInterval {
		problems = append(problems, k.describe(err))
	}
	k.report(problems)
	if self.Leaving || self.Untried || s.Leader == 0 || len(s.steps()) > 0 {
		return busyInterval
	}
	return idleInterval
}

// storeProgress stores that the node may have data worth keeping, which membership it
// knows to be committed, and which initial members it has met.
func (k *keeper) storeProgress() {
	view := k.service.View()
	next := k.stored
	next.Untried = next.Untried && view.Joining
	next.Committed = committed(next.Committed, view)
	next.Cluster = clusterOf(k.host.Identity(), k.host.Internal(private.Key{}).DirectoryIDs())
	if err := k.storeAndReport(next); err != nil {
		k.config.Logger.Warn("the admission of the node cannot be stored", "error", err)
	}
}

// describe returns the problem of a failed step. Steps take turns, so it keeps its
// text for a while, or else each round would log a warning.
func (k *keeper) describe(err error) string {
	if k.rt.Since(k.describedAt) >= reportInterval {
		k.failure, k.describedAt = fmt.Sprintf("a membership change is not complete: %v", err), k.rt.Now()
	}
	return k.failure
}

// observe learns from the cards of the cluster's nodes.
func (k *keeper) observe(cards []card) situation {
	slices.SortFunc(cards, func(a, b card) int { return cmp.Compare(a.ID, b.ID) })
	v, present := k.service.View(), addresses(cards)
	k.host.Locate(present)
	k.remember(k.stored.merge(cards, v))
	// A removed node may reach none of the members of its log, and then learns it from a card.
	for _, id := range v.Gone {
		if !k.stored.removed(id) {
			k.remember(k.stored.without(id))
		}
	}

	peers, since, silent := k.host.Peers(), map[machine.NodeID]time.Time{}, map[machine.NodeID]time.Duration{}
	awaited := map[machine.NodeID]bool{}
	for _, m := range v.Members {
		if v.Demotes && present[m.ID] == "" {
			awaited[m.ID] = m.Active || k.awaited[m.ID] || slices.Contains(k.config.Founders, k.stored.Names[m.ID])
		}
		// A member that is refused for its release is not dead: it needs an upgrade.
		running := peers[m.ID].Connected || errors.Is(peers[m.ID].LastError, transport.NoCommonVersion)
		// Without a leader, this node may be the one that is cut off.
		if v.Leader != 0 && present[m.ID] == "" && !running {
			since[m.ID] = cmp.Or(k.silentSince[m.ID], k.rt.Now())
			silent[m.ID] = k.rt.Since(since[m.ID])
		}
	}
	k.silentSince, k.awaited = since, awaited
	return situation{
		View: v, registry: k.stored.registry, cards: cards, founders: k.config.Founders,
		silent: silent, awaited: awaited, deadAfter: k.deadAfter, floor: k.floor(v),
	}
}

// act takes the steps that are due, one at a time, if this node coordinates.
func (k *keeper) act(ctx context.Context, s situation) error {
	ctx, cancel := k.rt.WithTimeout(ctx, stepTime)
	defer cancel()
	for range s.steps() {
		due := s.steps()
		if len(due) == 0 || s.coordinator() != k.stored.ID {
			break
		}
		step := nextStep(due, k.failed)
		if err := k.service.Take(ctx, step); err != nil {
			k.noteFailure(step)
			return err
		}
		k.config.Logger.Info("the membership has changed", "admitted", s.Names[step.Admit], "retired", s.Names[step.Retire], "removed", step.Remove)
		for _, id := range step.Remove {
			k.remember(k.stored.without(id))
		}
		k.failed, s.View, s.registry = nil, k.service.View(), k.stored.registry
		if len(k.urgent) > 0 { // the cards are outdated: the next candidate may be leaving
			break
		}
	}
	k.failed = nil
	return nil
}

// noteFailure moves a step to the end of those that have failed.
func (k *keeper) noteFailure(step Step) {
	if len(k.failed) == 0 {
		k.failingSince = k.rt.Now()
	}
	k.failed = append(slices.DeleteFunc(k.failed, step.equal), step)
	k.failed = k.failed[max(0, len(k.failed)-maxNodes):]
}

func (k *keeper) storeAndReport(next record) error {
	err := k.store(next)
	k.host.Internal(private.Key{}).NoteWrite(recordFolder+"/"+recordFile, err)
	return err
}

// remember stores a registry. After a failure, a later survey brings the facts again.
func (k *keeper) remember(facts registry) {
	next := k.stored
	next.registry = facts
	if err := k.storeAndReport(next); err != nil {
		k.config.Logger.Warn("the names of the members cannot be stored", "error", err)
	}
}

// conflicts describes the nodes whose configuration or data contradict this node's.
func (k *keeper) conflicts(self card, others []card) (problems []string) {
	for _, c := range others {
		switch {
		case c.Cluster.Rivals(self.Cluster):
			problems = append(problems, clusterid.DifferentClusters(self.Report, c.Report).Error())
		case c.Name == self.Name:
			problems = append(problems, clusterid.SameName(self.Report, c.Report).Error())
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(problems) == 0 && k.rt.Since(k.rivalAt) < callLifetime { // it still calls
		return []string{clusterid.DifferentClusters(self.Report, k.rival.Report).Error()}
	}
	return problems
}

// report replaces the problems, and logs the new ones.
func (k *keeper) report(problems []string) {
	for _, p := range problems {
		if !slices.Contains(k.Problems(), p) {
			k.config.Logger.Warn(p)
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.problems = problems
}
