package coordinator

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
)

const (
	walGroup     = 1
	segmentBytes = 1 << 20
)

// localStore keeps the ledger in a write-ahead log.
type localStore struct {
	rt        *sched.Scheduler
	wal       *wal.Log
	unlock    func() error
	seq       machine.Seq
	persisted chan struct{}
	summarize atomic.Bool
	failure   context.Context // its cause is the log's error

	mu     sync.Mutex
	ledger *ledger // of the durable records
}

// openLocal opens the log in the data directory. With existing, it creates none.
func openLocal(c Config, existing bool) (_ *localStore, err error) {
	defer func() { err = fileerr.Explain(err) }()
	folder := c.Folder
	if folder == nil {
		if folder, err = disk.OS(c.Dir); err != nil {
			return nil, err
		}
	}
	s := &localStore{rt: sched.Of(folder), persisted: make(chan struct{}, 1), ledger: newLedger()}
	if s.unlock, err = folder.Lock(); err != nil {
		return nil, err
	}
	if err := s.load(folder, existing); err != nil {
		if _, corrupt := errors.AsType[*wal.DamageError](err); corrupt && !existing {
			err = fmt.Errorf("%w; start on a backup or an empty directory, and resolve the transactions that are reported as unvouched", err)
		}
		return nil, errors.Join(err, s.unlock())
	}
	return s, nil
}

func (s *localStore) load(folder disk.Folder, existing bool) error {
	if _, err := metafile.Read(folder, "IDENTITY"); err == nil {
		return errors.New("it belongs to a node of a cluster: set Config.Replicated, or use another directory")
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	sub, err := folder.Sub("log")
	if err != nil {
		return err
	}
	failure, fail := context.WithCancelCause(context.Background())
	s.failure = failure
	s.wal, err = wal.Open(sub, wal.Options{
		SegmentBytes: segmentBytes,
		Existing:     existing,
		Persisted:    func(uint64, machine.Seq) { signal(s.persisted) },
		Failed:       fail,
		Summarize:    func(uint64) { s.summarize.Store(true) },
	})
	if err != nil {
		return err
	}
	if err := s.wal.Replay(walGroup, s.replay); err != nil {
		return errors.Join(err, s.wal.Close())
	}
	return nil
}

func (s *localStore) replay(b []byte) (err error) {
	if len(b) > 0 && b[0] == tagLedger {
		s.ledger, err = decodeLedger(b)
		return err
	}
	rs, err := decodeBatch(b)
	s.ledger.applyAll(rs)
	return err
}

func (s *localStore) write(ctx context.Context, rs batch) (string, error) {
	if s.summarize.Swap(false) {
		s.wal.Replace(walGroup, []machine.Record{s.ledger})
	}
	s.seq++
	s.wal.Append(walGroup, s.seq, []machine.Record{rs})
	if err := await(ctx, s.rt, s.persisted); err != nil {
		return "", outcome.Unknown(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ledger.applyAll(rs), nil
}

func (s *localStore) read(context.Context) (*ledger, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ledger.clone(), nil
}

func (s *localStore) health(context.Context) host.Health {
	h := host.Health{Ready: true, Log: s.wal.Stats()}
	if h.Log.Ahead != nil {
		h.Problems = append(h.Problems, shortage.Describe(h.Log.Ahead.Error(), shortage.Remedy(h.Log.Ahead), h.Log.Full != nil))
	}
	if h.Log.Corrupt {
		h.Problems = append(h.Problems, "the disk has corrupted the log: "+h.Log.Recovery)
	}
	return h
}

func (s *localStore) self() uint64                { return 0 }
func (s *localStore) isMember(uint64) bool        { return true }
func (s *localStore) Done() <-chan struct{}       { return s.failure.Done() }
func (s *localStore) Err() error                  { return context.Cause(s.failure) }
func (s *localStore) Close(context.Context) error { return errors.Join(s.wal.Close(), s.unlock()) }
