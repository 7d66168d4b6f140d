package cluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// strand has node 4 acknowledge writes in a partition, and then removes it.
func (w *world) strand() {
	w.start(4)
	require.NoError(w.t, w.at(1).Change(within(w.t, time.Minute), members(1, 2, 3, 4)...))
	w.net.Isolate(name(4))
	time.Sleep(5 * time.Second) // virtual, until the others are suspected
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		for i := range 20 {
			_, err := kv.In[int](w.at(4), "stranded/", level).Put(within(w.t, time.Second), fmt.Sprint(i), i)
			require.NoError(w.t, err)
		}
	}
	w.crash(4)
	require.NoError(w.t, w.at(1).Change(within(w.t, 5*time.Minute), members(1, 2, 3)...))
	time.Sleep(time.Minute) // virtual: the members drop their queues for it
	w.net.Rejoin(name(4))
}

// requireDelivery starts node 4, and expects its writes at a member.
func (w *world) requireDelivery(member machine.NodeID) {
	w.start(4)
	err := w.at(4).Wait(within(w.t, 5*time.Minute))
	require.ErrorIs(w.t, err, replicated.ErrRemoved)
	require.ErrorContains(w.t, err, "the members have its writes")
	time.Sleep(10 * time.Second) // virtual, for anti-entropy
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		all, _, err := kv.In[int](w.at(member), "stranded/", level).All(within(w.t, time.Minute))
		require.NoError(w.t, err)
		require.Len(w.t, all, 20, level)
	}
}

func TestANodeThatWasRemovedWhileItWasDownHandsOver(t *testing.T) {
	writable := func(c *Config) { c.Eventual.Sloppy, c.Eventual.ReadQuorum, c.Eventual.WriteQuorum = true, 1, 1 }
	for story, tell := range map[string]func(*world){
		"at its next start": func(w *world) { w.requireDelivery(1) },
		"at every start": func(w *world) {
			w.requireDelivery(1)
			w.requireDelivery(2)
		},
		"to a member that it has never met": func(w *world) {
			w.start(5)
			require.NoError(w.t, w.at(1).Change(within(w.t, 5*time.Minute), members(1, 2, 5)...))
			w.requireDelivery(5)
		},
		"after a power failure in the middle": func(w *world) {
			w.start(4)
			for !w.at(4).isRemoved.Load() {
				time.Sleep(time.Millisecond) // virtual
			}
			w.crash(4)
			w.requireDelivery(1)
		},
	} {
		t.Run(story, func(t *testing.T) {
			simulate(t, 1, writable, func(_ *testing.T, w *world) {
				w.strand()
				tell(w)
			})
		})
	}
}
