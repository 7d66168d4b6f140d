package replicated

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
)

// Problems describes the conditions that need an operator's attention, one
// sentence each, without a final period. It returns nil if the node knows of
// none.
func (s Status) Problems() []string {
	if s.Waiting != "" {
		return []string{s.Waiting} // all else follows from it
	}
	var problems []string
	add := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	if s.Paused {
		add("the node is paused: the current disk write has taken %v so far", s.Log.Writing)
	}
	switch {
	case s.Removed:
		add("the node was removed from the cluster")
	case s.Joining:
		add("the node is not a member yet: run \"tenet node add\"")
	case s.Repairing:
		add("the node is being repaired: it does not vote until a majority of the members has readmitted it")
	case s.Leader == 0:
		add(noLeader)
	}
	if s.Slow && s.Undecodable == 0 { // otherwise a warning has the cause of the lag
		add("the application is slow: it is %d entries and %.0f s behind the log", s.Committed-min(s.Applied, s.Committed), s.ApplyLag.Seconds())
	}
	problems = append(problems, s.Blocked...)
	if s.Changing && !s.Joining {
		add("a membership change is in progress")
	}
	if s.Log.Problem != "" {
		add("%s", shortage.Describe(s.Log.Problem, s.Log.Remedy, s.Log.Full))
	}
	if s.Log.Truncated {
		add("the disk has corrupted the log, and the latest commands are lost: %s; check the disk", s.Log.Recovery)
	} else if s.Log.Corrupt {
		add("the disk has corrupted the log, and nothing was lost: %s; check the disk", s.Log.Recovery)
	}
	if s.CertificateProblem != "" {
		add("%s", s.CertificateProblem)
	}
	for _, f := range s.Followers {
		if f.Lost {
			add("node %d has lost acknowledged data: stop it, because it could help elect a leader that lacks that data", f.ID)
		}
	}
	for _, p := range s.Peers {
		if !p.Connected {
			add("%s", peers.NoConnection(p.ID, p.Problem))
		}
	}
	// Late calls come last, because any other problem may be their cause.
	return slices.Concat(problems, s.replicaProblems(), s.Warnings, s.Late)
}

const noLeader = "no leader is known"

// reasons returns the problems that may explain why no leader is known, each
// after a semicolon.
func (s Status) reasons() string {
	s.Late = nil // an effect, and no reason
	var text strings.Builder
	for _, p := range s.Problems() {
		if p != noLeader {
			text.WriteString("; " + p)
		}
	}
	return text.String()
}

// leaderless annotates a call's error with the reasons why no leader is known,
// if there is none.
func (n *Node) leaderless(err error) error {
	if why := n.waiting(); why != nil && !errors.Is(err, ErrNoCluster) {
		return fmt.Errorf("%w: %w", err, why)
	}
	v := n.views.Current()
	if v.Leader != 0 || errors.Is(err, ErrNoCluster) {
		return err
	}
	s := Status{Joining: n.joining(v), Peers: peerStatus(n.host.Peers())}
	return fmt.Errorf("%w: %s%s", err, noLeader, s.reasons())
}

// joining reports whether the node is not an initial member, and has not seen a
// membership change yet.
func (n *Node) joining(v *view.View) bool { return v.Index == 0 && n.identity().Joined() }

// serviceProblem returns why one of Tenet's own services refuses calls although
// its log works, or nil.
func (n *Node) serviceProblem() error {
	if app, ok := n.app.(interface{ ServiceProblem() error }); ok {
		return app.ServiceProblem()
	}
	return nil
}

// storeProblem returns why the database of one of Tenet's own services cannot
// write, or nil. Unlike a serviceProblem, it leaves the node ready, because the
// database still serves reads and retries the writes.
func (n *Node) storeProblem() (full bool, err error) {
	if app, ok := n.app.(interface{ StoreProblem() (bool, error) }); ok {
		return app.StoreProblem()
	}
	return false, nil
}
