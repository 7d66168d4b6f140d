package bft

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// testKeys has all four private keys of a cluster, and counts verifications.
type testKeys struct {
	Keys
	verified int
}

func (k *testKeys) Verify(s Statement, signature Signature) bool {
	k.verified++
	return k.Keys.Verify(s, signature)
}

func newKeys(t *testing.T, cluster string) *testKeys {
	public, private := map[machine.NodeID]ed25519.PublicKey{}, []ed25519.PrivateKey(nil)
	for id := range machine.NodeID(4) {
		private = append(private, ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(id)}, ed25519.SeedSize)))
		public[id+1] = private[id].Public().(ed25519.PublicKey)
	}
	keys, err := Ed25519(cluster, public, private...)
	require.NoError(t, err)
	return &testKeys{Keys: keys}
}

// subject is one node of four, with a disk that completes each write at once.
// The test plays the other nodes.
type subject struct {
	*Node
	t       *testing.T
	keys    *testKeys
	disk    machine.Durable
	applied []machine.Command
}

func newSubject(t *testing.T, id machine.NodeID) *subject {
	s := &subject{t: t, keys: newKeys(t, "test"), disk: &Storage{}}
	p, err := New(Config{Nodes: []machine.NodeID{1, 2, 3, 4}, Keys: s.keys, MaxBlockBytes: 100, MaxQueueBytes: 200})
	require.NoError(t, err)
	s.Node = p.Recover(id, s.disk, &machine.Output{}).(*Node)
	return s
}

func (s *subject) do(in machine.Input) (out machine.Output) {
	s.Step(in, &out)
	for _, r := range out.Records {
		require.NoError(s.t, s.disk.Add(r))
	}
	if out.Seq != 0 {
		s.Step(machine.Persisted{Seq: out.Seq}, &machine.Output{})
	}
	for _, a := range out.Applies {
		s.applied = append(s.applied, a.Command)
	}
	return out
}

// restart recovers from the encoded summary of the storage.
func (s *subject) restart() {
	disk := &Storage{}
	for _, r := range s.disk.(*Storage).Records() {
		decoded, err := Codec{}.DecodeRecord(r.AppendTo(nil))
		require.NoError(s.t, err)
		require.NoError(s.t, disk.Add(decoded))
	}
	require.Equal(s.t, s.disk.Clone().AppendTo(nil), disk.AppendTo(nil))
	var out machine.Output
	s.Node, s.applied = s.protocol.Recover(s.id, disk, &out).(*Node), nil
	for _, a := range out.Applies {
		s.applied = append(s.applied, a.Command)
	}
}

func (s *subject) request(op machine.Op) machine.Result {
	return s.do(machine.Request{ID: 1, Op: op}).Replies[0].Result
}

// get delivers messages from a peer, and returns what the node sends to it.
func (s *subject) get(messages ...machine.Message) (sent []machine.Message) {
	for _, m := range messages {
		sent = append(sent, s.sent(machine.Receive{From: s.id%4 + 1, Message: m})...)
	}
	return sent
}

func (s *subject) sent(in machine.Input) (sent []machine.Message) {
	for _, send := range s.do(in).Sends {
		if send.To == s.id%4+1 {
			sent = append(sent, send.Message)
		}
	}
	return sent
}

func (s *subject) refuses(messages ...machine.Message) {
	s.t.Helper()
	for _, m := range messages {
		before := s.AppendTo(nil)
		out := s.do(machine.Receive{From: s.id%4 + 1, Message: m})
		require.True(s.t, out.Empty() && bytes.Equal(before, s.AppendTo(nil)), "%v is accepted", m)
	}
}

func (s *subject) vote(kind Kind, ref Ref, signer machine.NodeID) Vote {
	return Vote{Statement{kind, ref}, s.keys.Sign(Statement{kind, ref}, signer)}
}

// cert returns a certificate of nodes 1, 2 and 3.
func (s *subject) cert(kind Kind, ref Ref) Certificate {
	c := Certificate{Statement: Statement{kind, ref}}
	for id := range machine.NodeID(3) {
		c.Signatures = append(c.Signatures, s.keys.Sign(c.Statement, id+1))
	}
	return c
}

func (s *subject) proposal(b Block) Proposal {
	return Proposal{b, s.vote(Notarize, b.Ref(), s.protocol.Leader(b.View)).Bytes}
}

