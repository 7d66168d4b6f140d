package group_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/internal/loopback"
)

// Four nodes on one machine tolerate one that lies. A real cluster reads its
// membership and keys with ReadMembership and ReadKey.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	addresses, err := loopback.Addresses(4)
	if err != nil {
		log.Panic(err)
	}
	clientPublic, clientKey, err := ed25519.GenerateKey(nil)
	if err != nil {
		log.Panic(err)
	}
	members := group.Membership{Clients: []ed25519.PublicKey{clientPublic}}
	var keys []ed25519.PrivateKey
	for _, address := range addresses {
		public, key, err := ed25519.GenerateKey(nil)
		if err != nil {
			log.Panic(err)
		}
		members.Nodes = append(members.Nodes, group.Member{Address: address, Key: public})
		keys = append(keys, key)
	}

	var nodes []*group.Node
	for i, key := range keys {
		dataDir := filepath.Join(dir, fmt.Sprint(i+1))

		// On each of four nodes. members has all addresses and public keys.
		config := group.Config{Members: members, Key: key, Dir: dataDir}
		app := new(tally) // your rsm.StateMachine; this one counts commands
		node, err := group.Start(app, config)
		if err != nil {
			log.Panic(err)
		}
		nodes = append(nodes, node)
	}

	// In a client:
	config := group.ClientConfig{Members: members, Key: clientKey}
	client, err := group.NewClient(config)
	if err != nil {
		log.Panic(err)
	}
	count, err := client.Do(ctx, "count") // f+1 nodes sent this result
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(count) // 1
	err = client.Close()
	if err != nil {
		log.Panic(err)
	}

	for _, node := range nodes {
		err := node.Shutdown(ctx)
		if err != nil {
			log.Panic(err)
		}
	}
	// Output: 1
}
