package etcdsnapshot

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// source is a snapshot file that is being read.
type source struct {
	path string
	// locked keeps etcd from opening the file meanwhile.
	locked *bolt.DB
	sum    []byte // SHA-256 of the database
}

// guarded turns the panics and memory faults of reading a corrupt database into
// errors.
func guarded(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil {
			err = corrupt("%v", cause)
		}
	}()
	return f()
}

func openDatabase(path string) (*bolt.DB, error) {
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return nil, errors.New("the file is in use: stop etcd, or use etcdctl snapshot save")
	} else if err != nil {
		return nil, fmt.Errorf("not an etcd snapshot, or truncated (%w): expected a file from etcdctl snapshot save", err)
	}
	return db, nil
}

// open checks the file. The caller must call close, even after an error.
func (s *source) open(skipHash bool, p *progress) error {
	file, err := os.Open(s.path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	info, err := file.Stat()
	if err != nil {
		return err
	}
	size := info.Size()
	if !info.Mode().IsRegular() || size == 0 {
		return errors.New("empty, or not a regular file: expected a file from etcdctl snapshot save")
	}
	if s.locked, err = openDatabase(s.path); err != nil {
		return err
	}
	hashed := size%512 == sha256.Size // a database consists of whole pages
	if hashed {
		size -= sha256.Size
	}
	p.begin("computing the checksum")
	hash := sha256.New()
	if _, err := io.CopyN(io.MultiWriter(hash, p), file, size); err != nil {
		return err
	}
	s.sum = hash.Sum(nil)
	stored, err := io.ReadAll(io.LimitReader(file, sha256.Size))
	if err != nil {
		return err
	}
	return s.locked.View(func(tx *bolt.Tx) error {
		switch {
		case tx.Size() > size:
			return fmt.Errorf("the snapshot is truncated: it has %d bytes, expected %d; save or copy it again", size, tx.Size())
		case hashed && !skipHash && !bytes.Equal(stored, s.sum):
			return corrupt("its SHA-256 is %x, expected %x", s.sum, stored)
		case tx.Bucket([]byte(keyBucket)) == nil || tx.Bucket([]byte(metaBucket)) == nil:
			return errors.New(`not an etcd snapshot: the bbolt database lacks the bucket "key" or "meta"`)
		case !hashed && !skipHash:
			return errors.New("the snapshot has no checksum, so it is truncated or a copy of member/snap/db: copy it again or, for such a copy, set --skip-hash-check")
		}
		return nil
	})
}

func (s *source) close() {
	if s.locked != nil {
		_ = s.locked.Close() // it was only read
	}
}

// windowBytes is how much is read through one memory mapping. Mapped pages
// count as resident memory until they are unmapped. Tests lower it.
var windowBytes = 8 << 20

// each passes the entries of a bucket to f, from the key from on, or all if
// from is nil. f may keep them. A missing bucket has no entries.
func (s *source) each(bucket string, from []byte, f func(key, value []byte) error) error {
	for more := true; more; {
		db, err := openDatabase(s.path)
		if err != nil {
			return err
		}
		more = false
		err = guarded(func() error {
			return db.View(func(tx *bolt.Tx) error {
				b := tx.Bucket([]byte(bucket))
				if b == nil {
					return nil
				}
				c, read := b.Cursor(), 0
				for key, value := c.Seek(from); key != nil; key, value = c.Next() {
					if bytes.Compare(key, from) < 0 || int64(len(key))+int64(len(value)) > min(tx.Size(), maxRecord) {
						return corrupt("entry %.20x of bucket %q is out of order or too large", key, bucket)
					}
					from = append(bytes.Clone(key), 0)
					if err := f(bytes.Clone(key), bytes.Clone(value)); err != nil {
						return err
					}
					if read += 64 + len(key) + len(value); read >= windowBytes {
						more = true
						break
					}
				}
				return nil
			})
		})
		if err := errors.Join(err, db.Close()); err != nil {
			return err
		}
	}
	return nil
}

// maxRecord bounds what a corrupt length can allocate. etcd advises against
// requests above 10 MiB.
const maxRecord = 256 << 20

// table returns a small bucket.
func (s *source) table(bucket string) (map[string][]byte, error) {
	all := map[string][]byte{}
	return all, s.each(bucket, nil, func(key, value []byte) error {
		all[string(key)] = value
		return nil
	})
}
