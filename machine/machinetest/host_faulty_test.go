package machinetest_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
)

// hostFault is the one mistake of an asyncHost.
type hostFault int

const (
	noFault hostFault = iota
	sendsEarly
	repliesEarly
	appliesEarly
	holdsOnlyForItsOwnBatch
	syncCoversLaterBatches
	acknowledgesOnlyTheLast
	acknowledgesBackwards
	acknowledgesAtTheWrite
	neverAcknowledges
	neverCallsSynced
	buffersPastTheSync
	compactsFromDurableState
	keepsTheTornTail
	recoversRecordsTwice
	firesWhatHasExpired
	restartsWithoutStopping
	neverFires
	dropsWhenFull
	ignoresRefusals
	losesHeldReplies
	usesOneID
	countsIDsFromZero
	neverFlushes
	ignoresRecoverOutput
	keepsOldReplies
	neverSends
	neverApplies
	appliesTwice
	stepsTimersConcurrently
)

// hostOptions vary a correct host, or give it a fault.
type hostOptions struct {
	fault hostFault
	// rejectsWhenFull returns an error instead of waiting for the input queue.
	rejectsWhenFull bool
	// pause is called wherever a slow machine could delay the host.
	pause func(where string)
}

// asyncHost has one goroutine for the machine, one for the file, and one for
// each timer that expires.
type asyncHost struct {
	hostOptions
	env      machinetest.HostEnv
	requests chan request
	expired  chan expiry
	syncs    chan machine.Seq
	stop     chan struct{}
	running  sync.WaitGroup

	// mu guards batches, which wait for the writer.
	mu      sync.Mutex
	batches []batch
	wake    chan struct{}

	// These belong to the writer.
	file     *os.File
	storage  machine.Durable
	buffered []byte
	err      error

	// These belong to the loop.
	machine        machine.Machine
	out            machine.Output
	effects        machine.Queue
	issued, synced machine.Seq
	timers         map[machine.Timer]*time.Timer
	generations    map[machine.Timer]int
	lastID         machine.RequestID
	callers        map[machine.RequestID]chan response
}

type batch struct {
	seq     machine.Seq
	records []machine.Record
}

// expiry is stale if its timer has changed since that generation.
type expiry struct {
	timer      machine.Timer
	generation int
}

func (o hostOptions) start(env machinetest.HostEnv) (machinetest.Host, error) {
	if o.pause == nil {
		o.pause = func(string) {}
	}
	h := &asyncHost{
		hostOptions: o,
		env:         env,
		requests:    make(chan request, 64),
		expired:     make(chan expiry),
		syncs:       make(chan machine.Seq),
		stop:        make(chan struct{}),
		wake:        make(chan struct{}, 1),
		storage:     env.Protocol.Empty(env.ID),
		timers:      map[machine.Timer]*time.Timer{},
		generations: map[machine.Timer]int{},
		callers:     map[machine.RequestID]chan response{},
	}
	if err := h.open(); err != nil {
		return nil, err
	}
	h.machine = env.Protocol.Recover(env.ID, h.storage, &h.out)
	if h.fault != ignoresRecoverOutput {
		h.handleOutput()
	}
	h.running.Go(h.loop)
	h.running.Go(func() { h.err = h.writer() })
	return h, nil
}

func (h *asyncHost) open() error {
	file, length, err := openLog(h.env.Dir, h.env.Codec, h.storage)
	if err != nil {
		return err
	}
	h.file = file
	if h.fault == recoversRecordsTwice {
		for _, r := range h.storage.(machine.Summarized).Records() {
			if err := h.storage.Add(r); err != nil {
				return err
			}
		}
	}
	if h.fault == keepsTheTornTail {
		return nil
	}
	return file.Truncate(length)
}

func (h *asyncHost) Close() error {
	close(h.stop)
	h.running.Wait()
	return errors.Join(h.err, h.file.Close())
}

