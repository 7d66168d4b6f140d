package grpcbalance_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/balance/grpcbalance"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

// A server registers, and a client finds it by the name of its service. The registry
// has one node here, on a simulated disk.
func ExampleResolver() {
	ctx := context.Background()
	service := kvclient.NewService()
	node, err := replicated.Start(ctx, service, replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, ElectionTimeout: 100 * time.Millisecond,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("one"),
	})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = node.Close(ctx) }()
	store := kvclient.New(service.At(node))

	// In each server:
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Panic(err)
	}
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go func() { _ = server.Serve(listener) }()
	defer server.GracefulStop()
	registration, err := discovery.Register(ctx, store, "api/a", balance.Backend{Address: listener.Addr().String()}, 10*time.Second)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = registration.Close(ctx) }()

	// In each client:
	plaintext := grpc.WithTransportCredentials(insecure.NewCredentials())
	registry := grpcbalance.Resolver{Store: store}
	conn, err := registry.NewClient("api", plaintext)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = conn.Close() }()
	response, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{})
	fmt.Println(response.GetStatus(), err)
	// Output: SERVING <nil>
}
