package bolt

import (
	"errors"

	"go.etcd.io/bbolt"
)

var bucket = []byte("data")

// store is a bbolt database with its open transactions.
type store struct {
	path    string
	db      *bbolt.DB
	writer  *bbolt.Tx
	readers map[int]*bbolt.Tx
}

func (s *store) open() (err error) {
	// A commit that grows the memory map waits for all readers, which would
	// deadlock on one goroutine. So the map starts large enough.
	s.db, err = bbolt.Open(s.path, 0o600, &bbolt.Options{InitialMmapSize: 16 << 20, NoSync: true, NoGrowSync: true})
	if err != nil {
		return err
	}
	return s.db.Update(func(tx *bbolt.Tx) error { _, err := tx.CreateBucketIfNotExists(bucket); return err })
}

func (s *store) close() (err error) {
	for r := range s.readers {
		err = errors.Join(err, s.endRead(r))
	}
	if s.writer != nil {
		err = errors.Join(err, s.rollback())
	}
	return errors.Join(err, s.db.Close())
}

func (s *store) beginWrite() (err error)     { s.writer, err = s.db.Begin(true); return err }
func (s *store) put(k, v []byte) error       { return s.writer.Bucket(bucket).Put(k, v) }
func (s *store) delete(k []byte) error       { return s.writer.Bucket(bucket).Delete(k) }
func (s *store) commit() error               { tx := s.writer; s.writer = nil; return tx.Commit() }
func (s *store) rollback() error             { tx := s.writer; s.writer = nil; return tx.Rollback() }
func (s *store) beginRead(r int) (err error) { s.readers[r], err = s.db.Begin(false); return err }
func (s *store) endRead(r int) error         { defer delete(s.readers, r); return s.readers[r].Rollback() }
func (s *store) reopen() error               { return errors.Join(s.db.Close(), s.open()) }

// contents returns what a transaction sees, or nil for no transaction.
func contents(tx *bbolt.Tx) any {
	if tx == nil {
		return nil
	}
	all, c := map[string]string{}, tx.Bucket(bucket).Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		all[string(k)] = string(v)
	}
	return all
}
