package grpcbalance_test

import (
	"fmt"
	"log"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/balance/grpcbalance"
)

// The client stays idle, and resolves no name, until its first call.
func ExampleWith() {
	conn, err := grpc.NewClient("dns:///users.invalid:443",
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpcbalance.With(balance.Config{Policy: balance.PeakEWMA}))
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(conn.GetState(), conn.Close())
	// Output: IDLE <nil>
}
