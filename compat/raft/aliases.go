package raft

import hashicorp "github.com/hashicorp/raft"

// The types of hashicorp/raft, so that existing stores, transports and FSMs fit.
//
//nolint:revive // their names and documentation are those of hashicorp/raft
type (
	AppendEntriesRequest        = hashicorp.AppendEntriesRequest
	AppendEntriesResponse       = hashicorp.AppendEntriesResponse
	AppendFuture                = hashicorp.AppendFuture
	AppendPipeline              = hashicorp.AppendPipeline
	ApplyFuture                 = hashicorp.ApplyFuture
	BatchingFSM                 = hashicorp.BatchingFSM
	Config                      = hashicorp.Config
	Configuration               = hashicorp.Configuration
	ConfigurationChangeCommand  = hashicorp.ConfigurationChangeCommand
	ConfigurationFuture         = hashicorp.ConfigurationFuture
	ConfigurationStore          = hashicorp.ConfigurationStore
	CountingReader              = hashicorp.CountingReader
	DiscardSnapshotSink         = hashicorp.DiscardSnapshotSink
	DiscardSnapshotStore        = hashicorp.DiscardSnapshotStore
	FSM                         = hashicorp.FSM
	FSMSnapshot                 = hashicorp.FSMSnapshot
	FailedHeartbeatObservation  = hashicorp.FailedHeartbeatObservation
	FileSnapshotSink            = hashicorp.FileSnapshotSink
	FileSnapshotStore           = hashicorp.FileSnapshotStore
	Future                      = hashicorp.Future
	IndexFuture                 = hashicorp.IndexFuture
	InmemSnapshotSink           = hashicorp.InmemSnapshotSink
	InmemSnapshotStore          = hashicorp.InmemSnapshotStore
	InmemStore                  = hashicorp.InmemStore
	InmemTransport              = hashicorp.InmemTransport
	InstallSnapshotRequest      = hashicorp.InstallSnapshotRequest
	InstallSnapshotResponse     = hashicorp.InstallSnapshotResponse
	LeaderObservation           = hashicorp.LeaderObservation
	LeadershipTransferFuture    = hashicorp.LeadershipTransferFuture
	Log                         = hashicorp.Log
	LogCache                    = hashicorp.LogCache
	LogStore                    = hashicorp.LogStore
	LogType                     = hashicorp.LogType
	LoopbackTransport           = hashicorp.LoopbackTransport
	MakeClusterOpts             = hashicorp.MakeClusterOpts
	MockFSM                     = hashicorp.MockFSM
	MockFSMConfigStore          = hashicorp.MockFSMConfigStore
	MockMonotonicLogStore       = hashicorp.MockMonotonicLogStore
	MockSnapshot                = hashicorp.MockSnapshot
	MonotonicLogStore           = hashicorp.MonotonicLogStore
	NetworkTransport            = hashicorp.NetworkTransport
	NetworkTransportConfig      = hashicorp.NetworkTransportConfig
	PeerObservation             = hashicorp.PeerObservation
	ProtocolVersion             = hashicorp.ProtocolVersion
	RPC                         = hashicorp.RPC
	RPCHeader                   = hashicorp.RPCHeader
	RPCResponse                 = hashicorp.RPCResponse
	RaftState                   = hashicorp.RaftState
	ReadCloserWrapper           = hashicorp.ReadCloserWrapper
	ReloadableConfig            = hashicorp.ReloadableConfig
	RequestPreVoteRequest       = hashicorp.RequestPreVoteRequest
	RequestPreVoteResponse      = hashicorp.RequestPreVoteResponse
	RequestVoteRequest          = hashicorp.RequestVoteRequest
	RequestVoteResponse         = hashicorp.RequestVoteResponse
	ResumedHeartbeatObservation = hashicorp.ResumedHeartbeatObservation
	Server                      = hashicorp.Server
	ServerAddress               = hashicorp.ServerAddress
	ServerAddressProvider       = hashicorp.ServerAddressProvider
	ServerID                    = hashicorp.ServerID
	ServerSuffrage              = hashicorp.ServerSuffrage
	SnapshotFuture              = hashicorp.SnapshotFuture
	SnapshotMeta                = hashicorp.SnapshotMeta
	SnapshotSink                = hashicorp.SnapshotSink
	SnapshotStore               = hashicorp.SnapshotStore
	SnapshotVersion             = hashicorp.SnapshotVersion
	StableStore                 = hashicorp.StableStore
	StreamLayer                 = hashicorp.StreamLayer
	TCPStreamLayer              = hashicorp.TCPStreamLayer
	TimeoutNowRequest           = hashicorp.TimeoutNowRequest
	TimeoutNowResponse          = hashicorp.TimeoutNowResponse
	Transport                   = hashicorp.Transport
	WithClose                   = hashicorp.WithClose
	WithPeers                   = hashicorp.WithPeers
	WithPreVote                 = hashicorp.WithPreVote
	WithRPCHeader               = hashicorp.WithRPCHeader
	WrappingFSM                 = hashicorp.WrappingFSM
)

