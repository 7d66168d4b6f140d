package machinetest

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/tenet-go/tenet/machine"
)

// HostEnv is what [CheckHost] gives to the host under test at each start. Its
// functions may be called from any goroutine.
type HostEnv struct {
	// ID is the node that the host runs.
	ID machine.NodeID
	// Protocol is the probe, which the host runs in place of its usual
	// protocol. It is [machine.Timed], and its storage is [machine.Summarized].
	Protocol machine.Protocol
	// Codec decodes the probe's records and messages.
	Codec machine.Codec
	// Dir is the data directory, which exists. It is empty at the first start,
	// and has what the last crash left at the later ones. It may hold up to
	// 512 MiB.
	Dir string
	// Send replaces the host's network. It does not block.
	Send func(to machine.NodeID, m machine.Message)
	// Apply replaces the host's application. It does not block.
	Apply func(machine.Command)
	// Synced must be called right after every successful sync of a file or
	// directory in Dir, before the host acts on that sync. It blocks for a
	// while, and the sync counts as running until it returns.
	Synced func()
}

// Host is a running host under test.
type Host interface {
	// Request steps the machine with a [machine.Request] for op, and returns
	// the result of the machine's reply. It returns an error if the machine
	// refuses the request, the host cannot take it, or ctx ends. It must have
	// no timeout of its own, and is called concurrently.
	Request(ctx context.Context, op machine.Op) (machine.Result, error)
	// Close returns when the host has stopped and closed its files.
	Close() error
}

// ErrUndecided means that [CheckHost] could not finish, and has no evidence of
// a broken duty. Usually the host has omitted something, which cannot be
// distinguished from a long stall. The error says what was missing.
var ErrUndecided = errors.New("machinetest: undecided")

// CheckHost checks that a host and its storage do their duties toward a
// machine. It returns nil, or an error with the first broken duty, the
// evidence, and the remedy. Each call of start must start the host afresh,
// on the files in [HostEnv.Dir]. That directory is created inside dir:
//
//	err := machinetest.CheckHost(t.TempDir(), start)
//
// The host runs a probe protocol, which watches its inputs and effects. Every
// sync is slow. Four crashes put the directory back to its content at a sync,
// in one case with half of a later append. The check takes a few seconds.
//
// A slow machine causes no accusation, because a verdict rests on the order of
// events. The exception is a request without a response. It counts as dropped
// once the host has served 100 later ones, one after the other, over at least
// 10 s. After a minute without any other event that it waits for, CheckHost
// returns [ErrUndecided].
//
// CheckHost takes the host's word that a call of Synced follows a real sync of
// the right file. It does not see failed writes, blobs, clock readings, the
// transport, or code that is specific to one protocol.
// [docs/build/own-host.md] has the duties and the limits.
//
// These are the typical causes of its errors:
//
//   - "message", "command" or "reply before its sync": After is ignored, or a
//     sync is taken to cover later writes.
//   - "acknowledgment before its sync", or "out of order": Persisted follows
//     the write, or comes once for several batches.
//   - "lost record", "records out of order", "failed recovery": an unflushed
//     buffer, a bad compaction, an unsynced rename, or an append after an
//     incomplete write.
//   - "stopped timer fired", "timer fired twice": an expiry was already queued
//     when a step changed the timer.
//   - "dropped request", "wrong reply", "invalid request ID": a full queue, an
//     ignored refusal, no Flush, a reused ID, or the ID 0.
//   - "skipped command", "repeated command": the output of Recover or Persisted
//     is ignored, or executed twice.
//
// [docs/build/own-host.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/own-host.md
func CheckHost(dir string, start func(HostEnv) (Host, error)) error {
	if start == nil {
		return errors.New("machinetest: start is nil, expected a function that starts the host")
	}
	// A crash deletes files, so the check keeps out of what the caller has.
	dataDir, err := os.MkdirTemp(dir, "host")
	if err != nil {
		return fmt.Errorf("machinetest: create the data directory: %w", err)
	}
	monitor := newMonitor(dataDir)
	for _, plan := range plans {
		if err := runIncarnation(monitor, start, plan); err != nil {
			return err
		}
		monitor = monitor.next(plan.crash)
		if err := monitor.durable.restore(dataDir); err != nil {
			return undecided("cannot restore the data directory after Close: %w", err)
		}
	}
	// This start only shows what the last crash has left.
	return runIncarnation(monitor, start, plan{})
}

// runIncarnation starts the host, follows the plan, and closes the host.
func runIncarnation(m *monitor, start func(HostEnv) (Host, error), p plan) error {
	host, err := start(m.env())
	if err != nil {
		return m.startFailed(err)
	}
	if host == nil {
		return errors.New("machinetest: start returned neither a host nor an error")
	}
	ctx, cancel := context.WithCancel(context.Background())
	d := &driver{monitor: m, host: host, ctx: ctx}
	err = d.follow(p)

	// The host is closed gracefully even after a crash. The monitor ignores
	// what it does from here on, and its writes are undone.
	failure := m.end()
	cancel()
	closeErr := host.Close()
	callersLeft := d.awaitCallers()
	switch {
	case failure != nil:
		return failure
	case err != nil:
		return err
	case closeErr != nil:
		return undecided("Close failed: %w", closeErr)
	case !callersLeft:
		return undecided("Request did not return after its context ended and the host was closed")
	}
	return nil
}

// broken returns the error for a duty that the host has broken.
func broken(duty, evidence, remedy string) error {
	return fmt.Errorf("machinetest: %s: %s. %s", duty, evidence, remedy)
}

func undecided(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrUndecided, fmt.Errorf(format, args...))
}
