package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

const (
	maxQueued        = 256 // messages for one address
	maxEnvelopeBytes = 2 * maxMapBytes
	sendTimeout      = 2 * time.Second
)

// envelope is the body of a POST to /raft.
type envelope struct {
	// Cluster and To expose a message that has reached the wrong node.
	Cluster  string
	From, To machine.NodeID
	// Address is the sender's. A node that lags may not know that member yet.
	Address           string
	Message, Snapshot []byte
}

// transport has an entry and a goroutine for each address that was ever used.
type transport struct {
	ctx       context.Context
	cluster   string
	addresses map[machine.NodeID]string // of founders and of senders
	queues    map[string]chan envelope
}

// address returns "" if the node's address is unknown.
func (s *store) address(id machine.NodeID) string {
	config, _ := s.node.Configuration()
	for _, m := range slices.Concat(config.New, config.Old) {
		if m.ID == id && m.Address != "" {
			return m.Address
		}
	}
	return s.transport.addresses[id]
}

// send never blocks the loop. It may drop a message, which Raft tolerates.
func (s *store) send(to machine.NodeID, m machine.Message) {
	t, from, address := s.transport, s.node.ID(), s.address(to)
	if address == "" {
		return
	}
	e := envelope{Cluster: t.cluster, From: from, To: to, Address: s.address(from), Message: m.AppendTo(nil)}
	if request, ok := m.(raft.SnapshotRequest); ok {
		e.Snapshot = s.host.log.snapshots[request.Snapshot.Handle]
	}
	if t.queues[address] == nil {
		t.queues[address] = make(chan envelope, maxQueued)
		go deliver(t.ctx, address, t.queues[address])
	}
	select {
	case t.queues[address] <- e:
	default:
	}
}

// deliver posts messages in order. It logs only the first error of a series.
func deliver(ctx context.Context, address string, queue <-chan envelope) {
	client := &http.Client{Transport: &http.Transport{}, Timeout: sendTimeout}
	defer client.CloseIdleConnections()
	failing := false
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-queue:
			err := postEnvelope(client, address, e)
			if err != nil && !failing {
				log.Printf("dropping messages to node %d: %v", e.To, err)
			}
			failing = err != nil
		}
	}
}

func postEnvelope(client *http.Client, address string, e envelope) error {
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	r, err := client.Post("http://"+address+"/raft", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = r.Body.Close() }()
	if r.StatusCode != http.StatusNoContent {
		reason, _ := io.ReadAll(io.LimitReader(r.Body, 1024))
		return fmt.Errorf("%s: %s", r.Status, reason)
	}
	return nil
}

// receiver returns the handler for messages to the node id.
func (s *store) receiver(id machine.NodeID) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		e, m, err := readEnvelope(http.MaxBytesReader(w, r.Body, maxEnvelopeBytes))
		switch {
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadRequest)
		case e.Cluster != s.transport.cluster || e.To != id:
			http.Error(w, "this is "+identity(id, s.transport.cluster), http.StatusMisdirectedRequest)
		case !s.host.post(func() { s.receive(e, m) }):
			http.Error(w, "the queue is full", http.StatusServiceUnavailable)
		default:
			w.WriteHeader(http.StatusNoContent)
		}
	}
}

func readEnvelope(body io.Reader) (e envelope, m machine.Message, err error) {
	if err := json.NewDecoder(body).Decode(&e); err != nil {
		return e, nil, err
	}
	m, err = raft.Codec{}.DecodeMessage(e.Message)
	if request, ok := m.(raft.SnapshotRequest); ok && handleOf(e.Snapshot) != request.Snapshot.Handle {
		return e, nil, fmt.Errorf("the bytes are not those of %v", request.Snapshot)
	}
	return e, m, err
}

func (s *store) receive(e envelope, m machine.Message) {
	if e.Address != "" {
		s.transport.addresses[e.From] = e.Address
	}
	// The bytes must be there before the core decides to install them.
	if request, ok := m.(raft.SnapshotRequest); ok {
		s.host.log.snapshots[request.Snapshot.Handle] = e.Snapshot
	}
	s.host.step(machine.Receive{From: e.From, Message: m})
}
