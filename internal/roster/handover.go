package roster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// This file collects the evidence without which a removed node erases nothing. The data
// directory lists its groups by itself, and each needs evidence of its own. So the data
// of a group that a service has forgotten to describe is kept.

// deliveryTime is how long a removed node waits for the members of one survey. Its
// transfers continue during the next survey.
const deliveryTime = 5 * time.Second

// giveUpData is the remedy for a hand-over that cannot complete.
const giveUpData = "to give up the writes that only this node has, empty its data directory"

// Data describes how the members come to have the data of each group of a removed node.
type Data struct {
	// IsLog reports whether a group acknowledges only what a majority has, and does
	// without a node before the service commits that node's removal. It may be nil.
	IsLog func(group uint64) bool
	// Couriers has a function for each other group, which starts it for a hand-over.
	Couriers map[uint64]func(*host.Host) (Courier, error)
}

// Courier is a group of a removed node. It accepts no writes.
type Courier interface {
	// Deliver returns nil once members have acknowledged that all of the group's data
	// is durable on their disks. It is called again after an error. A doubt says why
	// the acknowledgments are no evidence, and makes the node set its files aside.
	Deliver(ctx context.Context, members []machine.NodeID) (doubt string, _ error)
	// Close stops the group.
	Close()
}

// Receipt lists the groups whose data a node has handed over. It is not stored, so a
// node that crashes before it erases its data asks the members again.
type Receipt struct {
	node   machine.NodeID
	groups []uint64
	// doubted has those of the groups whose hand-over has ended with a doubt.
	doubted []uint64
}

// unconfirmed returns clusterid.Facts.Unconfirmed and Deliverable.
func (r *Roster) unconfirmed() (groups []uint64, deliverable bool, _ error) {
	all, err := datadir.Groups(r.config.Folder)
	if err != nil {
		return nil, false, fmt.Errorf("list the groups in the data directory %s: %w", r.config.Dir, err)
	}
	data, receipt := r.config.Data, r.config.Receipt
	for _, group := range all {
		isLog := data.IsLog != nil && data.IsLog(group)
		delivered := receipt.node == r.stored.ID && slices.Contains(receipt.groups, group)
		if isLog || delivered && !slices.Contains(receipt.doubted, group) {
			continue
		}
		groups = append(groups, group)
		if data.Couriers[group] != nil && !delivered {
			deliverable = true
		}
	}
	return groups, deliverable, nil
}

// HandOver delivers the data of a removed node, after Enter has set Start.HandOver. It
// retries until it succeeds, the host stops or ctx ends. The caller then closes the host,
// and calls Enter again with the receipt.
func (r *Roster) HandOver(ctx context.Context, h *host.Host) (Receipt, error) {
	groups := slices.Sorted(maps.Keys(r.config.Data.Couriers))
	var couriers []Courier
	defer func() {
		for _, courier := range couriers {
			courier.Close()
		}
	}()
	for _, group := range groups {
		courier, err := r.config.Data.Couriers[group](h)
		if err != nil {
			return Receipt{}, r.Undelivered(err)
		}
		couriers = append(couriers, courier)
	}

	reported := r.rt.Now()
	for s := r.last; ; s = r.survey(ctx) {
		doubts, err := r.deliver(ctx, h, couriers, s)
		if err == nil {
			return r.receipt(groups, doubts), nil
		}
		if r.rt.Since(reported) >= reportInterval {
			r.reportUndelivered(err)
			reported = r.rt.Now()
		}
		r.pause(ctx, busyInterval)
		if end := errors.Join(ctx.Err(), h.Err()); end != nil {
			return Receipt{}, r.Undelivered(fmt.Errorf("%v: %w", err, end)) //nolint:errorlint // err is of an earlier attempt
		}
	}
}

// receipt logs the doubts of a complete hand-over, of which each group has one or "".
func (r *Roster) receipt(groups []uint64, doubts []string) Receipt {
	receipt := Receipt{node: r.stored.ID, groups: groups}
	for i, doubt := range doubts {
		if doubt != "" {
			receipt.doubted = append(receipt.doubted, groups[i])
			r.config.Logger.Error("this node was removed, and keeps its files because they may have the only copy of acknowledged writes",
				"reason", doubt, "dir", r.config.Dir)
		}
	}
	return receipt
}

// deliver makes one attempt, with the members that have responded to a survey.
func (r *Roster) deliver(ctx context.Context, h *host.Host, couriers []Courier, s survey) (doubts []string, _ error) {
	cards := within(r.stored.Cluster, s.cards)
	h.Locate(addresses(cards))
	var members []machine.NodeID
	for _, c := range cards {
		// A node that is leaving may have handed over its own data already.
		if c.Quorum && !c.Leaving {
			members = append(members, c.ID)
		}
	}
	if len(members) == 0 {
		return nil, errors.New("no member that has a leader responds")
	}

	ctx, cancel := r.rt.WithTimeout(ctx, deliveryTime)
	defer cancel()
	doubts = make([]string, len(couriers))
	failures := make([]error, len(couriers))
	var all sched.WaitGroup
	for i, courier := range couriers {
		all.Go(r.rt, func() { doubts[i], failures[i] = courier.Deliver(ctx, members) })
	}
	all.Wait(r.rt)
	return doubts, errors.Join(failures...)
}

// reportUndelivered logs why the hand-over is not complete. The node serves no health
// checks before it has started, so it also has the members report that.
func (r *Roster) reportUndelivered(err error) {
	r.config.Logger.Warn("this node was removed, and keeps its data until the members have acknowledged it: "+
		"start the nodes that are down or, "+giveUpData, "reason", err)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.undelivered = true
}

// Undelivered returns the error with which a node ends whose hand-over has failed.
func (r *Roster) Undelivered(cause error) error {
	// A file that cannot be opened has a remedy that loses nothing.
	if fileerr.CauseOf(cause) != fileerr.Other {
		return fmt.Errorf("the node %q was removed, and has not handed over its data: %w", r.config.Name, fileerr.Explain(cause))
	}
	return fmt.Errorf("the node %q was removed, and has not handed over its data: %w; restart it or, %s",
		r.config.Name, cause, giveUpData)
}

// undeliveredProblems describes the removed nodes that have reported a slow hand-over.
func undeliveredProblems(cards []card) (problems []string) {
	for _, c := range cards {
		if c.Undelivered {
			problems = append(problems, fmt.Sprintf(
				"the removed node %q at %s has data that the members have not acknowledged yet: see its log", c.Name, c.Address))
		}
	}
	return problems
}
