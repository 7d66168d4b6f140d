package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// maxEnvelopeBytes has room for a snapshot or 1 MiB of entries, in base64.
const maxEnvelopeBytes = 4 << 20

// envelope is the body of a POST to /raft.
type envelope struct {
	// Cluster and To expose a message that has reached the wrong node.
	Cluster           string
	From, To          machine.NodeID
	Message, Snapshot []byte
}

type peer struct {
	address string
	queue   chan envelope
}

// send never blocks the loop. It may drop a message, which Raft tolerates.
func (s *store) send(to machine.NodeID, m machine.Message) {
	e := envelope{Cluster: s.cluster, From: s.node.ID(), To: to, Message: m.AppendTo(nil)}
	if request, ok := m.(raft.SnapshotRequest); ok {
		if request.Snapshot != s.node.Snapshot() {
			return // the bytes are gone, and the core sends the newer snapshot
		}
		e.Snapshot = []byte(s.host.file.snapshot)
	}
	select {
	case s.peers[to].queue <- e:
	default:
	}
}

// deliver posts messages in order. It logs only the first error of a series.
func (p peer) deliver(ctx context.Context) {
	client := &http.Client{Transport: &http.Transport{}, Timeout: 2 * time.Second}
	defer client.CloseIdleConnections()
	failing := false
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-p.queue:
			err := p.post(client, e)
			if err != nil && !failing {
				log.Printf("dropping messages to node %d: %v", e.To, err)
			}
			failing = err != nil
		}
	}
}

func (p peer) post(client *http.Client, e envelope) error {
	body, _ := json.Marshal(e) // numbers, strings and bytes cannot fail
	r, err := client.Post("http://"+p.address+"/raft", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = r.Body.Close() }()
	if r.StatusCode != http.StatusOK {
		reason, _ := io.ReadAll(io.LimitReader(r.Body, 1024))
		return fmt.Errorf("%s: %s", r.Status, reason)
	}
	return nil
}

// receiver returns the handler for messages to the node id.
func (s *store) receiver(id machine.NodeID) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var e envelope
		readErr := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxEnvelopeBytes)).Decode(&e)
		m, decodeErr := raft.Codec{}.DecodeMessage(e.Message)
		request, isSnapshot := m.(raft.SnapshotRequest)
		switch err := errors.Join(readErr, decodeErr); {
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadRequest)
		case e.Cluster != s.cluster || e.To != id || s.peers[e.From].address == "":
			http.Error(w, "this is "+identity(id, s.cluster)+": give all nodes the same -peers", http.StatusMisdirectedRequest)
		case isSnapshot && handleOf(string(e.Snapshot)) != request.Snapshot.Handle:
			http.Error(w, fmt.Sprint("the bytes are not those of ", request.Snapshot), http.StatusBadRequest)
		default:
			in := machine.Receive{From: e.From, Message: m}
			select {
			case s.host.events <- func() { s.stepWithSnapshot(in, string(e.Snapshot)) }:
			case <-r.Context().Done():
			}
		}
	}
}
