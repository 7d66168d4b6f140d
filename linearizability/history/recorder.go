package history

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Recorder records the history of a live system. Each client goroutine uses its
// own Client. Recording an event costs two atomic operations on shared memory
// and no lock.
//
// Events are in the order in which they were recorded. So call Invoke before
// the call to the system, and OK, Fail or Info after it: the interval of the
// operation then covers the call.
type Recorder struct {
	start     time.Time
	clock     atomic.Int64 // events so far
	processes atomic.Int64

	mu      sync.Mutex
	clients []*Client
}

// NewRecorder returns a Recorder whose times count from now.
func NewRecorder() *Recorder { return &Recorder{start: time.Now()} }

// Client returns a new client with its own process number.
func (r *Recorder) Client() *Client {
	c := &Client{recorder: r, processes: []int64{r.processes.Add(1) - 1}}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.clients = append(r.clients, c)
	return c
}

// History returns the operations recorded so far. Operations in progress have
// an unknown outcome. No client may record at the same time.
func (r *Recorder) History() *History {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &History{Name: "recorder"}
	for _, c := range r.clients {
		h.Operations = append(h.Operations, c.operations...)
		for _, later := range c.processes[1:] {
			if h.SameClient == nil {
				h.SameClient = map[int64]int64{}
			}
			h.SameClient[later] = c.processes[0]
		}
	}
	slices.SortFunc(h.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
	return h
}

// Client records the operations of one client, for one goroutine at a time.
// After an operation of unknown outcome the client continues with a new process
// number, since that operation may still be running. It keeps any mutex that it
// holds; see [History.SameClient].
type Client struct {
	recorder   *Recorder
	processes  []int64 // the last one is current
	open       bool
	operations []Operation
}

// Invoke records that the client calls f with input. The key names the object;
// it is Nil if there is only one. Invoke panics if the client's previous
// operation has not been completed.
func (c *Client) Invoke(f string, key, input Value) {
	if c.open {
		panic("history: Client.Invoke while an operation is open: call OK, Fail or Info first")
	}
	c.open = true
	c.operations = append(c.operations, Operation{
		Process: c.processes[len(c.processes)-1], F: f, Key: key, Input: input,
		Call: c.recorder.clock.Add(1), Return: Never,
		CallTime: int64(time.Since(c.recorder.start)), ReturnTime: NoTime, Status: Info,
	})
}

// OK records that the operation took effect and returned output.
func (c *Client) OK(output Value) { c.complete(OK, output) }

// Fail records that the operation certainly did not take effect. When in doubt,
// use Info.
func (c *Client) Fail(output Value) { c.complete(Fail, output) }

// Info records that the outcome is unknown: the operation may have taken
// effect, or may still do so. Examples are a timeout and a broken connection.
func (c *Client) Info() {
	c.last().ReturnTime = int64(time.Since(c.recorder.start))
	c.processes = append(c.processes, c.recorder.processes.Add(1)-1)
}

func (c *Client) complete(s Status, output Value) {
	op := c.last()
	op.Return = c.recorder.clock.Add(1)
	op.ReturnTime = int64(time.Since(c.recorder.start))
	op.Status, op.Output = s, output
}

// last closes the open operation and returns it.
func (c *Client) last() *Operation {
	if !c.open {
		panic("history: completion without an operation: call Client.Invoke first")
	}
	c.open = false
	return &c.operations[len(c.operations)-1]
}
