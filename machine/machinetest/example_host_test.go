package machinetest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
)

// A host in the style of etcd's Ready loop: one goroutine steps the machine,
// writes the records, and syncs them.
func ExampleCheckHost() {
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = os.RemoveAll(dir) }()

	err = machinetest.CheckHost(dir, func(env machinetest.HostEnv) (machinetest.Host, error) {
		return startHost(hostConfig{
			ID:       env.ID,
			Protocol: env.Protocol, // in production: from raft.New
			Codec:    env.Codec,    // raft.Codec
			Dir:      env.Dir,
			Send:     env.Send,   // the transport
			Apply:    env.Apply,  // the application
			Synced:   env.Synced, // a function that does nothing
		})
	})
	fmt.Println(err)
	// Output: <nil>
}

type hostConfig struct {
	ID       machine.NodeID
	Protocol machine.Protocol
	Codec    machine.Codec
	Dir      string
	Send     func(machine.NodeID, machine.Message)
	Apply    func(machine.Command)
	Synced   func()
}

var (
	errRefused = errors.New("the machine refused the request")
	errStopped = errors.New("the host has stopped")
)

type request struct {
	op       machine.Op
	response chan response // has room for the response
}

type response struct {
	result machine.Result
	err    error
}

// simpleHost runs a machine on one goroutine. It receives no messages, since
// the check sends none.
type simpleHost struct {
	config   hostConfig
	requests chan request
	stop     chan struct{}
	stopped  chan struct{}
	err      error // why the loop ended

	file    *os.File
	machine machine.Machine
	out     machine.Output
	effects machine.Queue
	// unwritten has the encoded records of the batches after synced, up to issued.
	unwritten      []byte
	issued, synced machine.Seq
	deadlines      map[machine.Timer]time.Time
	callers        map[machine.RequestID]chan response
}

func startHost(c hostConfig) (*simpleHost, error) {
	storage := c.Protocol.Empty(c.ID)
	file, length, err := openLog(c.Dir, c.Codec, storage)
	if err != nil {
		return nil, err
	}
	// The next append must not follow an incomplete record. The sync makes
	// durable what a killed process had only written.
	if err := errors.Join(file.Truncate(length), file.Sync()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	c.Synced()
	h := &simpleHost{
		config:    c,
		requests:  make(chan request),
		stop:      make(chan struct{}),
		stopped:   make(chan struct{}),
		file:      file,
		deadlines: map[machine.Timer]time.Time{},
		callers:   map[machine.RequestID]chan response{},
	}
	h.machine = c.Protocol.Recover(c.ID, storage, &h.out)
	go func() {
		defer close(h.stopped)
		h.handleOutput()
		h.err = h.run()
	}()
	return h, nil
}

func (h *simpleHost) run() error {
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case r := <-h.requests:
			h.request(r)
		case <-ticker.C:
			h.fireTimers()
		case <-h.stop:
			return nil
		}
		h.step(machine.Flush{})
		// A Persisted step may write another batch.
		for h.synced < h.issued {
			if err := h.sync(); err != nil {
				return err // a failed write is never retried
			}
		}
	}
}

func (h *simpleHost) step(in machine.Input) {
	h.out.Reset()
	h.machine.Step(in, &h.out)
	h.handleOutput()
}

func (h *simpleHost) handleOutput() {
	if len(h.out.Records) > 0 {
		h.unwritten = appendRecords(h.unwritten, h.out.Records)
		h.issued = h.out.Seq
	}
	h.changeTimers(h.out.Timers)
	h.effects.Add(&h.out)
	h.executeReady()
}

func (h *simpleHost) sync() error {
	written := h.issued
	if _, err := h.file.Write(h.unwritten); err != nil {
		return err
	}
	h.unwritten = h.unwritten[:0]
	if err := h.file.Sync(); err != nil {
		return err
	}
	h.config.Synced() // for the check

	h.effects.Synced(written)
	h.executeReady()
	for h.synced < written {
		h.synced++
		h.step(machine.Persisted{Seq: h.synced})
	}
	return nil
}

func (h *simpleHost) executeReady() {
	for e, ok := h.effects.Next(); ok; e, ok = h.effects.Next() {
		switch e.Kind {
		case machine.SendEffect:
			h.config.Send(e.To, e.Message)
		case machine.ApplyEffect:
			h.config.Apply(e.Command)
		case machine.ReplyEffect:
			h.respond(e.ID, response{result: e.Result})
		}
	}
}

func (h *simpleHost) request(r request) {
	// A counter would start again after a crash, and a late reply to an old Raft
	// read could then confirm a new one.
	id := machine.RequestID(1 + rand.Uint64N(math.MaxUint64))
	h.callers[id] = r.response
	h.step(machine.Request{ID: id, Op: r.op})
	if h.out.Empty() {
		h.respond(id, response{err: errRefused})
	}
}

func (h *simpleHost) respond(id machine.RequestID, r response) {
	if caller, ok := h.callers[id]; ok {
		caller <- r
		delete(h.callers, id)
	}
}

func (h *simpleHost) changeTimers(changes []machine.TimerChange) {
	for _, change := range changes {
		if change.Stop {
			delete(h.deadlines, change.Timer)
			continue
		}
		// With equal timeouts, Raft nodes would keep splitting their votes.
		least, most := h.config.Protocol.(machine.Timed).Timeout(change.Timer)
		h.deadlines[change.Timer] = time.Now().Add(least + rand.N(most-least+1))
	}
}

func (h *simpleHost) fireTimers() {
	// If a step stops a timer, the range no longer produces it.
	for timer, deadline := range h.deadlines {
		if time.Now().After(deadline) {
			delete(h.deadlines, timer)
			h.step(machine.Fire{Timer: timer})
		}
	}
}

func (h *simpleHost) Request(ctx context.Context, op machine.Op) (machine.Result, error) {
	r := request{op: op, response: make(chan response, 1)}
	select {
	case h.requests <- r:
	case <-h.stopped:
		return nil, errStopped
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	select {
	case response := <-r.response:
		return response.result, response.err
	case <-h.stopped:
		return nil, errStopped
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (h *simpleHost) Close() error {
	close(h.stop)
	<-h.stopped
	return errors.Join(h.err, h.file.Close())
}

// appendRecords puts one byte of length before each record, which is enough for
// the probe. A real log also needs longer records, checksums, and a sync of the
// directory.
func appendRecords(b []byte, records []machine.Record) []byte {
	for _, r := range records {
		encoded := r.AppendTo(nil)
		b = append(b, byte(len(encoded)))
		b = append(b, encoded...)
	}
	return b
}

// openLog adds the log's complete records to storage, and returns their length.
func openLog(dir string, codec machine.Codec, storage machine.Durable) (file *os.File, length int64, err error) {
	file, err = os.OpenFile(filepath.Join(dir, "log"), os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	if err != nil {
		return nil, 0, err
	}
	rest, err := io.ReadAll(file)
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	for len(rest) > 0 && len(rest) > int(rest[0]) {
		end := 1 + int(rest[0])
		record, err := codec.DecodeRecord(rest[1:end])
		if err == nil {
			err = storage.Add(record)
		}
		if err != nil {
			return nil, 0, errors.Join(err, file.Close())
		}
		rest = rest[end:]
		length += int64(end)
	}
	return file, length, nil
}
