package wire

//lint:file-ignore SA1019 The fields Leader and Candidate are free for an envelope because they are deprecated.

import (
	"encoding/binary"
	"io"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/machine"
	core "github.com/tenet-go/tenet/raft"
)

// Call is an RPC that has not been made. Each method makes it, blocks, and
// returns the message in the response, or nil if there is none.
type Call struct {
	Transport raft.Transport
	Envelope
	// Own and Target are the addresses of the servers From and To.
	Own, Target raft.ServerAddress
}

func (c Call) header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: version, ID: []byte(c.From), Addr: c.Transport.EncodePeer(c.From, c.Own)}
}

// Send sends a message for which [IsSmallRequest] is true. applied is that of
// [RespondToHeartbeat], or 0.
func (c Call) Send(m machine.Message) (_ machine.Message, applied uint64, _ error) {
	request := &raft.RequestVoteRequest{RPCHeader: c.header(), Candidate: c.encode(m)}
	var response raft.RequestVoteResponse
	err := c.Transport.RequestVote(c.To, c.Target, request, &response)
	answer, err := decodeResponse(response.RPCHeader, err)
	if err != nil {
		return nil, 0, err
	}
	applied, _ = binary.Uvarint(response.ID) // 0 if there is none
	return answer, applied, nil
}

// SendLogs sends the logs that follow prev.
func (c Call) SendLogs(term core.Term, prev entry.Position, logs []*raft.Log, commit uint64) (machine.Message, error) {
	request := &raft.AppendEntriesRequest{
		RPCHeader:    c.header(),
		Term:         uint64(term),
		Leader:       c.encode(nil),
		PrevLogEntry: prev.Index,
		// With 0 here, hashicorp/raft could take the request for a heartbeat,
		// whose version it does not check.
		PrevLogTerm:       max(prev.Term, 1),
		Entries:           logs,
		LeaderCommitIndex: commit,
	}
	var response raft.AppendEntriesResponse
	err := c.Transport.AppendEntries(c.To, c.Target, request, &response)
	return decodeResponse(response.RPCHeader, err)
}

// SendSnapshot sends a snapshot with its bytes.
func (c Call) SendSnapshot(term core.Term, meta raft.SnapshotMeta, data io.Reader) (machine.Message, error) {
	request := &raft.InstallSnapshotRequest{
		RPCHeader:          c.header(),
		SnapshotVersion:    raft.SnapshotVersionMax,
		Term:               uint64(term),
		Leader:             c.encode(nil),
		LastLogIndex:       meta.Index,
		LastLogTerm:        meta.Term,
		Configuration:      raft.EncodeConfiguration(meta.Configuration),
		ConfigurationIndex: meta.ConfigurationIndex,
		Size:               meta.Size,
	}
	var response raft.InstallSnapshotResponse
	err := c.Transport.InstallSnapshot(c.To, c.Target, request, &response, data)
	return decodeResponse(response.RPCHeader, err)
}
