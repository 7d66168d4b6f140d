// Command ownhost is a replicated map on the bare core of package raft, with its
// own file and HTTP transport. Read host.go first, which has the loop.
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
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// founders are the first members. They stay the same when the members change.
var founders = []machine.NodeID{1, 2, 3}

type options struct {
	id                  int
	peers, file, listen string
	create              bool
}

func main() {
	var o options
	flag.IntVar(&o.id, "id", 0, "this node's ID, which no other node has ever had")
	flag.StringVar(&o.peers, "peers", "", "the addresses of the nodes 1, 2, 3 and so on, as host:port,host:port,...")
	flag.StringVar(&o.file, "file", "", "this node's file, in a directory that exists")
	flag.StringVar(&o.listen, "listen", "", "the address for clients and peers")
	flag.BoolVar(&o.create, "init", false, "create the file of a new node, and exit")
	flag.Parse()
	// There is no shutdown: a node may be killed at any time.
	if err := run(context.Background(), o); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, o options) error {
	addresses := strings.Split(o.peers, ",")
	if len(addresses) < len(founders) || o.id < 1 || o.id > len(addresses) {
		return fmt.Errorf("-peers needs at least %d addresses, and -id is a position in that list, from 1", len(founders))
	}
	if o.file == "" || o.listen == "" && !o.create {
		return errors.New("a flag is missing: set -file, and -listen or -init")
	}
	id := machine.NodeID(o.id)
	config := raft.Config{
		Voters:              founders,
		ChunkBytes:          maxSnapshotBytes, // a snapshot is one message
		MaxUncommittedBytes: 1 << 20,
		TrailingEntries:     snapshotEntries,
	}
	if o.id > len(founders) {
		config.Join = 1 + rand.Uint64N(math.MaxUint64)
	}
	protocol, err := raft.New(config)
	if err != nil {
		return err
	}
	s := &store{
		cluster: strings.Join(addresses[:len(founders)], ","),
		peers:   map[machine.NodeID]peer{},
		calls:   map[machine.RequestID]*call{},
		values:  url.Values{},
	}
	for i, address := range addresses {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return fmt.Errorf("-peers: %w", err)
		}
		s.peers[machine.NodeID(i+1)] = peer{address, make(chan envelope, 256)}
	}
	file := &stateFile{path: o.file, identity: identity(id, s.cluster), storage: protocol.Empty(id)}

	// Creation is a step of its own. A node that started with an empty file after
	// losing the old one could vote twice in a term.
	if o.create {
		if _, err := os.Stat(o.file); err == nil {
			return fmt.Errorf("%s already exists: start the node without -init", o.file)
		}
		return file.write(nil)
	}
	// Listening comes first, so that a second start fails before it opens the file.
	listener, err := net.Listen("tcp", o.listen)
	if err != nil {
		return err
	}
	defer listener.Close()
	if err := file.load(raft.Codec{}); err != nil {
		return err
	}
	s.host = recoverHost(protocol, id, file, s.execute)
	s.node = s.host.core.(*raft.Node)
	return s.serve(ctx, listener)
}

// serve runs the transport, the HTTP server and the loop, until one fails.
func (s *store) serve(ctx context.Context, listener net.Listener) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	for _, p := range s.peers {
		go p.deliver(ctx)
	}
	mux := http.NewServeMux()
	mux.Handle("POST /raft", s.receiver(s.node.ID()))
	mux.Handle("PUT /keys/{key}", s.handler(s.startPut))
	mux.Handle("GET /keys/{key}", s.handler(s.startGet))
	mux.Handle("PUT /members", s.handler(s.startChange))
	mux.Handle("GET /status", s.handler(s.startStatus))
	server := &http.Server{Handler: mux, ReadTimeout: time.Minute, WriteTimeout: time.Minute, MaxHeaderBytes: 8 << 10}
	defer func() { _ = server.Close() }()
	go func() { stop(server.Serve(listener)) }()
	return s.host.run(ctx)
}

// identity names a node. The founders' addresses serve as the cluster's name.
func identity(id machine.NodeID, cluster string) string {
	return fmt.Sprintf("node %d of the cluster %s", id, cluster)
}
