package raftrecord

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

var errUnreachable = errors.New("the server is unreachable")

// transport carries a token of the recorder with each request and response.
type transport struct {
	cluster *Cluster
	node    *node
}

func (t transport) call(to raft.ServerID, request any) (any, error) {
	t.cluster.mu.Lock()
	drop := t.cluster.drop
	t.cluster.mu.Unlock()
	if drop != nil && drop(t.node.id, string(to), request) {
		return nil, errUnreachable
	}
	response, token, err := t.cluster.servers[string(to)].serve(request, t.node.recorder.Token())
	return response, errors.Join(err, t.node.recorder.Observe(token))
}

// serve hands a request to the library, and records an acknowledgment.
func (s *server) serve(request any, token string) (response any, responseToken string, err error) {
	s.serving.Lock()
	defer s.serving.Unlock()
	n := s.node
	if n == nil {
		return nil, "", errUnreachable
	}
	if err := n.recorder.Observe(token); err != nil {
		return nil, "", err
	}
	done := make(chan raft.RPCResponse, 1)
	n.inbox <- raft.RPC{Command: request, RespChan: done}
	result := <-done
	if r, ok := result.Response.(*raft.AppendEntriesResponse); ok && r.Success {
		sent := request.(*raft.AppendEntriesRequest)
		n.mu.Lock()
		n.recordAck(sent.Term, sent.PrevLogEntry+uint64(len(sent.Entries)))
		n.mu.Unlock()
	}
	return result.Response, n.recorder.Token(), result.Error
}

func (t transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	t.node.mu.Lock()
	t.node.recordLeader(request.Term)
	t.node.recordCommit()
	t.node.mu.Unlock()
	r, err := t.call(to, request)
	if err == nil {
		*response = *r.(*raft.AppendEntriesResponse)
	}
	return err
}

func (t transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	r, err := t.call(to, request)
	if err != nil {
		return err
	}
	*response = *r.(*raft.RequestVoteResponse)
	t.node.mu.Lock()
	defer t.node.mu.Unlock()
	if response.Granted && request.Term == t.node.term {
		t.node.voters[string(to)] = struct{}{}
	}
	return nil
}

func (t transport) Consumer() <-chan raft.RPC                             { return t.node.inbox }
func (t transport) LocalAddr() raft.ServerAddress                         { return raft.ServerAddress(t.node.id) }
func (transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (transport) DecodePeer(a []byte) raft.ServerAddress                  { return raft.ServerAddress(a) }
func (transport) SetHeartbeatHandler(func(raft.RPC))                      {}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (transport) InstallSnapshot(raft.ServerID, raft.ServerAddress, *raft.InstallSnapshotRequest, *raft.InstallSnapshotResponse, io.Reader) error {
	return errors.ErrUnsupported
}

func (transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error {
	return errors.ErrUnsupported
}
