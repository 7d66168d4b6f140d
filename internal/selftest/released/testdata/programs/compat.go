package main

// This program is a server of compat/raft. It is built in that module.

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/compat/raft"
)

func init() { roles["compat"] = compatServer }

func compatServer(ctx context.Context) {
	id := flag.String("id", "", "the server's ID")
	dir := flag.String("dir", "", "its data `directory`")
	peers := flag.String("peers", "", "all servers, as `ID=ADDRESS,...`")
	flag.Parse()

	addresses := map[string]raft.ServerAddress{}
	var first raft.Configuration
	for peer := range strings.SplitSeq(*peers, ",") {
		id, address, _ := strings.Cut(peer, "=")
		addresses[id] = raft.ServerAddress(address)
		first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(id), Address: addresses[id]})
	}

	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*id)
	config.LogLevel = "INFO"
	config.TrailingLogs = 1 // a server that has missed a snapshot needs that snapshot
	snapshots := must(raft.NewFileSnapshotStore(*dir, 2, os.Stderr))
	store := openFileStore(filepath.Join(*dir, "changes"))
	transport := must(raft.NewTCPTransport(string(addresses[*id]), nil, 3, 10*time.Second, os.Stderr))
	if !must(raft.HasExistingState(store, store, snapshots)) {
		exitOn(raft.BootstrapCluster(config, store, store, snapshots, transport, first))
	}
	server := must(raft.NewRaft(config, new(fsm), store, store, snapshots, transport))

	// Only the leader serves. A read is an empty command.
	apply := func(value string) ([]string, error) {
		future := server.Apply([]byte(value), time.Second)
		if err := future.Error(); err != nil {
			return nil, err
		}
		return future.Response().([]string), nil
	}
	handleList(list{
		add: func(_ context.Context, value string) (int, error) {
			values, err := apply(value)
			return len(values), err
		},
		all: func(context.Context) ([]string, error) { return apply("") },
	})
	handle("/leader", func(context.Context, string) (string, error) {
		_, leader := server.LeaderWithID()
		return string(leader), nil
	})
	handle("/transfer", func(_ context.Context, to string) (string, error) {
		return "", server.LeadershipTransferToServer(raft.ServerID(to), addresses[to]).Error()
	})
	handle("/snapshot", func(context.Context, string) (string, error) { return "", server.Snapshot().Error() })
	serve()
	<-ctx.Done()
	exitOn(server.Shutdown().Error())
}

// fsm is a list of values. It only appends, so results and snapshots can share it.
type fsm struct{ values []string }

func (f *fsm) Apply(l *raft.Log) any {
	if len(l.Data) > 0 {
		f.values = append(f.values, string(l.Data))
	}
	return f.values
}

func (f *fsm) Snapshot() (raft.FSMSnapshot, error) { return &fsm{f.values}, nil }

func (f *fsm) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(f.values) }

func (*fsm) Release() {}

func (f *fsm) Restore(source io.ReadCloser) error {
	defer log.Print("loaded the snapshot")
	f.values = nil
	return json.NewDecoder(source).Decode(&f.values)
}

// A fileStore is an InmemStore that survives a kill, because it appends each change
// to a file first. The module has no durable store among its dependencies.
type fileStore struct {
	*raft.InmemStore
	mu   sync.Mutex // the file has the changes in the order of their effects
	file *os.File
}

// A change is the arguments of one call.
type change struct {
	Logs       []*raft.Log
	Deleted    *[2]uint64
	Key, Value []byte
}

func openFileStore(path string) *fileStore {
	text, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		exitOn(err)
	}
	s := &fileStore{InmemStore: raft.NewInmemStore()}
	s.file = must(os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644))

	// A kill can interrupt the last write.
	complete := string(text[:strings.LastIndex(string(text), "\n")+1])
	exitOn(s.file.Truncate(int64(len(complete))))
	for line := range strings.Lines(complete) {
		var c change
		exitOn(json.Unmarshal([]byte(line), &c))
		exitOn(s.apply(c))
	}
	return s
}

func (s *fileStore) record(c change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := fmt.Fprintln(s.file, must(toJSON(c))); err != nil {
		return err
	}
	return s.apply(c)
}

func (s *fileStore) apply(c change) error {
	switch {
	case c.Key != nil:
		return s.InmemStore.Set(c.Key, c.Value)
	case c.Deleted != nil:
		return s.InmemStore.DeleteRange(c.Deleted[0], c.Deleted[1])
	default:
		return s.InmemStore.StoreLogs(c.Logs)
	}
}

func (s *fileStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

func (s *fileStore) StoreLogs(logs []*raft.Log) error { return s.record(change{Logs: logs}) }

func (s *fileStore) DeleteRange(first, last uint64) error {
	return s.record(change{Deleted: &[2]uint64{first, last}})
}

func (s *fileStore) Set(key, value []byte) error { return s.record(change{Key: key, Value: value}) }

func (s *fileStore) SetUint64(key []byte, n uint64) error {
	return s.Set(key, strconv.AppendUint(nil, n, 10))
}

func (s *fileStore) GetUint64(key []byte) (uint64, error) {
	text, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(text), 10, 64)
}
