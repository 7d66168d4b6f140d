// Package naming presents the membership of a replicated log to package roster, which
// manages the members of a cluster of named nodes.
package naming

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/membership"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// lookTimeout limits the roster's wait for the machine, which a stalled disk pauses.
const lookTimeout = 100 * time.Millisecond

// Config connects a Service to its node.
type Config struct {
	Life   *lifecycle.Life
	Views  *view.Tracker
	Peers  peers.Host
	Editor membership.Editor
	// Identity returns the node's identity, with the initial members of its group.
	Identity func() host.Identity
	// Look is that of the host.Group.
	Look func(context.Context, func(machine.Machine)) error
}

// Service is a roster.Service. It is safe for concurrent use.
type Service struct {
	rt     *sched.Scheduler
	config Config
}

// New returns the Service of a running node.
func New(rt *sched.Scheduler, c Config) *Service { return &Service{rt: rt, config: c} }

// Done implements roster.Service.
func (s *Service) Done() <-chan struct{} { return s.config.Life.Stopped() }

// View implements roster.Service.
func (s *Service) View() roster.View {
	v := s.config.Views.Current()
	return roster.View{
		Members:  rosterMembers(peers.Locate(s.config.Peers, v.Members)),
		Leader:   v.Leader,
		Changing: v.Changing,
		Index:    v.Index,
		Joining:  s.config.Identity().Joined() && awaitsAdmission(v),
		Removed:  v.Removed,
		Demotes:  true,
	}
}

// awaitsAdmission reports whether a node that is not an initial member has yet to be
// added.
func awaitsAdmission(v *view.View) bool {
	if v.Removed {
		return false
	}
	self, member := replog.Find(v.Members, v.Self)
	if !member {
		return true
	}
	// An admission can be abandoned after the node has received a part of the log.
	return self.Kind == replog.Learner && v.Changing && v.Leader == 0
}

// Log implements roster.Service.
func (s *Service) Log(ctx context.Context) *roster.Log {
	ctx, cancel := s.rt.WithTimeout(ctx, lookTimeout)
	defer cancel()
	var log *roster.Log // not read after an error: the function may still be called
	err := s.config.Look(ctx, func(m machine.Machine) { log = Evidence(m, s.config.Identity()) })
	if err != nil {
		return nil
	}
	return log
}

// Take implements roster.Service.
func (s *Service) Take(ctx context.Context, step roster.Step) error {
	return s.config.Editor.Rewrite(ctx, func(members []replog.Member) ([]replog.Member, error) {
		return afterStep(members, step)
	})
}

// afterStep returns the members after a step. It overwrites members.
func afterStep(members []replog.Member, step roster.Step) ([]replog.Member, error) {
	// The step was planned with this node's members, and these are the leader's.
	if !step.Allowed(rosterMembers(members)) {
		return nil, membership.Invalidf("fewer than %d voters would remain", step.Floor)
	}
	_, known := replog.Find(members, step.Admit)
	if step.Admit != 0 && !known {
		members = append(members, replog.Member{ID: step.Admit})
	}
	for i, m := range members {
		switch m.ID {
		case step.Admit:
			members[i].Address = step.Address
			if m.Kind != replog.Witness { // which cannot change its kind
				members[i].Kind = replog.Voter
			}
		case step.Retire:
			members[i].Kind = replog.Learner
		}
	}
	members = slices.DeleteFunc(members, func(m replog.Member) bool { return slices.Contains(step.Remove, m.ID) })
	slices.SortFunc(members, func(a, b replog.Member) int { return cmp.Compare(a.ID, b.ID) })
	return members, nil
}

func rosterMembers(members []replog.Member) []roster.Member {
	converted := make([]roster.Member, len(members))
	for i, m := range members {
		converted[i] = roster.Member{
			ID:      m.ID,
			Address: m.Address,
			Active:  m.Kind != replog.Learner,
			Witness: m.Kind == replog.Witness,
		}
	}
	return converted
}
