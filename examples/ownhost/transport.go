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

// envelope is one message. The body of a POST to /raft is a batch of them.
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
			err := p.post(client, p.batch(e))
			if err != nil && !failing {
				log.Printf("dropping messages to node %d: %v", e.To, err)
			}
			failing = err != nil
		}
	}
}

// batch encodes a message, and those that wait behind it. With a round trip for
// each message, the queue of a slow link would stay full and delay every call.
func (p peer) batch(first envelope) *bytes.Buffer {
	var body bytes.Buffer
	encoder := json.NewEncoder(&body)
	_ = encoder.Encode(first) // numbers, strings and bytes cannot fail
	for len(p.queue) > 0 && body.Len() < maxEnvelopeBytes {
		_ = encoder.Encode(<-p.queue)
	}
	return &body
}

func (p peer) post(client *http.Client, body io.Reader) error {
	r, err := client.Post("http://"+p.address+"/raft", "application/json", body)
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
		// The last envelope of a batch may begin just below maxEnvelopeBytes.
		batch := json.NewDecoder(http.MaxBytesReader(w, r.Body, 2*maxEnvelopeBytes))
		for {
			if status, err := s.receive(r.Context(), id, batch); err != nil {
				http.Error(w, err.Error(), status)
				return
			}
			if !batch.More() {
				return
			}
		}
	}
}

// receive passes the next message of a batch to the loop. An error comes with its HTTP status.
func (s *store) receive(ctx context.Context, id machine.NodeID, batch *json.Decoder) (status int, err error) {
	var e envelope
	readErr := batch.Decode(&e)
	m, decodeErr := raft.Codec{}.DecodeMessage(e.Message)
	request, isSnapshot := m.(raft.SnapshotRequest)
	switch err := errors.Join(readErr, decodeErr); {
	case err != nil:
		return http.StatusBadRequest, err
	case e.Cluster != s.cluster || e.To != id || s.peers[e.From].address == "":
		return http.StatusMisdirectedRequest, fmt.Errorf("this is %s: give all nodes the same -peers", identity(id, s.cluster))
	case isSnapshot && handleOf(string(e.Snapshot)) != request.Snapshot.Handle:
		return http.StatusBadRequest, fmt.Errorf("the bytes are not those of %v", request.Snapshot)
	}
	in := machine.Receive{From: e.From, Message: m}
	select {
	case s.host.events <- func() { s.stepWithSnapshot(in, string(e.Snapshot)) }:
		return http.StatusOK, nil
	case <-ctx.Done():
		return http.StatusServiceUnavailable, ctx.Err()
	}
}
