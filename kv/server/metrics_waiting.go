package server

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

// etcd's standard alerts fire for each method of which 1% of the calls take more
// than 150 ms, or end with a code such as DeadlineExceeded. Neither is a fault in a
// call that waits by design.

// waiting has the methods that last until another client acts, or the caller leaves.
var waiting = map[string]bool{
	v3lockpb.Lock_Lock_FullMethodName:             true,
	v3electionpb.Election_Campaign_FullMethodName: true,
	v3electionpb.Election_Observe_FullMethodName:  true,
	pb.Watch_Watch_FullMethodName:                 true,
	pb.Lease_LeaseKeepAlive_FullMethodName:        true,
	healthpb.Health_Watch_FullMethodName:          true,
}

// slowByDesign reports whether the duration of a unary call says nothing about the
// server's health. The alert itself leaves out Defragment.
func slowByDesign(method string, request any) bool {
	switch r := request.(type) {
	case *pb.AuthenticateRequest, *pb.AuthUserAddRequest, *pb.AuthUserChangePasswordRequest:
		return true // bcrypt
	case *pb.HashRequest, *pb.HashKVRequest:
		return true // they read the whole store
	case *pb.CompactionRequest:
		return r.Physical
	default:
		return waiting[method]
	}
}

// countedCode returns the code under which a call is counted. A caller that stops
// waiting has canceled its call, whether or not it has used a deadline for that.
// The server's own timeout has the code Unavailable.
func countedCode(method string, err error) codes.Code {
	code := status.Code(err)
	if code == codes.DeadlineExceeded && waiting[method] {
		return codes.Canceled
	}
	return code
}
