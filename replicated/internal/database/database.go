// Package database keeps the database of an rsm.Persistent application consistent
// with the log. At startup, it decides whether the node resumes from the database,
// overwrites it, or refuses to start. spec/resume specifies this.
package database

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
)

// retryPause is the time between two attempts to write a marker.
const retryPause = time.Second

// ErrMismatch is replicated.ErrDatabase.
var ErrMismatch = errors.New("the application's database does not match the data directory")

// Directory is the part of a host.Host that records facts about a group's database
// in the data directory.
type Directory interface {
	SetIncomplete(group uint64, incomplete bool) error
	ReadIncomplete(_ private.Key, group uint64) (bool, error)
	Discarded(group uint64) (string, error)
}

// Group is the part of a host.Group that a Database needs.
type Group interface {
	Storage() machine.Durable
	CreateBlob() (*blob.Writer, error)
	CommitBlob(w *blob.Writer, index uint64) (machine.Blob, error)
	ReleaseBlob(machine.Blob)
	Reseed([]machine.Record) error
	Fail(error)
}

// Hashes is the part of a compare.Monitor that stores the hashes of results.
type Hashes interface {
	AppendRecords(records []rsm.Record, saved, applied uint64) (_ []rsm.Record, last uint64)
	LoadRecords(record func(uint32) (string, error), applied uint64) (last uint64, err error)
}

// Config configures a Database.
type Config struct {
	GroupID uint64
	Logger  *slog.Logger
	App     rsm.Persistent
	// Limits must be valid.
	Limits rsm.Limits
	// Applier gets a replica of App from Resume.
	Applier   *applier.Applier
	Directory Directory
	Group     Group
	Hashes    Hashes
	// RequestState keeps the node from using the database until a snapshot has
	// replaced it.
	RequestState func(why error)
	// Sleep returns false once the node stops.
	Sleep func(time.Duration) bool
	// Resumed is reached when the node continues from the database.
	Resumed sched.Mark
}

// Database is the database of a persistent application.
type Database struct {
	rt     *sched.Scheduler
	config Config
	app    *recordingApp
}

// New returns a Database. Resume must be the first call.
func New(rt *sched.Scheduler, c Config) *Database {
	d := &Database{rt: rt, config: c}
	d.app = &recordingApp{Persistent: c.App, LogView: rsm.LogViewOf(c.App), config: &d.config}
	return d
}

// Sync makes the committed transactions durable. It may run beside Apply.
func (d *Database) Sync() error {
	var err error
	broken := d.config.Applier.Beside(func() { err = d.config.App.Sync() })
	if broken != nil {
		return broken
	}
	if err == nil {
		return nil
	}
	// The database may have dropped the writes, so a later sync would prove nothing.
	err = fmt.Errorf("replicated: group %d has stopped: sync the application's database: %w; "+
		"remove the cause and restart the node", d.config.GroupID, err)
	d.config.Group.Fail(err)
	return err
}

// FinishRestore makes a restored database durable, and then records that it is
// complete. The applier's lock is held.
func (d *Database) FinishRestore() error {
	if err := d.config.App.Sync(); err != nil {
		return err
	}
	return d.config.setIncomplete(false)
}

// setIncomplete sets or removes the marker of a restore. It waits while the node lacks disk
// space or descriptors, unless the node stops. The applier's lock is held.
func (c *Config) setIncomplete(incomplete bool) error {
	// Lacking reports the wait, and keeps new reads from waiting for the lock.
	lacking := &c.Applier.Lacking
	defer lacking.Store(lacking.Load())
	for warned := false; ; warned = true {
		err := c.Directory.SetIncomplete(c.GroupID, incomplete)
		if !shortage.Is(err) || errors.Is(err, metafile.ErrSync) {
			return err
		}
		cause, _, _ := strings.Cut(err.Error(), "\n") // the marker's copy has failed likewise
		problem := fmt.Sprintf("the node cannot restore a snapshot, so it applies no commands and serves no reads: %s; %s",
			cause, shortage.Remedy(err))
		lacking.Store(&problem)
		if !warned {
			c.Logger.Warn(problem, "group", c.GroupID)
		}
		if !c.Sleep(retryPause) {
			return err
		}
	}
}

// recordingApp is the application as the replica sees it. It makes two facts survive
// a restart: that a Restore has begun, and the hashes of the results.
type recordingApp struct {
	rsm.Persistent
	// LogView is that of the application, or nil.
	*rsm.LogView
	config *Config
	// saved is the index up to which the records have the hashes.
	saved uint64
	// restored means that Config.Hashes has those of a replaced state.
	restored bool
}

// ApplicationVersion implements rsm.Versioned.
func (a *recordingApp) ApplicationVersion() uint64 { return private.VersionOf(a.Persistent) }

// Restore marks the database as incomplete, until [Database.FinishRestore].
func (a *recordingApp) Restore(in io.Reader) error {
	// The mark cannot be a record, because the application may delete those.
	if err := a.config.setIncomplete(true); err != nil {
		return err
	}
	a.restored = true
	return a.Persistent.Restore(in)
}

// Commit adds the hashes of the transaction's results to its records.
func (a *recordingApp) Commit(records []rsm.Record) error {
	applied := a.config.Applier.Replica.Applied()
	if a.restored {
		// This transaction ends a Restore. An empty tail hides the earlier pages.
		var none resulthash.Window
		records = none.AppendRecords(records, a.saved, applied)
		a.saved = 0
		a.restored = false
	} else {
		records, a.saved = a.config.Hashes.AppendRecords(records, a.saved, applied)
	}
	return a.Persistent.Commit(records)
}

// loadHashes loads the hashes of a database that ends at applied.
func (a *recordingApp) loadHashes(applied uint64) (err error) {
	a.saved, err = a.config.Hashes.LoadRecords(a.Record, applied)
	return err
}