func commit(height uint64, b Block) Commit { return Commit{Checkpoint{height, b.Ref()}, b.Commands} }

// Two rival blocks of view 1, and a child of the first.
var (
	first = Block{View: 1, Commands: []string{"a"}}
	rival = Block{View: 1, Commands: []string{"b"}}
	child = Block{View: 2, Parent: first.Ref()}
)

func TestCommitTakesFourVerificationsAndEndsIdle(t *testing.T) {
	s := newSubject(t, 2)
	s.request(Submit{"a"})
	s.get(s.proposal(first), s.vote(Notarize, first.Ref(), 3))
	s.refuses(s.vote(Notarize, first.Ref(), 4), s.cert(Notarize, first.Ref()))
	s.get(s.vote(Finalize, first.Ref(), 1), s.vote(Finalize, first.Ref(), 3))
	s.refuses(s.vote(Finalize, first.Ref(), 4))
	require.Equal(t, []machine.Command{commit(1, first)}, s.applied)
	require.Equal(t, 4, s.keys.verified)

	require.Equal(t, []machine.Message{Status{Final: 1}}, s.sent(machine.Fire{Timer: RetransmitTimer{}}))
	for _, id := range []machine.NodeID{1, 3, 4} {
		s.do(machine.Receive{From: id, Message: Status{Final: 1, Response: true}})
	}
	require.Equal(t, machine.Output{Action: "Retransmit"}, s.do(machine.Fire{Timer: RetransmitTimer{}}))
	require.Zero(t, s.do(machine.Fire{Timer: ViewTimer{}}))
	require.Zero(t, s.do(machine.Flush{}), "the node leads view 2")
}

func TestQueueAndBlocksAreLimited(t *testing.T) {
	s := newSubject(t, 1)
	require.Equal(t, TooLarge, s.request(Submit{strings.Repeat("x", 85)}))
	for _, c := range "abcdd" {
		require.Equal(t, Accepted, s.request(Submit{strings.Repeat(string(c), 34)}))
	}
	require.Equal(t, Busy, s.request(Submit{"e"}))
	require.Empty(t, s.do(machine.Request{ID: 1, Op: Submit{"e"}}).Timers, "pending timers are not restarted")
	b := s.sent(machine.Flush{})[0].(Proposal).Block
	require.Equal(t, s.queue[:2], b.Commands)
	require.Contains(t, newSubject(t, 2).get(s.proposal(b)), s.vote(Notarize, b.Ref(), 2), "the block is exactly full")
	s.get(s.cert(Notarize, b.Ref()), s.cert(Nullify, Ref{View: 2}), s.cert(Nullify, Ref{View: 3}), s.cert(Nullify, Ref{View: 4}))
	require.Equal(t, s.queue[2:], s.sent(machine.Flush{})[0].(Proposal).Block.Commands)
	s.get(s.cert(Finalize, b.Ref()))
	require.Equal(t, 2, s.Queued())
	require.Equal(t, Accepted, s.request(Submit{"e"}))
}

func TestFaultyPeerCannotExhaustMemory(t *testing.T) {
	s := newSubject(t, 4)
	s.refuses(s.proposal(Block{View: 1, Commands: make([]string, 7)}), first, s.cert(Nullify, Ref{View: Window + 2}))
	for i := range uint64(120) {
		for _, view := range []uint64{i%10*4 + 1, math.MaxUint64 - 4*i - 2} { // node 1 leads them
			b := Block{View: view, Commands: []string{fmt.Sprint(i)}}
			s.get(s.proposal(b), s.vote(Finalize, b.Ref(), 1))
		}
	}
	require.Len(t, s.state.rounds, Window/4+1)
	for _, r := range s.state.rounds {
		require.LessOrEqual(t, len(r.votes), 3)
	}
	require.Len(t, s.applied, 1, "one proof of equivocation")
}

func TestAProofUsesCertificatesAndWaitsForTheDisk(t *testing.T) {
	s := newSubject(t, 4)
	s.get(s.cert(Notarize, first.Ref()))
	proof := Equivocation{s.vote(Notarize, first.Ref(), 2), s.vote(Notarize, rival.Ref(), 2)}
	out := s.do(machine.Receive{From: 2, Message: proof.Second})
	require.Equal(t, []machine.Command{proof}, s.applied)
	require.Equal(t, out.Seq, out.Applies[0].After)
}

