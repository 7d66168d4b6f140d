// Gossip is a chat without a server. It prints who joins, leaves and fails, and
// broadcasts each line of its input. Run it in two terminals:
//
//	go run ./examples/gossip -name ada
//	go run ./examples/gossip -name bob -listen 127.0.0.1:7947
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"

	"github.com/tenet-go/tenet/detector/gossip"
)

func main() {
	name := flag.String("name", "", "this member's name")
	listen := flag.String("listen", "127.0.0.1:7946", "this member's UDP address")
	seed := flag.String("seed", "127.0.0.1:7946", "the address of any member")
	insecure := flag.Bool("insecure", false, "trust the network beyond loopback")
	flag.Parse()
	if err := chat(context.Background(), *name, *listen, *seed, *insecure, os.Stdin); err != nil {
		log.Fatal(err)
	}
}

func chat(ctx context.Context, name, listen, seed string, insecure bool, input io.Reader) error {
	node, err := gossip.Start(gossip.Config{Cluster: "chat", Name: name, Listen: listen, Seeds: []string{seed}, Insecure: insecure})
	if err != nil {
		return err
	}
	go func() {
		for event := range node.Events(ctx) {
			fmt.Println(event.Name, event.Change)
		}
	}()
	go func() {
		for message := range node.Messages(ctx) {
			fmt.Printf("%s: %s\n", message.From, message.Payload)
		}
	}()
	err = node.Ready(ctx)
	lines := bufio.NewScanner(input)
	for err == nil && lines.Scan() {
		err = node.Broadcast(lines.Bytes())
	}
	return errors.Join(err, lines.Err(), node.Shutdown(ctx))
}
