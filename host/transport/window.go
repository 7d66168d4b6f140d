package transport

import (
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Loss-based TCP fills the queue of a bottleneck, and the heartbeats of other
// connections then wait in that queue, possibly for seconds. So the sender of
// messages or parts limits its bytes in flight by the delay that they cause.
// It measures one way, so that traffic in the other direction does not slow it.
const (
	// unit is the number of bytes in which receipts and windows are counted.
	unit = 4 << 10
	// initialWindow, which is about that of TCP, and minWindow are in units.
	initialWindow = 4
	minWindow     = 2
	// targetDelay is the queueing delay that a connection may cause.
	targetDelay = 100 * time.Millisecond
	// probeInterval is how often a delayed connection drains, to distinguish a
	// queue from a long path. All connections of a node have the same intervals,
	// so those that share a bottleneck drain together.
	probeInterval = 10 * time.Second
	// probeTrips is the length of a probe. During the first round trip, other
	// connections may still drain.
	probeTrips = 2
	// persistInterval is how often one byte passes a full window. It replaces the
	// keep-alive frame, and draws a reset from a host that has restarted.
	persistInterval = 100 * time.Millisecond
)

// window limits the bytes in flight on one connection.
type window struct {
	rt      *sched.Scheduler
	closing <-chan struct{} // of the transport: what is left is written at once
	opened  chan struct{}   // has a value after a receipt
	began   time.Time

	mu        sync.Mutex
	ended     bool
	sent      int64 // bytes
	received  int64 // units
	size      int64 // units
	samples   []sample
	stalled   time.Duration // for how long the window has been full without a receipt
	pace      time.Duration // for each unit of the last sample
	base      time.Duration // the one-way delay without a queue, plus the offset of the clocks
	measured  bool          // a probe has set base
	probes    int           // round trips that are left with one unit in flight
	nextProbe time.Duration // the earliest time of one, since began
}

// sample is a write that has completed a unit, and so causes a receipt.
type sample struct {
	at            time.Time
	end, inFlight int64 // units
	probe         bool
}

func (t *Transport) newWindow() *window {
	return &window{rt: t.rt, closing: t.closing.Done(), opened: make(chan struct{}, 1), began: t.began, size: initialWindow}
}

// reserve waits until some of n bytes may be written, and returns how many. A
// nil window has no limit.
func (w *window) reserve(now time.Time, n int) (int, error) {
	if w == nil {
		return n, nil
	}
	if room, err := w.take(now, n); room > 0 || err != nil {
		return room, err
	}
	persist := w.rt.NewTimer(persistInterval)
	defer persist.Stop()
	for {
		select {
		case <-sched.Case(w.rt, w.opened):
		case <-sched.Case(w.rt, persist.C):
			return w.persist()
		case <-sched.Wait(w.rt, w.closing):
			return w.exceed(n), nil
		}
		if room, err := w.take(w.rt.Now(), n); room > 0 || err != nil {
			return room, err
		}
	}
}

// take counts as many of n bytes as fit into the window, and returns how many.
func (w *window) take(now time.Time, n int) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ended {
		return 0, net.ErrClosed
	}
	size := w.size
	if w.probes > 0 {
		size = 1
	}
	room := min(max((w.received+size)*unit-w.sent, 0), int64(n))
	if end := (w.sent + room) / unit; end > w.sent/unit {
		w.samples = append(w.samples, sample{now, end, end - w.received, w.probes > 0})
	}
	w.sent += room
	return int(room), nil
}

// persist lets one byte pass a full window. It fails if the peer has stopped
// reading. A window that has shrunk may stay full for long while the peer reads.
func (w *window) persist() (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stalled += persistInterval; w.stalled >= writeTimeout {
		return 0, os.ErrDeadlineExceeded
	}
	w.sent++
	return 1, nil
}

// exceed counts n bytes that do not fit into the window, and returns n.
func (w *window) exceed(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sent += int64(n)
	return n
}

// acknowledge handles the payload of a receipt.
func (w *window) acknowledge(payload []byte) error {
	received, arrived, err := decodeReceipt(payload)
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if received <= w.received || received > w.sent/unit {
		return fmt.Errorf("a receipt for %d units, expected more than %d and at most %d", received, w.received, w.sent/unit)
	}
	w.received, w.stalled = received, 0
	now, done := w.rt.Now(), 0
	for ; done < len(w.samples) && w.samples[done].end <= received; done++ {
		w.adapt(now, w.samples[done], arrived)
	}
	w.samples = w.samples[:copy(w.samples, w.samples[done:])]
	signal(w.opened)
	return nil
}

// adapt moves the window toward the size that causes targetDelay. arrived is
// the time in the sample's receipt. The window at most doubles in a round trip,
// and keeps its size while the connection is idle.
func (w *window) adapt(now time.Time, s sample, arrived time.Duration) {
	oneWay := arrived - s.at.Sub(w.began)
	if s.probe && w.probes == probeTrips {
		w.base, w.measured = oneWay, true
	}
	w.base = min(w.base, oneWay)
	trip := max(now.Sub(s.at), 1)
	if s.probe { // the whole window leaves at once after a probe, so it must fit
		w.size = max(min(w.size, w.fit(trip)), minWindow)
		w.probes--
		return
	}
	queueing := trip
	if w.measured {
		queueing = min(max(oneWay-w.base, 0), trip) // whatever the peer's clock does
	}
	w.pace = max(trip/time.Duration(s.inFlight), 1)
	fit := w.fit(trip - queueing)
	if queueing <= targetDelay {
		w.size = max(w.size, min(fit, 2*s.inFlight))
	} else {
		w.size = max(min(w.size, fit), minWindow)
	}
	if age := now.Sub(w.began); queueing > targetDelay/2 && age >= w.nextProbe {
		w.probes, w.nextProbe = probeTrips, (age/probeInterval+1)*probeInterval
	}
}

// fit returns the size that adds targetDelay to a round trip without a queue.
func (w *window) fit(trip time.Duration) int64 { return int64((trip+targetDelay)/w.pace) + 1 }

// bytes returns the size of the window.
func (w *window) bytes() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return int(min(w.size*unit, maxPayload))
}

// holds reports whether n bytes fit into the empty window.
func (w *window) holds(n int) bool { return n <= minWindow*unit || n <= w.bytes() }

// end makes reserve fail, because no more receipts will arrive.
func (w *window) end() {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
	signal(w.opened)
}
