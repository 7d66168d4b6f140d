package replicated_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/replicated"
)

// A node and an HTTP server share one port. Peers, Dial and "tenet node status"
// use that address as usual.
func ExampleStart_sharedPort() {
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
	node, err := replicated.Start(ctx, new(adder), config)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = node.Shutdown(ctx) }()

	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sum, err := node.Do(r.Context(), r.FormValue("add"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "sum:", sum)
	})}
	go func() { _ = server.Serve(others) }() // or ServeTLS
	defer func() { _ = server.Shutdown(ctx) }()

	response, err := http.Post("http://"+address+"/?add=5", "", http.NoBody)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = response.Body.Close() }()
	_, _ = io.Copy(os.Stdout, response.Body)

	status, err := replicated.FetchStatus(ctx, address, replicated.ClientConfig{})
	fmt.Println(status.Role, err)
	// Output:
	// sum: 5
	// leader <nil>
}
