package cluster

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// BackupFormat is the first line of a backup.
const BackupFormat = "tenet kv/cluster backup, format 1\n"

// Records follow. Each has a tag, a length of 4 bytes, a body, and the CRC-32C of
// all tags, lengths and bodies so far. A tag that is a kv.Consistency has keys, each
// with a list of values.
const (
	// tagHead and tagEnd have a BackupInfo in JSON. Only the latter has the counts.
	tagHead = 'h'
	tagEnd  = 'e'
	// tagFailure has the error that has ended the backup.
	tagFailure = 'f'

	// A record ends after recordBytes, and one key may take it up to maxRecord.
	recordBytes = 256 << 10
	maxRecord   = 256 << 20
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// BackupInfo describes a backup.
type BackupInfo struct {
	// Cluster and Application are those of the store's Config.
	Cluster     string `json:"cluster"`
	Application string `json:"application"`
	// Origin is a random ID of the backup, and Time is when it began.
	Origin string    `json:"origin"`
	Time   time.Time `json:"time"`
	// Limits are the memory limits of each shard.
	Limits kv.Limits `json:"limits"`
	// Keys counts the keys of each kv.Consistency. Leased counts the strong keys
	// that were left out because they had a lease.
	Keys   [3]uint64 `json:"keys"`
	Leased uint64    `json:"leased"`
}

// entry is a key with its siblings, or with its value if it is strong.
type entry struct {
	key    string
	values []string
}

// backupWriter keeps the first error, and writes nothing after it.
type backupWriter struct {
	w    io.Writer
	err  error
	sum  uint32
	info BackupInfo
	// pending has entries of one level.
	pending []byte
	level   kv.Consistency
}

func (w *backupWriter) record(tag byte, body []byte) {
	b := append(binary.BigEndian.AppendUint32([]byte{tag}, uint32(len(body))), body...)
	if w.sum = crc32.Update(w.sum, castagnoli, b); w.err == nil {
		_, w.err = w.w.Write(binary.BigEndian.AppendUint32(b, w.sum))
	}
}

func (w *backupWriter) flush() {
	if len(w.pending) > 0 {
		w.record(byte(w.level), w.pending)
		w.pending = w.pending[:0]
	}
}

func (w *backupWriter) add(level kv.Consistency, e entry) error {
	if level != w.level || len(w.pending) >= recordBytes {
		w.flush()
	}
	w.level, w.pending = level, wire.AppendStrings(wire.AppendString(w.pending, e.key), e.values)
	if w.info.Keys[level]++; len(w.pending) > maxRecord {
		return tooManySiblings(level, e)
	}
	return w.err
}

func tooManySiblings(level kv.Consistency, e entry) error {
	return fmt.Errorf("the %v key %.100q has %d siblings, which are too many or too large to restore: update the key", level, e.key, len(e.values))
}

// describe writes the head or the end.
func (w *backupWriter) describe(tag byte) error {
	text, err := json.Marshal(w.info)
	w.flush()
	w.record(tag, text)
	return errors.Join(err, w.err)
}

// CheckBackup reads a whole backup and verifies its checksums. If the backup is
// truncated or corrupt, the error matches [replicated.ErrBackup].
func CheckBackup(backup io.Reader) (BackupInfo, error) {
	return readBackup(backup, func(BackupInfo) error { return nil }, func(kv.Consistency, []entry) error { return nil })
}

// readBackup calls begin with the head, and load with the entries of each intact
// record.
func readBackup(backup io.Reader, begin func(BackupInfo) error, load func(kv.Consistency, []entry) error) (info BackupInfo, _ error) {
	in, offset := bufio.NewReader(backup), 0
	bad := func(format string, args ...any) error {
		return fmt.Errorf("%w: at byte %d: %s", replicated.ErrBackup, offset, fmt.Sprintf(format, args...))
	}
	var b bytes.Buffer // which grows only with the bytes that are there
	read := func(n int) error {
		_, err := io.CopyN(&b, in, int64(n))
		if errors.Is(err, io.EOF) {
			err = bad("the data ends early")
		}
		return err
	}
	if err := read(len(BackupFormat)); !strings.HasPrefix(BackupFormat, b.String()) {
		return info, bad("it begins with %q, expected %q", b.String(), BackupFormat)
	} else if err != nil {
		return info, err
	}
	var counts [3]uint64
	for sum := uint32(0); ; {
		offset += b.Len()
		b.Reset()
		if err := read(5); err != nil {
			return info, err
		}
		tag, length := b.Bytes()[0], binary.BigEndian.Uint32(b.Bytes()[1:])
		if length > maxRecord {
			return info, bad("a record has %d bytes, expected at most %d", length, maxRecord)
		}
		if err := read(int(length) + crc32.Size); err != nil {
			return info, err
		}
		record := b.Bytes()[:5+length]
		if sum = crc32.Update(sum, castagnoli, record); sum != binary.BigEndian.Uint32(b.Bytes()[len(record):]) {
			return info, bad("checksum mismatch")
		}
		switch body, first := record[5:], offset == len(BackupFormat); {
		case tag == tagFailure:
			return info, fmt.Errorf("%w: the node reports: %s", replicated.ErrBackup, body)
		case first && tag == tagHead, !first && tag == tagEnd:
			if err := json.Unmarshal(body, &info); err != nil {
				return info, bad("%v", err)
			}
			if first {
				if err := begin(info); err != nil {
					return info, err
				}
				continue
			}
			if _, err := in.ReadByte(); err == nil || counts != info.Keys {
				return info, bad("the end does not match the records, or is followed by more data")
			}
			return info, nil
		case first || tag > byte(kv.Eventual):
			return info, bad("unexpected record of kind %d", tag)
		default:
			var entries []entry
			r := wire.NewReader(body)
			for r.More() && !r.Failed() {
				e := entry{r.String("key"), readStrings(r)}
				if entries = append(entries, e); len(e.values) == 0 || tag == byte(kv.Strong) && len(e.values) > 1 {
					r.Fail("a key has %d values", len(e.values))
				}
			}
			if counts[tag] += uint64(len(entries)); r.End() != nil || len(entries) == 0 {
				return info, bad("invalid keys: %v", r.End())
			}
			if err := load(kv.Consistency(tag), entries); err != nil {
				return info, err
			}
		}
	}
}
