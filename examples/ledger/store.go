package ledger

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/tenet-go/tenet/rsm"
)

// CommitDelay is a good replicated.Config.CommitDelay for a Ledger. Each commit
// syncs the disk twice, so many commands should share one.
const CommitDelay = 20 * time.Millisecond

// Ledger is the state machine.
type Ledger struct {
	rsm.BatchOnly
	path    string
	db      *bolt.DB
	tx      *bolt.Tx // the open write transaction, or nil
	commits int
}

var _ interface {
	rsm.ConcurrentReader
	rsm.Digester
	rsm.Versioned
} = (*Ledger)(nil)

// Open opens or creates the database file. Call it before the node starts.
func Open(path string) (*Ledger, error) {
	l := &Ledger{path: path}
	if err := l.open(); err != nil {
		return nil, err
	}
	return l, nil
}

func (l *Ledger) open() error {
	// Do not set NoSync: a power loss could then corrupt the file, instead of
	// losing only the latest transactions.
	db, err := bolt.Open(l.path, 0o600, &bolt.Options{Timeout: time.Second, FreelistType: bolt.FreelistMapType, InitialMmapSize: mmapSize})
	if err != nil {
		return fmt.Errorf("ledger: open %s: %w", l.path, err)
	}
	err = db.Update(func(tx *bolt.Tx) (err error) {
		for _, name := range [][]byte{accounts, journal, records} {
			if err == nil {
				_, err = tx.CreateBucketIfNotExists(name)
			}
		}
		return err
	})
	if err = errors.Join(err, syncDirectory(l.path)); err != nil {
		return errors.Join(err, db.Close())
	}
	l.db = db
	return nil
}

// Close closes the database. Call it after the node has been closed. The
// commands of an open transaction are in the log, and are applied again.
func (l *Ledger) Close() (err error) {
	if l.tx != nil {
		err, l.tx = l.tx.Rollback(), nil
	}
	return errors.Join(err, l.db.Close())
}

// begin returns the open transaction, and starts one if there is none.
func (l *Ledger) begin() (_ *bolt.Tx, err error) {
	if l.tx == nil {
		l.tx, err = l.db.Begin(true)
	}
	return l.tx, err
}

// Commit implements rsm.Persistent.
func (l *Ledger) Commit(all []rsm.Record) error {
	tx, err := l.begin()
	if err != nil {
		return err
	}
	for _, r := range all {
		if err := tx.Bucket(records).Put(encode(uint64(r.Key)), []byte(r.Value)); err != nil {
			return err
		}
	}
	if l.commits++; l.commits%32 == 0 {
		releasePages(tx)
	}
	l.tx = nil
	return tx.Commit()
}

// Record implements rsm.Persistent.
func (l *Ledger) Record(key uint32) (value string, err error) {
	err = l.db.View(func(tx *bolt.Tx) error {
		value = string(tx.Bucket(records).Get(encode(uint64(key))))
		return nil
	})
	return value, err
}

// Sync has nothing to do, because each commit is durable.
func (*Ledger) Sync() error { return nil }

// ConcurrentReads marks that Balance uses a read transaction.
func (*Ledger) ConcurrentReads() {}

// Snapshot returns the database file as of now. bbolt reads it with system
// calls, so its pages do not add to the resident memory.
func (l *Ledger) Snapshot() io.WriterTo { return l.view((*bolt.Tx).WriteTo) }

// Digest returns the accounts and the journal. A snapshot would not do, because
// the layout of the file differs between replicas.
func (l *Ledger) Digest() io.WriterTo {
	return l.view(func(tx *bolt.Tx, w io.Writer) (size int64, err error) {
		out, keys := bufio.NewWriter(w), 0
		for _, name := range [][]byte{accounts, journal} {
			err := tx.Bucket(name).ForEach(func(key, value []byte) error {
				if keys++; keys%(1<<16) == 0 {
					releasePages(tx)
				}
				n, err := fmt.Fprintf(out, "%s %d %d %s%s", name, len(key), len(value), key, value)
				size += int64(n)
				return err
			})
			if err != nil {
				return size, err
			}
		}
		return size, out.Flush()
	})
}

// view is a read transaction that is written later, and then closed.
type view struct {
	tx    *bolt.Tx
	write func(*bolt.Tx, io.Writer) (int64, error)
}

func (l *Ledger) view(write func(*bolt.Tx, io.Writer) (int64, error)) io.WriterTo {
	tx, err := l.db.Begin(false)
	if err != nil {
		return rsm.FailedSnapshot(err)
	}
	return view{tx, write}
}

func (v view) WriteTo(w io.Writer) (int64, error) { return v.write(v.tx, w) }
func (v view) Close() error                       { return v.tx.Rollback() }

// Restore replaces the database file. It renames a complete copy, so that Open
// succeeds after a crash.
func (l *Ledger) Restore(snapshot io.Reader) error {
	file, err := os.OpenFile(l.path+".restore", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	// One large sync at the end would stall the write-ahead log on the same disk.
	for err == nil {
		if _, err = io.CopyN(file, snapshot, 4<<20); err == nil {
			err = file.Sync()
		}
	}
	if err == io.EOF { //nolint:errorlint // an error that wraps it means truncation
		err = file.Sync()
	}
	if err := errors.Join(err, file.Close(), l.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), l.path); err != nil {
		return err
	}
	return l.open()
}
