package settings

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
)

// File is the content of the settings file.
type File struct {
	Host   Values            `json:"host,omitempty"`
	Groups map[uint64]Values `json:"groups,omitempty"`
	// Provisional means that a service has failed to start before the directory had
	// any data. So the next start may correct it.
	Provisional bool `json:"provisional,omitempty"`
}

// Read reads the settings file, which may be missing.
func Read(dir disk.Folder) (File, error) {
	var f File
	err := layout.ReadJSON(dir, layout.SettingsFile, &f)
	return f, err
}

// Write replaces the settings file durably.
func Write(dir disk.Folder, f File) error {
	if err := metafile.WriteJSON(dir, layout.SettingsFile, f); err != nil {
		return fmt.Errorf("host: store the settings: %w", err)
	}
	return nil
}

// clone returns a deep copy without nil maps.
func (f File) clone() File {
	groups := map[uint64]Values{}
	for group, values := range f.Groups {
		groups[group] = values.With(nil)
	}
	return File{Host: f.Host.With(nil), Groups: groups, Provisional: f.Provisional}
}

// Config connects a Store to its host.
type Config struct {
	Dir    disk.Folder
	Life   *lifecycle.Lifecycle
	Logger *slog.Logger
	// HasRecords reports whether any group has records in the log.
	HasRecords func() bool
}

// Store is the settings file of an open data directory. It is safe for concurrent use.
type Store struct {
	rt     *sched.Scheduler
	config Config

	// starting guards the next two fields, and is held while they cause a write.
	starting sync.Mutex
	// adopted names the settings that a directory with data has adopted at this start.
	adopted []string
	// unused means that the directory has no data, and no group has started.
	unused bool

	// writing is held while the file is changed. Nothing waits for the disk with mu
	// held.
	writing sync.Mutex
	mu      sync.Mutex
	// durable is replaced as a whole: its maps never change.
	durable File
}

// Open reads the settings file.
func Open(rt *sched.Scheduler, c Config) (*Store, error) {
	f, err := Read(c.Dir)
	if err != nil {
		return nil, err
	}
	return &Store{rt: rt, config: c, durable: f}, nil
}

func (s *Store) current() File {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.durable
}

// update changes the file durably. change gets a copy without nil maps.
func (s *Store) update(change func(*File)) error {
	s.rt.Lock(&s.writing)
	defer s.writing.Unlock()
	if err := s.config.Life.Err(); errors.Is(err, lifecycle.ErrClosed) {
		return err // the data directory may be unlocked
	}
	next := s.current().clone()
	change(&next)
	if err := Write(s.config.Dir, next); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.durable = next
	return nil
}

// Group returns the stored settings of a group, or nil. The caller must not change
// them.
func (s *Store) Group(group uint64) Values { return s.current().Groups[group] }

// AddToGroup stores settings of a group.
func (s *Store) AddToGroup(group uint64, values Values) error {
	return s.update(func(f *File) { f.Groups[group] = f.Groups[group].With(values) })
}

// RemoveGroup removes all settings of a group.
func (s *Store) RemoveGroup(group uint64) error {
	return s.update(func(f *File) { delete(f.Groups, group) })
}

// All returns a copy of all stored settings. Those of a group are named
// "group ID: NAME".
func (s *Store) All() Values {
	f := s.current()
	all := f.Host.With(nil)
	for group, values := range f.Groups {
		for name, value := range values {
			all[qualifiedName(group, name)] = value
		}
	}
	return all
}

// Forget removes a setting. name is a key of All.
func (s *Store) Forget(name string) error {
	all := s.All()
	if _, ok := all[name]; !ok {
		return fmt.Errorf("host: the data directory has no setting %q, expected one of %q",
			name, slices.Sorted(maps.Keys(all)))
	}
	return s.update(func(f *File) {
		delete(f.Host, name)
		for group, values := range f.Groups {
			maps.DeleteFunc(values, func(own, _ string) bool { return qualifiedName(group, own) == name })
		}
	})
}

func qualifiedName(group uint64, name string) string {
	return fmt.Sprintf("group %d: %s", group, name)
}
