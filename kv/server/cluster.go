package server

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/kv"
)

// cluster implements etcd's Cluster and Maintenance services.
type cluster struct {
	pb.UnimplementedClusterServer
	pb.UnimplementedMaintenanceServer
	*Server
}

// APIVersion is the version of etcd whose API is served. Clients choose features
// by it.
const APIVersion = "3.7.0"

// usage returns the size that counts toward the store's limit, and that limit.
func (s *Server) usage() (used, limit uint64) {
	s.service.View(func(state *kv.State) { used, limit = state.Usage().Total, state.Limits().Total })
	return used, limit
}

func (s cluster) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	node, err := s.node.Status()
	if err != nil {
		return nil, err
	}
	response := &pb.StatusResponse{
		Version: APIVersion, DowngradeInfo: &pb.DowngradeInfo{},
		Leader: uint64(node.Leader), RaftTerm: node.Term, RaftIndex: node.Committed, RaftAppliedIndex: node.Applied,
		IsLearner: isLearner(node, node.ID), Header: s.header(s.revision()),
	}
	used, limit := s.usage()
	response.DbSize, response.DbSizeInUse = s.dbSize(used)
	response.DbSizeQuota = int64(limit)
	for _, a := range s.alarms(node) {
		response.Errors = append(response.Errors, fmt.Sprintf("memberID:%d alarm:%v", a.MemberID, a.Alarm))
	}
	if problem := s.fullDisk(node); problem != "" {
		response.Errors = append(response.Errors, problem)
	}
	if node.Leader == 0 {
		response.Errors = append(response.Errors, "no leader is known")
	}
	if node.Paused {
		response.Errors = append(response.Errors, "the node is unresponsive: its disk may be stalled")
	}
	return response, nil
}
