package sched_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
)

func TestResources(t *testing.T) {
	require.NoError(t, sched.New(1).Run(func(s *sched.Scheduler) {
		inUse := func() (counts []int) {
			for _, r := range s.Resources() {
				counts = append(counts, r.InUse())
			}
			return counts
		}
		slots, lasting, ended := make(chan struct{}, 2), make(chan struct{}, 1), make(chan struct{})
		s.Untracked(lasting)
		sched.Acquire(s, lasting)
		sched.Acquire(s, slots)
		sched.Acquire(s, slots)
		s.TrackFlag("turns", ended, func() bool { return true })
		assert.Equal(t, []int{2, 1}, inUse())
		assert.Contains(t, s.Resources()[0].Name, "resource_test.go")

		<-slots
		close(ended)
		assert.Equal(t, []int{1, 0}, inUse())
	}))
}
