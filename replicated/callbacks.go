package replicated

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/guard"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

// newGuard returns what watches the calls of a group's application.
func (s *Server) newGuard(group uint64, app rsm.StateMachine, runs *shared.Table) *guard.Guard {
	return guard.New(s.host.Scheduler(), guard.Config{
		Logger:  s.config.Logger,
		GroupID: group,
		App:     app,
		Runs:    runs,
		Fatal: func(p *callback.Panic) error {
			logStack(s.config.Logger, group, p.Stack)
			return panicError(group, p)
		},
	})
}

// atStart runs a callback of a node that is starting. A panic must become an error, or
// else the data directory would stay locked.
func atStart(group uint64, name string, f func() error) error {
	err := callback.Run(name, f)
	if p, panicked := errors.AsType[*callback.Panic](err); panicked {
		return fmt.Errorf("%w\n%s", panicError(group, p), p.Stack) // only the caller of Start gets it
	}
	return err
}

// checkVersionMethod makes the first call of ApplicationVersion, whose result is constant.
func checkVersionMethod(group uint64, app rsm.StateMachine) error {
	return atStart(group, "ApplicationVersion", func() error {
		private.VersionOf(app)
		return nil
	})
}

// readFor is read for a local caller. A panic in f continues in that caller.
func (n *Node) readFor(f func()) error {
	return n.read(func() {
		defer n.guard.Enter(guard.Read).Leave()
		f()
	})
}

// watchLead notes if the function of Lead outlives its context, which keeps it from
// running in later terms. The caller calls the result when that function has returned.
func (n *Node) watchLead(ctx context.Context) func() {
	returned := make(chan struct{})
	stop := n.rt.OnDone(ctx, func() {
		defer n.guard.Enter(guard.Lead).Leave()
		<-sched.Wait(n.rt, returned)
	})
	return func() {
		stop()
		close(returned)
	}
}

// blockedAfter returns the age from which a call is reported. A node that is held up
// reports it sooner, as the probable cause.
func (n *Node) blockedAfter(heldUp bool) time.Duration {
	if heldUp {
		return min(n.config.ElectionTimeout, guard.Overdue)
	}
	return guard.Overdue
}

// awaitTasks waits for the goroutines of a node that has stopped. They end by themselves,
// unless the application or the disk hangs.
func (n *Node) awaitTasks() error {
	n.guard.Unfinished() // so that the age of a call includes this wait
	select {
	case <-sched.Case(n.rt, n.life.TasksEnded()):
		return nil
	case <-sched.Wait(n.rt, n.rt.After(closeTimeout)):
	}
	causes := n.guard.Unfinished()
	if len(causes) == 0 {
		return errors.New("replicated: shutdown timed out, probably because the disk is stalled")
	}
	if writing := n.host.Log().Writing; writing >= closeTimeout {
		causes = append(causes, fmt.Sprintf("the disk has been stalled for %v", writing))
	}
	return fmt.Errorf("replicated: shutdown timed out: %s", strings.Join(causes, "; "))
}
