package replicated

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/membership"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/view"
)

// This file has a learner's part in its promotion: it tells the leader whether it has
// applied the log, or why it cannot. Package membership has the leader's part.

// ErrCannotApply means that a node has not become a voter, because it cannot apply the
// log: for example, Apply panics there or has other results, or its build is too old. The
// error has the node's reason, and also matches ErrUnknown. The node stays a learner. Fix
// the cause, restart the node and repeat the call, or remove the node.
var ErrCannotApply = membership.ErrCannotApply

// appliedReport tells whether the node has applied the log up to index, with the results of
// the voters. It does not block.
func (n *Node) appliedReport(index uint64) message.AppliedReport {
	// A failed node stays connected until it is closed.
	if failure := n.hostFailure(); failure != nil {
		return failureReport(failure)
	}
	// Unlike the applied index alone, Await knows whether the state can be used. It also
	// makes a database commit its open transaction.
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	err := n.applier.Await(ended, index)

	report := message.AppliedReport{Applied: n.applier.Reached()}
	if lacking := n.applier.Lacking.Load(); lacking != nil {
		report.Reason = *lacking
	}
	switch {
	case n.group.Err() != nil, errors.Is(err, context.Canceled):
		return report // the node is closing, or is not there yet
	case err != nil:
		return failureReport(err)
	}

	compared, err := n.comparison.Vouch(index)
	switch {
	case err != nil:
		return failureReport(err)
	case compared:
		report.Confirmed = index
	default:
		report.Reason = "its results are not compared with those of the voters"
	}
	return report
}

// hostFailure returns why the node has stopped, unless it runs or was merely closed.
func (n *Node) hostFailure() error {
	err := n.host.Err()
	if err == host.ErrClosed { //nolint:errorlint // a failure may wrap the ErrClosed of another service
		return nil
	}
	return err
}

func failureReport(failure error) message.AppliedReport {
	reason, _, _ := strings.Cut(failure.Error(), "\n") // the stack of a panic is in this node's log
	return message.AppliedReport{Failed: true, Reason: strings.TrimPrefix(reason, "replicated: ")}
}

// announceFailure tells the voters why a node without a vote stops, unless failure is nil.
// The leader cannot ask later, because the process is about to end. Only the first failure
// is sent.
func (n *Node) announceFailure(failure error) {
	v := n.views.Current()
	if failure == nil || v.Votes(v.Self) || n.failureAnnounced.Swap(true) {
		return
	}
	report := failureReport(failure)
	for _, id := range n.possibleLeaders(v) {
		n.notify(id, report)
	}
}

// possibleLeaders returns the other nodes that may lead now or next.
func (n *Node) possibleLeaders(v *view.View) []machine.NodeID {
	ids := []machine.NodeID{v.Leader}
	for _, m := range v.Members {
		if m.Kind == Voter {
			ids = append(ids, m.ID)
		}
	}
	// A new node can fail on an entry before the first one that lists members.
	if len(v.Members) == 0 {
		ids = append(ids, n.host.Addressed()...)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id machine.NodeID) bool { return id == 0 || id == v.Self })
}
