//go:build proof

package multipaxos

// The invariants of the loops that send, and the functions whose integers may wrap
// around. A loop without an invariant needs none: the verifier forgets what it writes.

import (
	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// Sums of bytes and offsets in snapshots may wrap around. The directive covers all
// arithmetic of a function. The theorems hold for the wrapped results, so safety does
// not depend on them.
//
//proof:wraps (*Node).propose
//proof:wraps (*Node).Check
//proof:wraps (*Node).checkProposal
//proof:wraps (*Node).replicate
//proof:wraps (*Node).matched
//proof:wraps (*Node).advance
//proof:wraps (*Node).sendChunk
//proof:wraps (*log).size
//proof:wraps (*log).before
//proof:wraps (*follower).full
func _() {}

func atEntry[T any](read func() T) T { return proof.At(proof.Entry(), read) }

// isAppendedTo says that a loop leaves a slice in its memory, or in new memory.
func isAppendedTo[T any](read func() []T) { isReused(proof.Entry(), read(), atEntry(read)) }

//proof:loop pending.Resolve 1
func resolveLoop(out *machine.Output, last machine.Seq, done int) {
	proof.Each(0, len(out.Sends), func(i int) {
		after := atEntry(func() machine.Seq { return out.Sends[i].After })
		if i < done && after == waits {
			after = last
		}
		proof.Assert("messages that wait get the last batch", out.Sends[i].After == after)
	})
}

// hasSent is true of the messages so far in a step that sends to several nodes.
func (n *Node) hasSent(out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		s := out.Sends[i]
		if m, ok := s.Message.(Prepare); ok {
			proof.Assert("a node prepares its ballot once that is durable", n.role == Preparing && m.Ballot == n.promised && s.After == waits)
			proof.Assert("a node prepares all slots that are not chosen", m.After == n.chosen)
			return
		}
		n.maySendNow(s.Message)
	})
}

//proof:loop (*leadership).follower 1
func followerLoop(l *leadership, id machine.NodeID, done int) {
	proof.Each(0, done, func(k int) { proof.Assert("no earlier follower has the ID", l.followers[k].id != id) })
}

//proof:loop (*Node).sendAll 1
func sendFollowersLoop(n *Node, out *machine.Output) { n.hasSent(out) }

//proof:loop (*Node).sendAll 2
func sendVotersLoop(n *Node, m machine.Message, out *machine.Output) {
	n.hasSent(out)
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("only a new ballot is prepared", is[Prepare](m) || !is[Prepare](out.Sends[i].Message))
	})
}

//proof:loop (*Node).flush 1
//proof:loop (*Node).replicate 1
//proof:loop (*Node).heartbeat 1
//proof:loop (*Node).quorumTimeout 2
//proof:loop (*Node).takeSnapshot 1
func followersLoop(n *Node, out *machine.Output) {
	proof.Each(0, len(n.lead.followers), func(i int) { n.tracks(&n.lead.followers[i]) })
	n.hasSent(out)
}

//proof:loop (*Node).replicate 1
func replicateLoop(n *Node, f *follower) {
	proof.Assert("the log has the follower's next entry", f.next > n.log.base)
}

//proof:contract (*Node).confirmReads
func confirmReadsContract(n *Node, out *machine.Output, was past) {
	n.isWellFormed()
	proof.Assert("a leader confirms reads", n.lead != nil && n.roster != nil)
	n.hasSent(out)
	n.hasAnswered(out, was, false)
	proof.Modifies(&n.lead.reads.Waiting, &out.Sends, &out.Replies)
	proof.ModifiesAll(n.lead.reads.Waiting, out.Sends, out.Replies)

	n.confirmReads(out)

	n.hasSent(out)
	n.hasAnswered(out, was, false)
}

//proof:loop (*pending.Reads).Serve 1
func serveLoop(n *Node, rs *pending.Reads, waiting []pending.Read, out *machine.Output, was past, done int) {
	proof.Assert("the reads are filtered in place", len(waiting) <= done && proof.Same(waiting, rs.Waiting[:len(waiting)]))
	n.hasSent(out)
	n.hasAnswered(out, was, false)
}
