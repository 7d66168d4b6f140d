package server

import (
	"context"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// cluster implements the parts of etcd's Cluster and Maintenance services that
// clients need.
type cluster struct {
	pb.UnimplementedClusterServer
	pb.UnimplementedMaintenanceServer
	*Server
}

// apiVersion is the version of etcd whose API is served. Clients choose features
// by it.
const apiVersion = "3.7.0"

func (s cluster) MemberList(ctx context.Context, r *pb.MemberListRequest) (*pb.MemberListResponse, error) {
	response := &pb.MemberListResponse{}
	if err := s.read(ctx, !r.Linearizable, func(state *kv.State) { response.Header = s.header(state.Revision()) }); err != nil {
		return nil, err
	}
	scheme := "http://"
	if s.config.TLS != (TLS{}) {
		scheme = "https://"
	}
	for _, m := range s.node.Members() {
		member := &pb.Member{ID: uint64(m.ID), Name: fmt.Sprint("node", uint64(m.ID)), PeerURLs: []string{"tenet://" + m.Address}, IsLearner: m.Kind == replicated.Learner}
		if address := s.config.Endpoints[m.ID]; address != "" && m.Kind != replicated.Witness {
			member.ClientURLs = []string{scheme + address}
		}
		response.Members = append(response.Members, member)
	}
	return response, nil
}

func (s cluster) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	node, err := s.node.Status()
	if err != nil {
		return nil, err
	}
	response := &pb.StatusResponse{
		Version: apiVersion, DowngradeInfo: &pb.DowngradeInfo{},
		Leader: uint64(node.Leader), RaftTerm: node.Term, RaftIndex: node.Committed, RaftAppliedIndex: node.Applied,
		IsLearner: slices.ContainsFunc(s.node.Members(), func(m replicated.Member) bool { return m.ID == node.ID && m.Kind == replicated.Learner }),
	}
	s.service.View(func(state *kv.State) {
		response.Header, response.DbSizeQuota = s.header(state.Revision()), int64(state.Limits().Total)
		response.DbSize, response.DbSizeInUse = s.dbSize(state.Usage().Total)
	})
	if node.Leader == 0 {
		response.Errors = append(response.Errors, "no leader is known")
	}
	if node.Paused {
		response.Errors = append(response.Errors, "the node is unresponsive: its disk may be stalled")
	}
	return response, nil
}

// Alarm always returns an empty list: a full store accepts puts again as soon
// as it has room.
func (s cluster) Alarm(_ context.Context, r *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	if r.Action != pb.AlarmRequest_GET {
		return nil, status.Errorf(codes.Unimplemented, "method Alarm with action %v not implemented", r.Action)
	}
	return &pb.AlarmResponse{Header: s.header(s.revision())}, nil
}
