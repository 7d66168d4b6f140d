// Command ownhost is a replicated map on the bare core of package raft, with its
// own log file and HTTP transport. Read host.go first, which has the loop.
// The [README] shows how to run a cluster.
//
// [README]: https://github.com/tenet-go/tenet/blob/main/examples/ownhost/README.md
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

type options struct {
	id, founders, file, listen string
	create                     bool
	snapshotEntries            uint64
}

func main() {
	var o options
	flag.StringVar(&o.id, "id", "", "this node's ID, which no other node has ever had")
	flag.StringVar(&o.founders, "founders", "", "the first members, as 1=host:port,2=host:port,...; the same on all nodes, forever")
	flag.StringVar(&o.file, "file", "", "the log file, in a directory that exists")
	flag.StringVar(&o.listen, "listen", "", "the address for clients and peers")
	flag.BoolVar(&o.create, "init", false, "create the log file of a new node, and exit")
	flag.Uint64Var(&o.snapshotEntries, "snapshot-entries", 1000, "the number of entries between two snapshots")
	flag.Parse()
	// There is no shutdown: a node may be killed at any time.
	if err := run(context.Background(), o); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, o options) error {
	id, idErr := parseID(o.id)
	founders, foundersErr := parseFounders(o.founders)
	if err := errors.Join(idErr, foundersErr); err != nil {
		return fmt.Errorf("-id and -founders: %w", err)
	}
	if o.file == "" || o.listen == "" && !o.create || o.snapshotEntries == 0 {
		return errors.New("a flag is missing: set -file, -listen or -init, and a positive -snapshot-entries")
	}
	// Creation is a step of its own. A node that started with an empty file after
	// losing the old one could vote twice in a term.
	if o.create {
		return createLog(o.file, identity(id, o.founders))
	}
	// Listening comes first, so that a second start fails before it opens the file.
	listener, err := net.Listen("tcp", o.listen)
	if err != nil {
		return err
	}
	defer listener.Close()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s, err := recoverStore(ctx, id, founders, o)
	if err != nil {
		return err
	}
	defer func() { _ = s.host.log.file.Close() }() // every write was synced

	mux := http.NewServeMux()
	mux.Handle("POST /raft", s.receiver(id))
	mux.Handle("PUT /keys/{name}", s.handler(s.startPut))
	mux.Handle("GET /keys/{name}", s.handler(s.startGet))
	mux.Handle("PUT /members/{name}", s.handler(s.startAdd))
	mux.Handle("DELETE /members/{name}", s.handler(s.startRemove))
	mux.Handle("GET /status", s.handler(s.startStatus))
	server := &http.Server{Handler: mux, ReadTimeout: time.Minute, WriteTimeout: time.Minute, MaxHeaderBytes: 8 << 10}
	defer func() { _ = server.Close() }()
	go func() { stop(server.Serve(listener)) }()

	if err := s.host.run(ctx); err != nil {
		return err
	}
	return context.Cause(ctx)
}

// recoverStore creates a node from its file.
func recoverStore(ctx context.Context, id machine.NodeID, founders map[machine.NodeID]string, o options) (*store, error) {
	config := raft.Config{
		Voters:              slices.Collect(maps.Keys(founders)),
		PreVote:             true,
		CheckQuorum:         true,
		ChunkBytes:          maxMapBytes, // a snapshot is one chunk
		MaxUncommittedBytes: 16 << 20,
		TrailingEntries:     1 + o.snapshotEntries/10,
	}
	if founders[id] == "" {
		config.Join = 1 + rand.Uint64N(math.MaxUint64)
	}
	protocol, err := raft.New(config)
	if err != nil {
		return nil, err
	}
	file, err := openLog(o.file, identity(id, o.founders), protocol.Empty(id), raft.Codec{})
	if err != nil {
		return nil, err
	}
	s := &store{
		transport:       &transport{ctx: ctx, cluster: o.founders, addresses: founders, queues: map[string]chan envelope{}},
		calls:           map[machine.RequestID]*call{},
		values:          map[string]string{},
		snapshotEntries: o.snapshotEntries,
	}
	s.host = recoverHost(protocol, id, file, s)
	s.node = s.host.core.(*raft.Node)
	return s, nil
}

// identity names a node. The list of founders serves as the cluster's name.
func identity(id machine.NodeID, founders string) string {
	return fmt.Sprintf("node %d of the cluster %s", id, founders)
}

func parseID(text string) (machine.NodeID, error) {
	id, err := strconv.ParseUint(text, 10, 32)
	if err != nil || id == 0 {
		return 0, fmt.Errorf("invalid node ID %q: expected a positive 32-bit number", text)
	}
	return machine.NodeID(id), nil
}

func parseFounders(list string) (map[machine.NodeID]string, error) {
	founders := map[machine.NodeID]string{}
	for founder := range strings.SplitSeq(list, ",") {
		number, address, _ := strings.Cut(founder, "=")
		id, idErr := parseID(number)
		_, _, addressErr := net.SplitHostPort(address)
		if idErr != nil || addressErr != nil || founders[id] != "" {
			return nil, fmt.Errorf("invalid founder %q: expected ID=host:port, and each ID once", founder)
		}
		founders[id] = address
	}
	return founders, nil
}
