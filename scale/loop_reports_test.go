package scale_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/scale"
)

// These tests replay public reports on other autoscalers. bench/scale/README.md lists them.

// https://github.com/kubernetes/kubernetes/issues/64088: under a sudden load all
// pods fail their readiness checks, and nothing is scaled.
func TestReportedAllReplicasAreUnreadyUnderLoad(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a", func(l *scale.Loop) { l.Policy.Up.Limits = []scale.Limit{{Percent: 100, Per: every}} }).stop()
		w.settle(300, 3)
		// The replicas report ready only if they can carry the load together.
		w.with(func() {
			w.load = 1500
			w.distort = func(list []scale.Replica) []scale.Replica {
				if len(list) < 15 || slices.ContainsFunc(list, func(r scale.Replica) bool { return !r.Ready }) {
					for i := range list {
						list[i].Ready = false
					}
				}
				return list
			}
		})
		time.Sleep(window)
		var counts []int
		for _, d := range w.decided() {
			counts = append(counts, d.Replicas)
		}
		require.Equal(t, []int{6, 12, 15}, slices.Compact(counts), "no more than the load needs")
		w.settle(1500, 15)
	})
}

// https://github.com/kedacore/keda/issues/965: while Prometheus is down, a busy
// deployment is scaled to zero after the cooldown period.
func TestReportedTheSourceIsDownForLongerThanTheCooldown(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a", func(l *scale.Loop) { l.Policy.Min = 0 }).stop()
		w.settle(300, 3)
		w.fail("load", refuse)
		time.Sleep(3 * window)
		require.NotEmpty(t, w.reported("measure the load"))

		// The source returns without its data. The outage must not count as idle time.
		w.setLoad(0)
		w.fail("load", nil)
		time.Sleep(window - every)
		require.Empty(t, w.called(""))
		w.settle(300, 3)
	})
}

// https://github.com/kubernetes/autoscaler/issues/4115: a new leader forgets for how
// long a node was not needed, and waits for the whole time again.
func TestReportedAFailoverRestartsTheWindow(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		a := w.start("a")
		defer a.stop()
		defer w.start("b").stop()
		w.settle(300, 3)
		w.setLoad(100)
		fell := time.Now()
		time.Sleep(window / 2)
		a.kill() // which takes time, while its client tries to reach the lock service
		time.Sleep(time.Until(fell.Add(window - 2*every)))
		require.Equal(t, "b", w.lastDecision().by)
		require.Equal(t, scale.Stabilized, w.lastDecision().Rule, "b knows the earlier load")
		time.Sleep(3 * every)
		require.Equal(t, []string{"api-1"}, w.running())
	})
}

// https://github.com/kubernetes/autoscaler/issues/5048: an autoscaler that restarts
// after it has cordoned a node forgets it, and the node stays, unused.
func TestReportedARestartForgetsADrainingReplica(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		a := w.start("a")
		defer a.stop()
		w.settle(300, 3)
		w.fail("drain", only("a", hang))
		w.setLoad(200)
		w.until("a drain begins", func() bool { return len(w.called("drain api-3")) > 0 })
		a.kill()

		// The load has returned meanwhile, but the cordoned replica cannot serve it.
		w.setLoad(300)
		time.Sleep(window)
		defer w.start("a again").stop()
		w.until("it is replaced", func() bool { return slices.Equal(w.running(), []string{"api-1", "api-2", "api-4"}) })
		w.settle(300, 3)
	})
}
