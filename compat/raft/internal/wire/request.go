package wire

//lint:file-ignore SA1019 The fields Leader and Candidate are free for an envelope because they are deprecated.

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/machine"
	core "github.com/tenet-go/tenet/raft"
)

// Request is the content of an RPC that has arrived.
type Request struct {
	Envelope
	// Address is the sender's, as Transport.EncodePeer has encoded it.
	Address []byte
	Message machine.Message
	// Snapshot describes the bytes that follow a core.SnapshotRequest.
	Snapshot raft.SnapshotMeta
}

// Decode reads the command of an RPC. It keeps no reference to the logs.
func Decode(command any) (Request, error) {
	withHeader, ok := command.(raft.WithRPCHeader)
	if !ok {
		return Request{}, fmt.Errorf("an RPC of type %T has no header", command)
	}
	header := withHeader.GetRPCHeader()
	if header.ProtocolVersion <= raft.ProtocolVersionMax {
		return Request{}, fmt.Errorf("an RPC from server %q: %w", header.ID, ErrMixedCluster)
	}
	if header.ProtocolVersion != version {
		return Request{}, fmt.Errorf("an RPC from server %q has the protocol version %d, expected %d", header.ID, header.ProtocolVersion, version)
	}

	var request Request
	var err error
	switch command := command.(type) {
	case *raft.AppendEntriesRequest:
		request, err = decodeLogs(command)
	case *raft.InstallSnapshotRequest:
		request, err = decodeSnapshot(command)
	case *raft.RequestVoteRequest:
		request, err = decodeSmall(command)
	default:
		err = fmt.Errorf("the type %T is not in use", command)
	}
	if err != nil {
		return Request{}, fmt.Errorf("an RPC from server %q: %w", header.ID, err)
	}
	request.Address = header.Addr
	return request, nil
}

func decodeLogs(command *raft.AppendEntriesRequest) (Request, error) {
	envelope, _, err := decodeEnvelope(command.Leader)
	if err != nil {
		return Request{}, err
	}
	m := core.AppendRequest{
		Term:      core.Term(command.Term),
		PrevIndex: command.PrevLogEntry,
		Entries:   make([]core.Entry, len(command.Entries)),
		Commit:    command.LeaderCommitIndex,
	}
	if m.PrevIndex > 0 {
		m.PrevTerm = core.Term(command.PrevLogTerm)
	}
	for i, log := range command.Entries {
		if index := m.PrevIndex + 1 + uint64(i); log == nil || log.Index != index {
			return Request{}, fmt.Errorf("the log for index %d is missing", index)
		}
		if m.Entries[i], err = entry.FromLog(log); err != nil {
			return Request{}, err
		}
	}
	return Request{Envelope: envelope, Message: m}, nil
}

func decodeSnapshot(command *raft.InstallSnapshotRequest) (Request, error) {
	envelope, _, err := decodeEnvelope(command.Leader)
	if err != nil {
		return Request{}, err
	}
	if command.LastLogIndex == 0 || command.LastLogTerm == 0 || command.LastLogTerm > command.Term {
		return Request{}, errors.New("the snapshot has no index, or no term up to that of its sender")
	}
	configuration, err := entry.DecodeConfiguration(command.Configuration)
	if err != nil {
		return Request{}, err
	}
	meta := raft.SnapshotMeta{
		Index:              command.LastLogIndex,
		Term:               command.LastLogTerm,
		Configuration:      configuration,
		ConfigurationIndex: command.ConfigurationIndex,
		Size:               command.Size,
	}
	snapshot, err := entry.Snapshot(meta)
	if err != nil {
		return Request{}, err
	}
	m := core.SnapshotRequest{Term: core.Term(command.Term), Snapshot: snapshot}
	return Request{Envelope: envelope, Message: m, Snapshot: meta}, nil
}

func decodeSmall(command *raft.RequestVoteRequest) (Request, error) {
	envelope, encoded, err := decodeEnvelope(command.Candidate)
	if err != nil {
		return Request{}, err
	}
	m, err := core.Codec{}.DecodeMessage(encoded)
	if err != nil {
		return Request{}, err
	}
	if !IsSmallRequest(m) {
		return Request{}, fmt.Errorf("it has a message of type %T", m)
	}
	return Request{Envelope: envelope, Message: m}, nil
}

// RespondToHeartbeat also tells the leader the index that this server's FSM has reached.
func RespondToHeartbeat(rpc raft.RPC, m core.HeartbeatResponse, applied uint64) {
	header := encodeResponse(m)
	header.ID = binary.AppendUvarint(nil, applied)
	rpc.Respond(&raft.RequestVoteResponse{RPCHeader: header}, nil)
}

// Respond responds to an RPC with a message, which may be nil, or with an error.
func Respond(rpc raft.RPC, m machine.Message, err error) {
	header := encodeResponse(m)
	// Transports assert the type of the response, some even after an error.
	switch rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		rpc.Respond(&raft.AppendEntriesResponse{RPCHeader: header}, err)
	case *raft.InstallSnapshotRequest:
		rpc.Respond(&raft.InstallSnapshotResponse{RPCHeader: header}, err)
	case *raft.RequestPreVoteRequest:
		rpc.Respond(&raft.RequestPreVoteResponse{RPCHeader: header}, err)
	case *raft.TimeoutNowRequest:
		rpc.Respond(&raft.TimeoutNowResponse{RPCHeader: header}, err)
	default:
		rpc.Respond(&raft.RequestVoteResponse{RPCHeader: header}, err)
	}
}
