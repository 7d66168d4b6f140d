package format

import (
	"crypto/ed25519"
	"crypto/sha256"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/machine"
)

// Domain says what is signed, so that a signature fits nothing else.
type Domain string

// The domains.
const (
	OfBatch      Domain = "tenet/bft batch"
	OfCheckpoint Domain = "tenet/bft checkpoint"
)

// Keys signs with one private key, and verifies with those of a membership.
type Keys struct {
	// Cluster is the fingerprint of the membership. Every signature covers it.
	Cluster string
	// Nodes has the key of node i+1 at index i.
	Nodes, Clients []ed25519.PublicKey
	Own            ed25519.PrivateKey
	// Votes signs and verifies for the core.
	Votes bft.Keys
	// SignFunc and VerifyFunc are those of package ed25519. The simulator adds a
	// cache.
	SignFunc   func(ed25519.PrivateKey, []byte) []byte
	VerifyFunc func(key ed25519.PublicKey, message, signature []byte) bool
}

// Faulty returns f.
func (k *Keys) Faulty() int { return (len(k.Nodes) - 1) / 3 }

func (k *Keys) message(d Domain, body string) []byte {
	digest := sha256.Sum256([]byte(body))
	return append([]byte(string(d)+"\x00"+k.Cluster), digest[:]...)
}

// Sign returns the signature of body.
func (k *Keys) Sign(d Domain, body string) string {
	return string(k.SignFunc(k.Own, k.message(d, body)))
}

// Verify reports whether a node has signed body.
func (k *Keys) Verify(id machine.NodeID, d Domain, body, signature string) bool {
	return id >= 1 && uint64(id) <= uint64(len(k.Nodes)) && k.verify(k.Nodes[id-1], d, body, signature)
}

func (k *Keys) verify(key ed25519.PublicKey, d Domain, body, signature string) bool {
	return k.VerifyFunc(key, k.message(d, body), []byte(signature))
}
