package bft

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Keys signs and verifies votes. Both methods must be deterministic.
type Keys interface {
	// Sign signs a statement as a node that this process runs. A signature has
	// at most 1,024 bytes.
	Sign(s Statement, signer machine.NodeID) Signature
	// Verify reports whether the signature is valid for the statement. It must
	// accept any input, and reject signers that are not members.
	Verify(s Statement, signature Signature) bool
}

type ed25519Keys struct {
	prefix  []byte
	public  map[machine.NodeID]ed25519.PublicKey
	private map[machine.NodeID]ed25519.PrivateKey
}

// Ed25519 returns the keys of a cluster, given the private keys of the nodes
// that this process runs. Sign panics for any other node.
//
// A signature covers the text "tenet/bft vote", the cluster's name, and the
// statement's kind, view and digest. Clusters that share a key must have
// different names, and so must a cluster that is recreated with empty storage.
func Ed25519(cluster string, public map[machine.NodeID]ed25519.PublicKey, private ...ed25519.PrivateKey) (Keys, error) {
	k := &ed25519Keys{
		slices.Clip(wire.AppendString([]byte("tenet/bft vote"), cluster)), maps.Clone(public), map[machine.NodeID]ed25519.PrivateKey{},
	}
	var wrong []error
	if cluster == "" {
		wrong = append(wrong, errors.New("the cluster name is empty"))
	}
	owners := map[string]machine.NodeID{}
	for _, id := range slices.Sorted(maps.Keys(public)) {
		if other, shared := owners[string(public[id])]; shared {
			wrong = append(wrong, fmt.Errorf("nodes %d and %d have the same public key", other, id))
		} else if len(public[id]) != ed25519.PublicKeySize {
			wrong = append(wrong, fmt.Errorf("the public key of node %d has %d bytes, expected %d", id, len(public[id]), ed25519.PublicKeySize))
		}
		owners[string(public[id])] = id
	}
	for _, key := range private {
		if len(key) != ed25519.PrivateKeySize {
			wrong = append(wrong, fmt.Errorf("a private key has %d bytes, expected %d", len(key), ed25519.PrivateKeySize))
		} else if id, found := owners[string(key[ed25519.SeedSize:])]; found {
			k.private[id] = key
		} else {
			wrong = append(wrong, errors.New("a private key matches no node's public key"))
		}
	}
	if len(wrong) > 0 {
		return nil, fmt.Errorf("bft: keys: %w", errors.Join(wrong...))
	}
	return k, nil
}

func (k *ed25519Keys) message(s Statement) []byte {
	return s.appendTo(k.prefix)
}

func (k *ed25519Keys) Sign(s Statement, signer machine.NodeID) Signature {
	key, found := k.private[signer]
	if !found {
		panic(fmt.Sprintf("bft: no private key for node %d", signer))
	}
	return Signature{signer, string(ed25519.Sign(key, k.message(s)))}
}

func (k *ed25519Keys) Verify(s Statement, signature Signature) bool {
	key, found := k.public[signature.Signer]
	return found && ed25519.Verify(key, k.message(s), []byte(signature.Bytes))
}