func TestDecodedMessagesAreLimited(t *testing.T) {
	const mib = 1 << 20
	block := func(count, size int) Block {
		return Block{Commands: slices.Repeat([]string{strings.Repeat("x", size)}, count)}
	}
	signature := strings.Repeat("s", maxSignatureBytes)
	for name, c := range map[string]struct {
		machine.Message
		accepted bool
	}{
		"a block of empty commands":    {block(mib/16, 0), true},
		"a proposal of short commands": {Proposal{block(mib/49, 33), signature}, true},
		"one command":                  {block(1, mib-16), true},
		"the largest certificate":      {Certificate{Signatures: slices.Repeat([]Signature{{1, signature}}, maxNodes)}, true},
		"one command too many":         {block(mib/16+1, 0), false},
		"one byte too many":            {block(1, mib-15), false},
		"1 MiB of empty commands":      {Proposal{Block: block(mib, 0)}, false},
		"1 MiB of empty signatures":    {Certificate{Signatures: make([]Signature, mib/2)}, false},
		"a proposal's long signature":  {Proposal{Signature: signature + "s"}, false},
		"a vote's long signature":      {Vote{Signature: Signature{1, signature + "s"}}, false},
	} {
		b := c.AppendTo(nil)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Codec{}.DecodeMessage(b)
		runtime.ReadMemStats(&after)
		require.Equal(t, c.accepted, err == nil, "%s: %v", name, err)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(mib*17/16+32<<10), name)
	}
	_, err := Codec{MaxBlockBytes: 2 * mib}.DecodeMessage(block(1, mib).AppendTo(nil))
	require.NoError(t, err)
}

func TestAStoredBlockIsReadWithAnyLimit(t *testing.T) {
	stored := Block{View: 1, Commands: []string{strings.Repeat("x", defaultBlockBytes), ""}}.AppendTo(nil)
	for _, codec := range []Codec{{}, {MaxBlockBytes: 17}} {
		_, err := codec.DecodeRecord(stored)
		require.NoError(t, err)
		_, err = codec.DecodeMessage(stored)
		require.Error(t, err)
	}
}

func TestAMissingBlockIsFetchedLessAndLessOften(t *testing.T) {
	s, fetch := newSubject(t, 4), machine.Message(Fetch{first.Ref()})
	require.Contains(t, s.get(s.cert(Notarize, first.Ref())), fetch)
	var fetched []int
	for period := 1; period <= 50; period++ {
		for _, m := range s.sent(machine.Fire{Timer: RetransmitTimer{}}) {
			if m == fetch {
				fetched = append(fetched, period)
			}
		}
	}
	require.Equal(t, []int{1, 3, 7, 15, 31, 47}, fetched)
}

func TestResponsesThatWaitForTheDiskAreLimited(t *testing.T) {
	for _, request := range []machine.Message{Status{}, Status{Final: 9, Base: 9, Response: true}, Fetch{first.Ref()}} {
		s := newSubject(t, 4)
		flood := func(from machine.NodeID) (effects int) {
			for range 2 * maxHeld {
				var out machine.Output
				s.Step(machine.Receive{From: from, Message: request}, &out)
				effects += len(out.Sends) + len(out.Applies)
			}
			return effects
		}
		var write machine.Output
		s.Step(machine.Receive{From: 1, Message: s.proposal(first)}, &write)
		require.Equal(t, maxHeld, flood(1), request)
		require.Equal(t, maxHeld, flood(2), "each peer has its own limit")
		s.Step(machine.Persisted{Seq: write.Seq}, &machine.Output{})
		require.Equal(t, 2*maxHeld, flood(1), request)
	}
}

