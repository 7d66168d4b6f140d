package group

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/machine"
)

// Membership describes a cluster. It is public, and all nodes and clients need
// the same one. It is fixed for the cluster's lifetime, except for the
// addresses. Never use its keys for another cluster, or again after deleting
// the data directories: old signatures would be valid there.
type Membership struct {
	// Nodes has 3f+1 nodes, from 4 to 31. The first has node ID 1.
	Nodes []Member `json:"nodes"`
	// Clients are the keys that may sign commands and queries, from 1 to 1,024.
	Clients []ed25519.PublicKey `json:"clients"`
	// CheckpointBlocks is the number of blocks after which nodes take a
	// snapshot. They also take one after 64 MiB of commands. 0 means 1,024.
	//
	// A node truncates its log once f+1 nodes have signed the snapshot.
	CheckpointBlocks uint32 `json:"checkpoint_blocks,omitempty"`
}

// Member is a node of a cluster.
type Member struct {
	// Address is host:port, for peers and clients.
	Address string            `json:"address"`
	Key     ed25519.PublicKey `json:"key"`
}

const maxClients = 1024

// Check returns an error that lists all that is wrong with m.
func (m *Membership) Check() error {
	var wrong []error
	if n := len(m.Nodes); n < 4 || n > format.MaxNodes || n%3 != 1 {
		wrong = append(wrong, fmt.Errorf("there are %d nodes, expected 3f+1: 4, 7, 10 and so on up to %d", n, format.MaxNodes))
	}
	if n := len(m.Clients); n < 1 || n > maxClients {
		wrong = append(wrong, fmt.Errorf("there are %d client keys, expected 1 to %d", n, maxClients))
	}
	owners := map[string]string{}
	unique := func(owner, what, value string) {
		if other, taken := owners[what+value]; taken {
			wrong = append(wrong, fmt.Errorf("%s and %s have the same %s, expected one for each", other, owner, what))
		}
		owners[what+value] = owner
	}
	key := func(owner string, key ed25519.PublicKey) {
		if unique(owner, "key", string(key)); len(key) != ed25519.PublicKeySize {
			wrong = append(wrong, fmt.Errorf("the key of %s has %d bytes, expected %d", owner, len(key), ed25519.PublicKeySize))
		}
	}
	for i, node := range m.Nodes {
		owner := fmt.Sprint("node ", i+1)
		key(owner, node.Key)
		unique(owner, "address", node.Address)
		if _, port, err := net.SplitHostPort(node.Address); err != nil || port == "" {
			wrong = append(wrong, fmt.Errorf("the address of %s is %q, expected host:port", owner, node.Address))
		}
	}
	for i, client := range m.Clients {
		key(fmt.Sprint("client ", i+1), client)
	}
	if len(wrong) > 0 {
		return fmt.Errorf("bft: membership: %w", errors.Join(wrong...))
	}
	return nil
}

func (m *Membership) checkpointBlocks() int64 { return int64(cmp.Or(m.CheckpointBlocks, 1024)) }

// keys checks m, and returns its keys. own may be nil.
func (m *Membership) keys(own ed25519.PrivateKey) (_ *format.Keys, err error) {
	if err := m.Check(); err != nil {
		return nil, err
	}
	k := &format.Keys{Clients: slices.Clone(m.Clients), Own: own, SignFunc: ed25519.Sign, VerifyFunc: ed25519.Verify}
	public, private := map[machine.NodeID]ed25519.PublicKey{}, []ed25519.PrivateKey(nil)
	for i, node := range m.Nodes {
		k.Nodes, public[machine.NodeID(i+1)] = append(k.Nodes, node.Key), node.Key
		if own != nil && node.Key.Equal(own.Public()) {
			private = append(private, own)
		}
	}
	k.Cluster = fmt.Sprintf("bft membership %x", sha256.Sum256(fmt.Appendf(nil, "%x %x %d", k.Nodes, k.Clients, m.checkpointBlocks())))
	k.Votes, err = bft.Ed25519(k.Cluster, public, private...)
	return k, err
}

// VerifyProof verifies a [Proof.Data], and returns the node that it proves
// faulty. It needs no private key and no running node.
func (m *Membership) VerifyProof(data []byte) (Proof, error) {
	keys, err := m.keys(nil)
	if err != nil {
		return Proof{}, err
	}
	record, _ := bft.Codec{}.DecodeRecord(data) // nil is no Equivocation
	if e, ok := record.(bft.Equivocation); ok && e.Verify(keys.Votes) {
		return proofOf(e), nil
	}
	return Proof{}, errors.New("bft: the proof is not two conflicting votes that a node of this membership has signed")
}

// Proof is two conflicting votes with one node's signature, which a correct node
// never makes. The node lies, has lost its data, or its key is used twice.
type Proof struct {
	// Node is the faulty node, and View the view of both votes.
	Node machine.NodeID
	View uint64
	// Data has the votes, for [Membership.VerifyProof].
	Data []byte
}

func proofOf(e bft.Equivocation) Proof { return Proof{e.First.Signer, e.First.View, e.AppendTo(nil)} }

// ReadMembership reads and checks a membership file, which is the JSON encoding
// of a Membership. The command "tenet bft keys" creates one.
func ReadMembership(path string) (m Membership, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return m, fmt.Errorf("bft: read the membership: %w", err)
	}
	in := json.NewDecoder(bytes.NewReader(text))
	in.DisallowUnknownFields()
	if err = in.Decode(&m); err == nil && in.More() {
		err = errors.New("text follows the JSON object")
	}
	if err != nil {
		return Membership{}, fmt.Errorf("bft: %s is not a membership file: %w", path, err)
	}
	return m, m.Check()
}

// ReadKey reads an Ed25519 private key from a PEM file in PKCS #8 format, as
// "tenet bft keys" and "openssl genpkey -algorithm ed25519" write it.
func ReadKey(path string) (ed25519.PrivateKey, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("bft: read the key: %w", err)
	}
	if block, _ := pem.Decode(text); block != nil {
		parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes) // nil is no key
		if key, ok := parsed.(ed25519.PrivateKey); ok {
			return key, nil
		}
	}
	return nil, fmt.Errorf("bft: %s is not an Ed25519 private key in PEM format: create one with tenet bft keys", path)
}
