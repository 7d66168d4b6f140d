package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/tla/internal/checkpoint"
)

// Checkpoints configures the checkpoints of a search. A checkpoint is one file
// with all that the search knows, and replaces the one before it atomically. The
// search writes one at intervals, when its context ends, and before it checks
// liveness. The last one stays even if the search has a verdict, so that the
// caller can first record that verdict, and then remove Result.Checkpoint.
//
// A resumed search has the same counts as an uninterrupted one, if it
// completes. With one worker, it also has the same counterexample. The
// interrupt itself may find a violation of liveness, which then is the verdict.
// After TLCSet("exit", TRUE), the last checkpoint stays.
//
// Computing the initial states, and the search for fair cycles, have no
// checkpoints of their own and start again. If an evaluation is still running 5
// seconds after the context has ended, the search ends with its previous
// checkpoint. If a queued state, or with liveness any state, contains an
// infinite set, the checkpoint is skipped with a message.
type Checkpoints struct {
	// Dir is the directory of the checkpoint. The search creates and locks it.
	// It must have a checkpoint if Recover is set, and none otherwise.
	Dir string
	// Interval is the time from the end of one checkpoint to the start of the
	// next; 0 stands for 30 minutes, as in TLC. If a checkpoint took longer than
	// that, the search goes on for as long as it took.
	Interval time.Duration
	// Recover resumes the search from the checkpoint. The specification and
	// Seed must be the same as before. The other options may differ, except
	// Workers if the specification has set registers with TLCSet.
	Recover bool
	// Notify, if it is not nil, receives a line of text for each checkpoint that
	// is written, skipped or recovered. No worker runs during the call.
	Notify func(line string)
}

const (
	defaultCheckpointInterval = 30 * time.Minute
	// interruptGrace is how long an evaluation may delay the last checkpoint.
	interruptGrace = 5 * time.Second
)

// keeper decides when a search writes and reads its checkpoint.
type keeper struct {
	Checkpoints
	s     *search
	store *checkpoint.Store
	timer *time.Timer
	// kept is the progress in the checkpoint: generated and queued states.
	kept [2]int64
	// unread is true while the checkpoint is not known to be this search's.
	unread bool
}

func newKeeper(s *search) (*keeper, error) {
	k := &keeper{Checkpoints: s.o.Checkpoints, s: s, unread: s.o.Checkpoints.Recover}
	if _, err := os.Stat(filepath.Join(k.Dir, checkpoint.Name)); k.Recover && err != nil {
		return nil, fmt.Errorf("no checkpoint in %s: %w; name the directory that the earlier run printed", k.Dir, err)
	}
	dir, err := disk.OS(k.Dir)
	if err == nil {
		k.store, err = checkpoint.Open(dir)
	}
	switch {
	case errors.Is(err, disk.ErrLocked):
		return nil, fmt.Errorf("cannot use the checkpoints in %s: %w; stop that process first", k.Dir, disk.ErrLocked)
	case err != nil:
		return nil, fmt.Errorf("cannot keep checkpoints in %s: %w; the directory must be writable", k.Dir, err)
	case k.store.Has() && !k.Recover:
		k.store.Close()
		return nil, fmt.Errorf("%s has a checkpoint already: recover from it, or remove it", k.Dir)
	}
	k.Interval = cmp.Or(k.Interval, defaultCheckpointInterval)
	k.timer = time.AfterFunc(k.Interval, func() { s.pause.Store(true) })
	return k, nil
}

// tend writes a checkpoint if one is due. If the context has ended, it then ends
// the search. No worker may run.
func (k *keeper) tend(ctx context.Context) {
	if !k.s.pause.Swap(false) && ctx.Err() == nil {
		return
	}
	begin := time.Now()
	k.save()
	k.timer.Reset(max(k.Interval, time.Since(begin))) // or a short interval would starve the search
	if ctx.Err() != nil {
		k.s.end(interrupted(ctx), false)
	}
}

func (k *keeper) progress() [2]int64 { return [2]int64{k.s.generated(), k.s.queue()} }

// save writes a checkpoint, unless it would be the same as the last one. A search
// that has stopped gets none: a worker may have left a state half expanded.
func (k *keeper) save() {
	s := k.s
	if s.stopped.Load() || k.progress() == k.kept {
		return
	}
	switch err := k.store.Save(s.save); {
	case errors.Is(err, errUnwritable):
		k.notify("No checkpoint was written: %v.", err)
	case err != nil:
		s.fail(fmt.Errorf("cannot write a checkpoint: %w; free space in %s, or move that directory", err, k.Dir))
	default:
		k.kept = k.progress()
		k.notify("Checkpoint written to %s: %s.", k.Dir, k.counts())
	}
}

// recover fills the search from the checkpoint.
func (k *keeper) recover(ctx context.Context) {
	s := k.s
	switch err := k.store.Load(ctx, s.restore); {
	case err == nil:
		k.kept, k.unread = k.progress(), false
		k.timer.Reset(k.Interval)
		k.notify("Recovered from %s: %s.", k.Dir, k.counts())
	case ctx.Err() != nil:
		s.end(interrupted(ctx), false)
	case errors.Is(err, checkpoint.ErrCorrupt):
		s.fail(fmt.Errorf("cannot recover the checkpoint in %s: %w; start the check again", k.Dir, err))
	default:
		s.fail(fmt.Errorf("cannot recover the checkpoint in %s: %w", k.Dir, err))
	}
}

func (k *keeper) counts() string {
	return fmt.Sprintf("%s distinct states found, %s left on queue", grouped(k.s.distinct()), grouped(k.s.queue()))
}

func (k *keeper) notify(format string, args ...any) {
	if k.Notify != nil {
		k.Notify(fmt.Sprintf(format, args...))
	}
}

// close unlocks the directory, and adds it to the search's result or error.
func (k *keeper) close(r *Result, err error) (*Result, error) {
	k.timer.Stop()
	defer k.store.Close()
	switch {
	case !k.store.Has():
	case err != nil && !k.unread:
		err = fmt.Errorf("%w; the search can be recovered from %s", err, k.Dir)
	case err != nil:
	case !k.unread || r.Verdict == Undecided:
		r.Checkpoint = k.Dir
	}
	return r, err
}
