package grpcbalance_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/tenet-go/tenet/host/transport"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// A gRPC server shares its port with a node, here that of a key-value store. Peers,
// replicated.Dial and "tenet node status" use that address as usual.
func Example_sharedPort() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Panic(err)
	}
	defer listener.Close()
	address := listener.Addr().String()

	config := replicated.Config{ID: 1, Dir: dir, Peers: replicated.Peers{1: address}}
	network, others := transport.Share(listener)
	config.Network = network
	node, err := replicated.Start(ctx, kvclient.NewService(), config)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = node.Shutdown(ctx) }()

	server := grpc.NewServer() // with grpc.Creds for TLS
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go func() { _ = server.Serve(others) }()
	defer server.GracefulStop()

	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = conn.Close() }()
	response, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{})
	fmt.Println(response.GetStatus(), err)

	status, err := replicated.FetchStatus(ctx, address, replicated.ClientConfig{})
	fmt.Println("node", status.ID, err)
	// Output:
	// SERVING <nil>
	// node 1 <nil>
}
