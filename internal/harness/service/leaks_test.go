//go:build extended

package service_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// oneNode is a driver with what Leaked needs.
type oneNode struct {
	service.Driver
	thread service.Thread
	begun  time.Time
}

func (n oneNode) Elapsed() time.Duration  { return n.thread.Scheduler.Since(n.begun) }
func (oneNode) Members() []machine.NodeID { return []machine.NodeID{1} }
func (n oneNode) Client(machine.NodeID) *service.Client {
	return &service.Client{Thread: n.thread, Name: "node1"}
}

// leaked checks a node with one resource, which is free only from begin to end.
func leaked(t *testing.T, begin, end time.Duration) (err error) {
	t.Helper()
	require.NoError(t, sched.New(1).Run(func(s *sched.Scheduler) {
		n := oneNode{thread: service.Thread{Scheduler: s}, begun: s.Now()}
		s.TrackFlag("turns", nil, func() bool { return n.Elapsed() < begin || n.Elapsed() >= end })
		run := service.Run{Thread: n.thread, Driver: n, Patience: time.Minute}
		err = run.Leaked()
	}))
	return err
}

func TestAResourceThatIsBrieflyFreeIsNoLeak(t *testing.T) {
	require.NoError(t, leaked(t, 30*time.Second, 30*time.Second+25*time.Millisecond))
}

func TestAResourceThatStaysTakenIsALeak(t *testing.T) {
	require.EqualError(t, leaked(t, 61*time.Second, time.Hour), "node1 has been idle for 1m0s, and still has turns: 1")
}
