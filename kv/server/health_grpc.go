package server

import (
	"context"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

// grpcHealth is gRPC's health service. Like etcd's, it only shows that the
// process serves. gRPC's own implementation would keep every name that a client
// has watched.
type grpcHealth struct {
	healthpb.UnimplementedHealthServer
	*Server
}

func (grpcHealth) Check(_ context.Context, r *healthpb.HealthCheckRequest) (*healthpb.HealthCheckResponse, error) {
	if r.Service != "" {
		return nil, status.Error(codes.NotFound, "unknown service, expected an empty name")
	}
	return &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_SERVING}, nil
}

func (h grpcHealth) List(ctx context.Context, _ *healthpb.HealthListRequest) (*healthpb.HealthListResponse, error) {
	serving, err := h.Check(ctx, &healthpb.HealthCheckRequest{})
	return &healthpb.HealthListResponse{Statuses: map[string]*healthpb.HealthCheckResponse{"": serving}}, err
}

func (h grpcHealth) Watch(r *healthpb.HealthCheckRequest, stream healthpb.Health_WatchServer) error {
	serving, err := h.Check(stream.Context(), r)
	if err != nil { // gRPC's health protocol keeps such a stream open
		serving = &healthpb.HealthCheckResponse{Status: healthpb.HealthCheckResponse_SERVICE_UNKNOWN}
	}
	if err := stream.Send(serving); err != nil {
		return err
	}
	select {
	case <-stream.Context().Done():
		return stream.Context().Err()
	case <-h.running.Done():
		return rpctypes.ErrGRPCStopped
	}
}
