package grouptest

import (
	"crypto/ed25519"
	"io"
	"net"
	"sync"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/bft/group/internal/hook"
	"github.com/tenet-go/tenet/host/transport"
	harness "github.com/tenet-go/tenet/internal/harness/services/bft"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// prepared is a network whose node or client need not verify the signatures that
// this process has made. In the simulator, it also does without TLS.
type prepared struct{ transport.Network }

// IsLocal lets the nodes of a simulation start without group.Init.
func (prepared) IsLocal() bool { return true }

func (n prepared) Scheduler() *sched.Scheduler { return sched.Of(n.Network) }

func (n prepared) Hooks(keys *format.Keys) hook.Set {
	keys.Votes = cachedVotes{keys.Votes, keys.Cluster}
	keys.SignFunc = func(key ed25519.PrivateKey, message []byte) []byte {
		bytes := ed25519.Sign(key, message)
		signed.add(signature{string(key[ed25519.SeedSize:]), string(message), string(bytes)})
		return bytes
	}
	keys.VerifyFunc = func(key ed25519.PublicKey, message, bytes []byte) bool {
		return signed.has(signature{string(key), string(message), string(bytes)}) || ed25519.Verify(key, message, bytes)
	}
	if n.Scheduler() == nil {
		return hook.Set{}
	}
	// Each end states its key truthfully, which TLS would enforce.
	return hook.Set{Tell: n.tell, Handshake: func(conn net.Conn, _ bool) (net.Conn, ed25519.PublicKey, error) {
		key := make([]byte, ed25519.PublicKeySize)
		_, err := conn.Write(keys.Own[ed25519.SeedSize:])
		if err == nil {
			_, err = io.ReadFull(conn, key)
		}
		return conn, key, err
	}}
}

// tell shows the simulator the snapshots that a node signs.
func (n prepared) tell(m *format.Message) {
	if observer, is := n.Network.(harness.SnapshotObserver); is && m.Kind == format.Vote {
		observer.SignsSnapshot(m.Certificate.Height, m.Certificate.Hash)
	}
}

// signed has recent valid signatures. It changes no result, so all runs share it.
var signed signatures

type signature struct{ key, message, bytes string }

type signatures struct {
	mu  sync.Mutex
	set map[signature]bool
}

func (s *signatures) add(valid signature) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.set == nil || len(s.set) == 1<<14 {
		s.set = map[signature]bool{}
	}
	s.set[valid] = true
}

func (s *signatures) has(claimed signature) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.set[claimed]
}

type cachedVotes struct {
	bft.Keys
	cluster string
}

func (c cachedVotes) entry(s bft.Statement, by bft.Signature) signature {
	return signature{c.cluster, string(bft.Vote{Statement: s, Signature: by}.AppendTo(nil)), by.Bytes}
}

func (c cachedVotes) Sign(s bft.Statement, id machine.NodeID) bft.Signature {
	by := c.Keys.Sign(s, id)
	signed.add(c.entry(s, by))
	return by
}

func (c cachedVotes) Verify(s bft.Statement, by bft.Signature) bool {
	return signed.has(c.entry(s, by)) || c.Keys.Verify(s, by)
}
