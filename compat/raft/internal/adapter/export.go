package adapter

import (
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/storage"
	"github.com/tenet-go/tenet/replicated"
)

// logsPerCall is how many logs share one call of StoreLogs.
const logsPerCall = 256

// Export implements raft.ExportAdapter.
//
// It stores the commands, then the configuration, and the snapshot last. So NewRaft takes no part
// of an export for the whole: it finds no members, or a log that follows no snapshot.
func Export(servers []Server, hints []raft.Server, to storage.Stores) (raft.Configuration, error) {
	if err := checkEmpty(to); err != nil {
		return raft.Configuration{}, err
	}
	sources, err := inspect(servers)
	if err != nil {
		return raft.Configuration{}, err
	}
	e := export{newest: sources[0], to: to}
	for _, s := range sources[1:] {
		if (s.Snapshots == nil) != (e.newest.Snapshots == nil) {
			return raft.Configuration{}, errors.New("only some servers have Snapshots, expected it for all or for none")
		}
		e.others = append(e.others, s.Node)
	}
	if e.own, err = e.newest.ownSnapshot(); err != nil {
		return raft.Configuration{}, err
	}

	state, err := e.storeCommands()
	if err != nil {
		return raft.Configuration{}, err
	}
	members, err := configuration(sources, state, hints)
	if err != nil {
		return raft.Configuration{}, err
	}
	last := &raft.Log{Index: state.Index + 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members)}
	if err := errors.Join(e.add(last), e.flush()); err != nil {
		return raft.Configuration{}, err
	}
	return members, e.storeSnapshot(members)
}

// export is one call of Export.
type export struct {
	newest source
	others []replicated.Config
	to     storage.Stores
	// own is the snapshot in the application's store, unless the node's is later.
	own *raft.SnapshotMeta
	// snapshot has the index and the term of the snapshot that is exported. Without one, Term is 0.
	snapshot raft.SnapshotMeta
	// shift is 1 if that snapshot precedes the first command, and else 0. It may have loaded data,
	// and a snapshot at index 0 would count as none. So all indexes then rise by one.
	shift uint64
	// term is that of the last log.
	term     uint64
	unstored []*raft.Log
}

// storeCommands stores the commands after the snapshot, and returns the state after all.
func (e *export) storeCommands() (header, error) {
	begin := func(index, term uint64) {
		e.snapshot = raft.SnapshotMeta{Index: index, Term: max(term, 1)}
		e.term = e.snapshot.Term
		e.shift = 1 - min(index, 1)
	}
	if e.own != nil {
		begin(e.own.Index, e.own.Term)
	}
	r := newReader()
	r.onSnapshot = func(index, term uint64, _ io.Reader) error {
		// At the same index, the store may have data that was loaded outside the log.
		if e.own == nil || e.own.Index < index {
			e.own = nil
			begin(index, term)
		}
		return nil
	}
	r.onLog = func(log *raft.Log) error {
		if log.Index <= e.snapshot.Index {
			return nil
		}
		log.Index += e.shift
		return e.add(log)
	}
	if err := replay(r, e.newest, e.others); err != nil {
		return header{}, err
	}
	if e.snapshot.Index > r.state.Index {
		return header{}, fmt.Errorf("a snapshot has %d commands, but the log only %d: the data directories are older copies, so check the paths",
			e.snapshot.Index, r.state.Index)
	}
	r.state.Index += e.shift
	e.snapshot.Index += e.shift
	return r.state, nil
}

func (e *export) add(log *raft.Log) error {
	// The adapter's terms have begun again after a restore, but those of a log must not fall.
	e.term = max(e.term, log.Term, 1)
	log.Term = e.term
	e.unstored = append(e.unstored, log)
	if len(e.unstored) < logsPerCall {
		return nil
	}
	return e.flush()
}

func (e *export) flush() error {
	logs := e.unstored
	e.unstored = nil
	if len(logs) == 0 {
		return nil
	}
	if err := e.to.Logs.StoreLogs(logs); err != nil {
		return fmt.Errorf("store the logs from index %d: %w", logs[0].Index, err)
	}
	return nil
}

func (e *export) storeSnapshot(members raft.Configuration) error {
	if e.snapshot.Index == 0 {
		return nil // the log begins with the first command
	}
	save := func(_, _ uint64, data io.Reader) error {
		return saveSnapshot(e.to, e.snapshot.Index, e.snapshot.Term, members, data)
	}
	if e.own == nil {
		r := newReader()
		r.onSnapshot = save
		r.onLog = func(*raft.Log) error { return nil }
		return replay(r, e.newest, e.others)
	}
	_, data, err := e.newest.Snapshots.Open(e.own.ID)
	if err != nil {
		return fmt.Errorf("open the snapshot %s: %w", e.own.ID, err)
	}
	return errors.Join(save(0, 0, data), data.Close())
}

// ExportBackup implements raft.ExportAdapterBackup.
func ExportBackup(backup io.Reader, members raft.Configuration, to storage.Stores) error {
	if err := checkEmpty(to); err != nil {
		return err
	}
	r := newReader()
	r.onSnapshot = func(index, term uint64, data io.Reader) error {
		return saveSnapshot(to, max(index, 1), max(term, 1), members, data)
	}
	_, err := replicated.ReadBackup(backup, r.Restore)
	return err
}

func saveSnapshot(to storage.Stores, index, term uint64, members raft.Configuration, data io.Reader) error {
	meta := raft.SnapshotMeta{Index: index, Term: term, Configuration: members, ConfigurationIndex: index}
	_, err := to.SaveSnapshot(meta, func(sink raft.SnapshotSink) error {
		_, err := io.Copy(sink, data)
		return err
	})
	return err
}

func checkEmpty(to storage.Stores) error {
	exists, err := raft.HasExistingState(to.Logs, to.Stable, to.Snapshots)
	if err == nil && exists {
		return errors.New("the new stores have data, expected empty ones")
	}
	return err
}