// The constants of hashicorp/raft.
const (
	AddNonvoter             = hashicorp.AddNonvoter
	AddStaging              = hashicorp.AddStaging
	AddVoter                = hashicorp.AddVoter
	Candidate               = hashicorp.Candidate
	DefaultMaxRPCsInFlight  = hashicorp.DefaultMaxRPCsInFlight
	DefaultTimeoutScale     = hashicorp.DefaultTimeoutScale
	DemoteVoter             = hashicorp.DemoteVoter
	Follower                = hashicorp.Follower
	Leader                  = hashicorp.Leader
	LogAddPeerDeprecated    = hashicorp.LogAddPeerDeprecated
	LogBarrier              = hashicorp.LogBarrier
	LogCommand              = hashicorp.LogCommand
	LogConfiguration        = hashicorp.LogConfiguration
	LogNoop                 = hashicorp.LogNoop
	LogRemovePeerDeprecated = hashicorp.LogRemovePeerDeprecated
	Nonvoter                = hashicorp.Nonvoter
	Promote                 = hashicorp.Promote
	ProtocolVersionMax      = hashicorp.ProtocolVersionMax
	ProtocolVersionMin      = hashicorp.ProtocolVersionMin
	RemoveServer            = hashicorp.RemoveServer
	Shutdown                = hashicorp.Shutdown
	SnapshotVersionMax      = hashicorp.SnapshotVersionMax
	SnapshotVersionMin      = hashicorp.SnapshotVersionMin
	Staging                 = hashicorp.Staging
	SuggestedMaxDataSize    = hashicorp.SuggestedMaxDataSize
	Voter                   = hashicorp.Voter
)

// The errors of hashicorp/raft. They are the same values, so == works with either.
var (
	ErrAbortedByRestore                = hashicorp.ErrAbortedByRestore
	ErrCantBootstrap                   = hashicorp.ErrCantBootstrap
	ErrEnqueueTimeout                  = hashicorp.ErrEnqueueTimeout
	ErrLeader                          = hashicorp.ErrLeader
	ErrLeadershipLost                  = hashicorp.ErrLeadershipLost
	ErrLeadershipTransferInProgress    = hashicorp.ErrLeadershipTransferInProgress
	ErrLogNotFound                     = hashicorp.ErrLogNotFound
	ErrNotLeader                       = hashicorp.ErrNotLeader
	ErrNotVoter                        = hashicorp.ErrNotVoter
	ErrNothingNewToSnapshot            = hashicorp.ErrNothingNewToSnapshot
	ErrPipelineReplicationNotSupported = hashicorp.ErrPipelineReplicationNotSupported
	ErrPipelineShutdown                = hashicorp.ErrPipelineShutdown
	ErrRaftShutdown                    = hashicorp.ErrRaftShutdown
	ErrTransportShutdown               = hashicorp.ErrTransportShutdown
	ErrUnsupportedProtocol             = hashicorp.ErrUnsupportedProtocol
)