func TestTimeoutsBackOffAndSilentLeadersAreSkipped(t *testing.T) {
	s := newSubject(t, 2)
	s.request(Submit{"a"})
	require.Contains(t, s.sent(machine.Fire{Timer: ViewTimer{}}), s.vote(Nullify, Ref{View: 1}, 2))
	require.Contains(t, s.sent(machine.Fire{Timer: RetransmitTimer{}}), s.vote(Nullify, Ref{View: 1}, 2))
	s.get(s.cert(Nullify, Ref{View: 1}), s.cert(Nullify, Ref{View: 2}), s.cert(Nullify, Ref{View: 3}))
	timeout, _ := s.protocol.Timeout(s.timer)
	require.Equal(t, 2*time.Second, timeout)
	require.Contains(t, s.get(s.cert(Nullify, Ref{View: 4})), s.vote(Nullify, Ref{View: 5}, 2))
	s.do(machine.Receive{From: 1, Message: Fetch{}})
	s.get(s.cert(Nullify, Ref{View: 5}), s.cert(Nullify, Ref{View: 6}), s.cert(Nullify, Ref{View: 7}))
	require.NotContains(t, s.get(s.cert(Nullify, Ref{View: 8})), s.vote(Nullify, Ref{View: 9}, 2))
}

func TestCatchUpAndCompaction(t *testing.T) {
	ahead, behind := newSubject(t, 1), newSubject(t, 2)
	var b Block
	for height := range uint64(2*catchUpBlocks + 10) {
		b = Block{View: ahead.Final().View + 1 + height%2*Window, Parent: ahead.Final().Ref}
		ahead.get(ahead.cert(Finalize, b.Ref()), b)
	}
	require.Len(t, ahead.get(Status{Response: true}), catchUpBlocks)

	fifth := ahead.applied[4].(Commit).Checkpoint
	require.Equal(t, Mismatch, ahead.request(Compact{Checkpoint{4, fifth.Ref}}))
	require.Equal(t, Mismatch, ahead.request(Compact{Checkpoint{1000, fifth.Ref}}))
	require.Equal(t, Accepted, ahead.request(Compact{fifth}))
	ahead.restart()
	require.Equal(t, Restore{fifth}, ahead.applied[0])
	behind.get(ahead.get(Status{})...)
	require.Equal(t, []machine.Command{Behind{3}}, behind.applied)

	require.Equal(t, Accepted, behind.request(Compact{fifth}))
	for m := []machine.Message{Status{Final: fifth.View}}; len(m) > 0; {
		m = behind.get(ahead.get(m...)...)
	}
	require.Equal(t, commit(2*catchUpBlocks+10, b), behind.applied[len(behind.applied)-1])
	require.Equal(t, ahead.applied, behind.applied[1:])
}

func TestConfiguration(t *testing.T) {
	_, err := New(Config{Nodes: []machine.NodeID{1, 1}, Timeout: -1, MaxBlockBytes: 5, MaxQueueBytes: 1})
	require.Regexp(t, "(?s)twice.*no keys.*Timeout.*MaxBlockBytes.*MaxQueueBytes", err)
	key := make(ed25519.PublicKey, ed25519.PublicKeySize)
	_, err = Ed25519("", map[machine.NodeID]ed25519.PublicKey{1: key, 2: key, 3: nil}, nil, ed25519.NewKeyFromSeed(key))
	require.Regexp(t, "(?s)name is empty.*same public key.*node 3 has 0 bytes.*private key has 0.*matches no node", err)
	for n := 1; n <= 1000; n++ { // the assumption of the proof, and that the correct nodes are a quorum
		p := Protocol{Config{Nodes: make([]machine.NodeID, n)}}
		require.True(t, 2*p.Quorum()-n > p.Faulty() && p.Quorum() <= n-p.Faulty(), n)
	}
}

// FuzzMessages checks that a message has one encoding, and that none makes a
// node panic.
func FuzzMessages(f *testing.F) {
	vote := Vote{Statement{Finalize, first.Ref()}, Signature{3, "signature"}}
	for _, m := range []machine.Data{
		vote, first, Proposal{child, "signature"}, Fetch{first.Ref()}, Status{math.MaxUint64, 1, true},
		Certificate{vote.Statement, []Signature{vote.Signature}}, Compact{Checkpoint{1, first.Ref()}}, Equivocation{vote, vote},
	} {
		f.Add(m.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, err := (Codec{}).DecodeRecord(b); err == nil {
			require.Equal(t, b, r.AppendTo(nil))
		}
		if m, err := (Codec{}).DecodeMessage(b); err == nil {
			require.Equal(t, b, m.AppendTo(nil))
			s := newSubject(t, 4)
			s.get(s.cert(Notarize, first.Ref()), m)
			require.Zero(t, s.Final())
		}
	})
}
