package replicated

import (
	"cmp"
	"fmt"
	"strings"
)

// Problems lists what an operator should look at, as sentences without a
// period. The list is empty if the node knows of no problem.
func (s Status) Problems() []string {
	var problems []string
	add := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	if s.Paused {
		add("the node is paused: the present write to its disk takes %v so far", s.Log.Writing)
	}
	switch {
	case s.Removed:
		add("the node was removed from the cluster")
	case s.Joining:
		add("the node is not a member yet: it waits for \"tenet node add\"")
	case s.Repairing:
		add("the node gets the log from the others, and takes no part until a majority of the members has admitted it")
	case s.Leader == 0:
		add(noLeader)
	}
	if s.Slow {
		add("the application is slow: it is %d entries and %.0f s behind the log", s.Committed-min(s.Applied, s.Committed), s.ApplyLag.Seconds())
	}
	if s.Changing && !s.Joining {
		add("a change of the members is under way")
	}
	if s.Log.Problem != "" {
		add("the node will stop soon, since the next file of its log cannot be prepared: %s", s.Log.Problem)
	}
	if s.Log.Truncated {
		add("the disk has corrupted the log, and the latest commands are lost: %s; check the disk", s.Log.Recovery)
	} else if s.Log.Corrupt {
		add("the disk has corrupted the log, and nothing was lost: %s; check the disk", s.Log.Recovery)
	}
	for _, f := range s.Followers {
		if f.Lost {
			add("node %d has lost data that it had acknowledged: stop it, since it can help a node to the lead that lacks them too", f.ID)
		}
	}
	for _, p := range s.Peers {
		if !p.Connected {
			add("%s", p.lack())
		}
	}
	return append(problems, s.Warnings...)
}

// lack says why there is no connection.
func (p *PeerStatus) lack() string {
	return fmt.Sprintf("no connection to node %d: %s", p.ID, cmp.Or(p.Problem, "it has not answered yet"))
}

const noLeader = "no leader is known"

// reasons returns the problems that may explain why no leader is known, each
// after a semicolon.
func (s Status) reasons() string {
	var text strings.Builder
	for _, p := range s.Problems() {
		if p != noLeader {
			text.WriteString("; " + p)
		}
	}
	return text.String()
}

// leaderless adds to the error of a call that has ended why the node knows no
// leader, if it knows none.
func (n *Node) leaderless(err error) error {
	v := n.view.Load()
	if v.leader != 0 {
		return err
	}
	s := Status{Joining: n.joining(v), Peers: peerStatus(n.host.Peers())}
	return fmt.Errorf("%w: %s%s", err, noLeader, s.reasons())
}

// joining reports whether the node has not heard of any change of the members,
// although it is not among the first ones.
func (n *Node) joining(v *view) bool { return v.Index == 0 && n.host.Identity().Joined() }
