package contract

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

const (
	// largeValue takes copyTime on the slow link.
	largeValue = 1 << 20
	copyTime   = 15 * time.Second
	// drainSlack covers the 256 KiB in a connection's buffers, which take 4 s, and the
	// probes that time out meanwhile.
	drainSlack = 8 * time.Second
	// abandoned is how many calls time out.
	abandoned = 32
	// longestRecovery is the time of all their responses, and some more.
	longestRecovery = 10 * time.Minute
)

// abandonedCalls lets calls with large responses time out on slow links. A response that
// has begun must be finished, but the others must not delay later calls.
func (t *trial) abandonedCalls() {
	t.begin()
	defer t.undisturbed()()
	t.demandService(service.Available)
	t.pause()
	defer func() { t.paused = false }()

	call, timeout := t.work.Fetch, pick(t, callTimeout, callTimeout/4)
	if call != nil {
		t.fill(largeValue, largeValue)
		t.Sleep(5 * time.Second) // the value reaches all replicas
		t.awaitCopies()
	} else {
		// The service has no large responses, so its calls time out only if they are hasty.
		call, timeout = t.work.Probes()[0].Call, t.run.Duration("latency")+time.Millisecond
	}

	follower := pick(t, without(t.healthy(), t.leader(t.someone()))...) // a leader's calls may cross no link
	for _, p := range t.outside {
		t.abandon(p.client, call, timeout)
	}
	// A node that receives a large result falls behind meanwhile. With drawn settings, bft's
	// log is so short that it then needs a snapshot, which takes the time of several values.
	if t.d.OnLog || len(t.outside) == 0 || t.run.Setting("tuning") == "default" {
		t.abandon(follower.client(), call, timeout)
	}
}

// abandon makes calls that time out while the links are slow.
func (t *trial) abandon(c *service.Client, call service.Call, timeout time.Duration) {
	t.bandwidth = largeValue / int(copyTime/time.Second)
	t.wire()
	concurrent := pick(t, 1, 8, abandoned)
	t.tell("abandoned-calls", "%s makes %d calls, %d at a time, with a timeout of %v, at %d bytes a second",
		c.Name, abandoned, concurrent, timeout, t.bandwidth)
	for range abandoned / concurrent {
		t.Together(concurrent, func(int) { t.count(t.call(c, timeout, failoverBound, call)) })
	}
	t.demandRecovery(c)

	t.bandwidth = 0
	t.wire()
	t.Sleep(drainSlack)
}

// demandRecovery demands that a client is served within the time of one large value. Small
// calls may overtake a backlog, so a large one must get through too, in its own time more.
func (t *trial) demandRecovery(c *service.Client) {
	begun := t.Elapsed()
	demand := func(what string, bound time.Duration, call func() error) {
		// It waits beyond the bound, so that a failure shows the time.
		err := t.run.Within(longestRecovery, call)
		took := (t.Elapsed() - begun).Round(100 * time.Millisecond)
		t.Logf("RECOVERY of %s at %s takes %v", what, c.Name, took)
		switch {
		case err != nil:
			err = fmt.Errorf("%s at %s still fail %v after the callers have given up: %w", what, c.Name, took, err)
		case took > bound:
			err = fmt.Errorf("%s at %s succeed only %v after the callers have given up, expected at most %v", what, c.Name, took, bound)
		}
		t.demand(service.Overload, "abandoned calls cost nothing", err)
	}
	demand("small calls", copyTime+drainSlack, func() error { return t.probeAll(c) })
	if t.work.Fetch != nil {
		demand("large calls", 2*copyTime+drainSlack, func() error { return t.call(c, 4*copyTime, deadlineSlack, t.work.Fetch) })
	}
}
