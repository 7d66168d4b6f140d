// Package etcdsnapshot converts between etcd's snapshot files and the state of
// the key-value server.
//
// A snapshot file is a bbolt database followed by its SHA-256. The bucket "key"
// maps revisions to versions of keys. The server's own format has the versions
// from before the compaction in key order, so an import sorts them on disk, and
// an export sorts their keys. Only leases, users and roles are held
// in memory.
package etcdsnapshot

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"time"

	"github.com/tenet-go/tenet/lock"
)

// The buckets of etcd's database, and the keys in "meta" and "auth".
const (
	keyBucket    = "key"
	metaBucket   = "meta"
	leaseBucket  = "lease"
	alarmBucket  = "alarm"
	memberBucket = "members"
	authBucket   = "auth"
	userBucket   = "authUsers"
	roleBucket   = "authRoles"

	scheduledKey    = "scheduledCompactRev"
	finishedKey     = "finishedCompactRev"
	versionKey      = "storageVersion"
	authEnabledKey  = "authEnabled"
	authRevisionKey = "authRevision"
)

const ticksPerSecond = uint64(time.Second / lock.Tick)

func bigEndian(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

// revisionKey returns a key of the bucket "key". sub orders the changes of one
// revision.
func revisionKey(revision, sub uint64, deleted bool) []byte {
	b := binary.BigEndian.AppendUint64(append(bigEndian(revision), '_'), sub)
	if deleted {
		b = append(b, 't')
	}
	return b
}

func parseRevisionKey(b []byte) (revision uint64, deleted bool, err error) {
	deleted = len(b) == 18 && b[17] == 't'
	if len(b) != 17 && !deleted || b[8] != '_' || b[0] >= 0x80 {
		return 0, false, corrupt("%.20x is not a revision", b)
	}
	return binary.BigEndian.Uint64(b), deleted, nil
}

func corrupt(format string, args ...any) error {
	return fmt.Errorf("the snapshot is corrupt: %w; save or copy it again", fmt.Errorf(format, args...))
}

// progress logs the bytes that a phase has processed, and ends the work when
// its context is done.
type progress struct {
	ctx    context.Context
	logger *slog.Logger
	phase  string
	bytes  int64
	logged time.Time
}

func (p *progress) begin(phase string) { p.phase, p.bytes, p.logged = phase, 0, time.Now() }

func (p *progress) add(bytes int) error {
	if p.bytes += int64(bytes); time.Since(p.logged) >= 2*time.Second {
		p.logger.Info(p.phase, "MiB", p.bytes>>20)
		p.logged = time.Now()
	}
	return context.Cause(p.ctx)
}

// Write implements io.Writer with add.
func (p *progress) Write(b []byte) (int, error) { return len(b), p.add(len(b)) }