func (h *asyncHost) Request(ctx context.Context, op machine.Op) (machine.Result, error) {
	h.pause("request")
	r := request{op: op, response: make(chan response, 1)}
	if h.rejectsWhenFull || h.fault == dropsWhenFull {
		select {
		case h.requests <- r:
		default:
			if h.rejectsWhenFull {
				return nil, errors.New("overloaded")
			}
		}
	} else {
		select {
		case h.requests <- r:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	select {
	case response := <-r.response:
		h.pause("response")
		return response.result, response.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (h *asyncHost) loop() {
	for {
		select {
		case r := <-h.requests:
			h.pause("step")
			h.request(r)
		case e := <-h.expired:
			current := e.generation == h.generations[e.timer]
			if current || h.fault == firesWhatHasExpired {
				h.step(machine.Fire{Timer: e.timer})
			}
		case seq := <-h.syncs:
			h.acknowledge(seq)
		case <-h.stop:
			return
		}
		if h.fault != neverFlushes {
			h.step(machine.Flush{})
		}
	}
}

func (h *asyncHost) request(r request) {
	if h.fault != usesOneID || h.lastID == 0 {
		h.lastID++
	}
	id := h.lastID
	if h.fault == countsIDsFromZero {
		id--
	}
	h.callers[id] = r.response
	accepted := h.step(machine.Request{ID: id, Op: r.op})
	if !accepted && h.fault != ignoresRefusals {
		h.respond(id, response{err: errRefused})
	}
}

func (h *asyncHost) respond(id machine.RequestID, r response) {
	if caller, ok := h.callers[id]; ok {
		caller <- r
		delete(h.callers, id)
	}
}

func (h *asyncHost) step(in machine.Input) (accepted bool) {
	replies := slices.Clone(h.out.Replies)
	h.out.Reset()
	if h.fault == keepsOldReplies {
		h.out.Replies = replies
	}
	h.machine.Step(in, &h.out)
	accepted = !h.out.Empty()
	h.handleOutput()
	if seq := h.out.Seq; seq != 0 && h.fault == acknowledgesAtTheWrite {
		h.step(machine.Persisted{Seq: seq})
	}
	return accepted
}

func (h *asyncHost) handleOutput() {
	out := &h.out
	if len(out.Records) > 0 {
		h.issued = out.Seq
		h.mu.Lock()
		h.batches = append(h.batches, batch{out.Seq, slices.Clone(out.Records)})
		h.mu.Unlock()
		select {
		case h.wake <- struct{}{}:
		default:
		}
	}
	for _, change := range out.Timers {
		h.changeTimer(change)
	}
	h.ignoreAfter()
	h.effects.Add(out)
	h.executeReady()
}

// ignoreAfter has the faults that release effects without a sync.
func (h *asyncHost) ignoreAfter() {
	out := &h.out
	all := h.fault == holdsOnlyForItsOwnBatch && len(out.Records) == 0
	for i := range out.Sends {
		if all || h.fault == sendsEarly {
			out.Sends[i].After = 0
		}
	}
	for i := range out.Applies {
		if all || h.fault == appliesEarly {
			out.Applies[i].After = 0
		}
	}
	for i := range out.Replies {
		if all || h.fault == repliesEarly {
			out.Replies[i].After = 0
		}
	}
}

func (h *asyncHost) executeReady() {
	for e, ok := h.effects.Next(); ok; e, ok = h.effects.Next() {
		switch {
		case e.Kind == machine.SendEffect && h.fault != neverSends:
			h.env.Send(e.To, e.Message)
		case e.Kind == machine.ApplyEffect && h.fault != neverApplies:
			h.env.Apply(e.Command)
			if h.fault == appliesTwice {
				h.env.Apply(e.Command)
			}
		case e.Kind == machine.ReplyEffect:
			// Only the replies that wait for the third batch are lost.
			if h.fault != losesHeldReplies || e.After != 3 {
				h.respond(e.ID, response{result: e.Result})
			}
		}
	}
}

func (h *asyncHost) acknowledge(durable machine.Seq) {
	if h.fault == syncCoversLaterBatches {
		durable = h.issued
	}
	h.effects.Synced(durable)
	h.executeReady()

	var seqs []machine.Seq
	for h.synced < durable {
		h.synced++
		seqs = append(seqs, h.synced)
	}
	switch h.fault {
	case acknowledgesOnlyTheLast:
		seqs = seqs[len(seqs)-1:]
	case acknowledgesBackwards:
		slices.Reverse(seqs)
	case neverAcknowledges:
		seqs = nil
	}
	for _, seq := range seqs {
		h.step(machine.Persisted{Seq: seq})
	}
}

func (h *asyncHost) changeTimer(change machine.TimerChange) {
	timer := change.Timer
	if change.Stop || h.fault != restartsWithoutStopping {
		h.generations[timer]++
		if old := h.timers[timer]; old != nil {
			old.Stop()
		}
	}
	if change.Stop || h.fault == neverFires {
		return
	}
	e := expiry{timer, h.generations[timer]}
	duration, _ := h.env.Protocol.(machine.Timed).Timeout(timer)
	h.timers[timer] = time.AfterFunc(duration, func() {
		if h.fault == stepsTimersConcurrently {
			h.machine.Step(machine.Fire{Timer: timer}, new(machine.Output))
			return
		}
		h.pause("timer")
		select {
		case h.expired <- e:
		case <-h.stop:
		}
	})
}

// writer writes all waiting batches with one sync.
func (h *asyncHost) writer() error {
	for {
		select {
		case <-h.wake:
		case <-h.stop:
			return nil
		}
		h.mu.Lock()
		batches := h.batches
		h.batches = nil
		h.mu.Unlock()
		if len(batches) == 0 {
			continue
		}
		h.pause("write")
		for _, b := range batches {
			if err := h.write(b.records); err != nil {
				return err
			}
		}
		h.sync()
		select {
		case h.syncs <- batches[len(batches)-1].seq:
		case <-h.stop:
			return nil
		}
	}
}

// sync leaves out the real sync, which the check cannot see, to save time.
func (h *asyncHost) sync() {
	h.pause("sync")
	if h.fault != neverCallsSynced {
		h.env.Synced()
	}
}

func (h *asyncHost) write(records []machine.Record) error {
	before := h.storage.Clone()
	for _, r := range records {
		if err := h.storage.Add(r); err != nil {
			return err
		}
	}
	if _, compacts := records[0].(machine.Compaction); compacts {
		if h.fault == compactsFromDurableState {
			return h.rewrite(before)
		}
		return h.rewrite(h.storage)
	}
	encoded := appendRecords(nil, records)
	if h.fault == buffersPastTheSync {
		encoded, h.buffered = h.buffered, encoded
	}
	_, err := h.file.Write(encoded)
	return err
}

// rewrite replaces the log with the records of storage.
func (h *asyncHost) rewrite(storage machine.Durable) error {
	path := filepath.Join(h.env.Dir, "log")
	encoded := appendRecords(nil, storage.(machine.Summarized).Records())
	if err := os.WriteFile(path+".new", encoded, 0o600); err != nil {
		return err
	}
	h.sync()
	if err := errors.Join(h.file.Close(), os.Rename(path+".new", path)); err != nil {
		return err
	}
	var err error
	h.file, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	return err
}
