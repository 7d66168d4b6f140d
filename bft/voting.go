package bft

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// advance takes one step that the state enables, and reports whether there was
// one.
func (s *step) advance() bool {
	s.view = max(s.view, s.state.Final().View+1)
	for i := range s.state.rounds {
		r := &s.state.rounds[i]
		if r.missing() && r.proposal.is(r.certified) {
			s.write(r.proposal)
			return true
		}
		if s.finalize(r) {
			return true
		}
		if c, ok := s.assemble(r); ok {
			s.adopt(c)
			return true
		}
	}
	r := s.state.round(s.view)
	if r.certs[Notarize] != nil || r.certs[Nullify] != nil {
		s.view++
		return true
	}
	return s.notarize(r) || s.peer(s.protocol.Leader(s.view)).silent && s.busy() && s.nullify(r)
}

// notarize votes for the proposal of the current view (action Notarize in
// spec/bft/Simplex.tla). It stores the block, so that a notarized block
// survives any crash.
func (s *step) notarize(r *round) bool {
	if r.proposal == nil || r.certified != (Ref{}) || r.voted(Notarize, s.id) || !s.extends(r.proposal.Block) {
		return false
	}
	s.write(r.proposal)
	s.send(s.sign(Notarize, r.proposal.ref()))
	return true
}

// nullify votes to skip the current view (action Nullify in
// spec/bft/Simplex.tla). The node has not signed Finalize in it, because the
// notarization would have ended the view.
func (s *step) nullify(r *round) bool {
	if r.voted(Nullify, s.id) {
		return false
	}
	s.send(s.sign(Nullify, Ref{View: r.view}))
	return true
}

// finalize votes to commit a notarized block (action Finalize in
// spec/bft/Simplex.tla).
func (s *step) finalize(r *round) bool {
	c := r.certs[Notarize]
	if c == nil || r.voted(Nullify, s.id) || r.voted(Finalize, s.id) {
		return false
	}
	s.send(s.sign(Finalize, c.Ref))
	return true
}

// extends reports whether the block's parent is notarized, all views between
// them are nullified, and the node has all of the block's ancestors.
func (n *Node) extends(b Block) bool {
	if _, ok := n.state.chain(b.Parent); !ok {
		return false
	}
	for view := b.Parent.View + 1; view < b.View; view++ {
		if n.state.round(view).certs[Nullify] == nil {
			return false
		}
	}
	return b.Parent == n.state.Final().Ref || b.Parent == n.state.round(b.Parent.View).certified
}

// sign creates and records a vote of this node.
func (s *step) sign(kind Kind, ref Ref) Vote {
	statement := Statement{kind, ref}
	v := Vote{statement, s.protocol.config.Keys.Sign(statement, s.id)}
	s.write(v)
	s.binding = true
	return v
}

// assemble returns a new certificate if the round has the votes for one.
func (n *Node) assemble(r *round) (Certificate, bool) {
	quorum := n.protocol.Quorum()
	for i, first := range r.votes {
		if r.certs[first.Kind] != nil || len(r.votes)-i < quorum {
			continue
		}
		c := Certificate{Statement: first.Statement}
		for _, v := range r.votes[i:] {
			if v.Statement == c.Statement {
				if c.Signatures = append(c.Signatures, v.Signature); len(c.Signatures) == quorum {
					return c, true
				}
			}
		}
	}
	return Certificate{}, false
}

// adopt records a certificate. If it ends a view, the node forwards it, so that
// all correct nodes enter the next view within one message delay.
func (s *step) adopt(c Certificate) {
	s.write(c)
	if c.Kind != Finalize {
		s.send(c)
	}
}

// propose proposes a block if this node leads the view and has a reason to
// (action Propose in spec/bft/Simplex.tla). The parent is the highest notarized
// block: all later views ended without a notarization, so they are nullified.
func (s *step) propose() bool {
	r := s.state.round(s.view)
	if s.protocol.Leader(s.view) != s.id || r.voted(Notarize, s.id) || r.certified != (Ref{}) {
		return false
	}
	b := Block{View: s.view, Parent: s.state.Final().Ref}
	// After a timeout anywhere, even an empty block is needed: its finalization
	// commits its ancestors, and lets the nodes drop the nullified views.
	timedOut := false
	for _, r := range s.state.rounds {
		if r.view > s.view {
			break
		}
		if c := r.certs[Notarize]; c != nil {
			b.Parent = c.Ref
		}
		timedOut = timedOut || r.certs[Nullify] != nil || slices.ContainsFunc(r.votes, func(v Vote) bool { return v.Kind == Nullify })
	}
	ancestors, ok := s.state.chain(b.Parent)
	if !ok {
		return false
	}
	if b.Commands = s.batch(ancestors); len(b.Commands) == 0 && !timedOut {
		return false
	}
	ref := b.Ref()
	s.write(&hashed{b, ref.Digest})
	s.send(Proposal{b, s.sign(Notarize, ref).Bytes})
	return true
}

// batch returns the oldest queued commands that fit in a block, except those in
// its uncommitted ancestors.
func (n *Node) batch(ancestors []*hashed) (commands []string) {
	proposed := map[string]bool{}
	for _, b := range ancestors {
		for _, c := range b.Commands {
			proposed[c] = true
		}
	}
	room := n.protocol.config.MaxBlockBytes
	for _, c := range n.queue {
		if proposed[c] {
			continue
		}
		if room -= len(c) + commandOverhead; room < 0 {
			break
		}
		commands = append(commands, c)
	}
	return commands
}

func (s *step) timeout() {
	s.timedView, s.timer = 0, ViewTimer{}
	r := s.state.round(s.view)
	if leader := s.protocol.Leader(s.view); leader != s.id && r.proposal == nil {
		s.peer(leader).silent = true
	}
	s.nullify(r)
}

// relevant reports whether a statement is well formed, and within the views
// that the node keeps.
func (n *Node) relevant(s Statement) bool {
	return s.Kind < kinds && (s.Kind == Nullify) == (s.Digest == Digest{}) && s.View > n.state.Final().View && s.View <= n.view+Window
}

// verified returns the round's votes, including those in its certificates.
func (r *round) verified() []Vote {
	votes := slices.Clip(r.votes)
	for _, c := range r.certs {
		for i := 0; c != nil && i < len(c.Signatures); i++ {
			votes = append(votes, Vote{c.Statement, c.Signatures[i]})
		}
	}
	return votes
}

// verify checks a vote's signature, unless the vote is among the known ones.
func (n *Node) verify(v Vote, known []Vote) bool {
	_, member := n.protocol.index(v.Signer)
	return member && (slices.Contains(known, v) || n.protocol.config.Keys.Verify(v.Statement, v.Signature))
}

func (n *Node) accused(id machine.NodeID) bool {
	return slices.ContainsFunc(n.state.proofs, func(e Equivocation) bool { return e.First.Signer == id })
}

// accuse records and reports a proof if the verified vote v conflicts with a
// known one, and is the first proof against its signer.
func (s *step) accuse(v Vote, known []Vote) {
	if i := slices.IndexFunc(known, v.Conflicts); i >= 0 && !s.accused(v.Signer) {
		proof := Equivocation{known[i], v}
		s.write(proof)
		s.out.Apply(proof, 0)
		s.binding = true
	}
}

// handleVote counts one vote per signer, kind and view. It verifies a vote only
// if that can complete a certificate or a proof of equivocation.
func (s *step) handleVote(v Vote) bool {
	if !s.relevant(v.Statement) || v.Signer == s.id {
		return false
	}
	r := s.state.round(v.View)
	known := r.verified()
	if slices.ContainsFunc(known, v.Conflicts) {
		if s.accused(v.Signer) || !s.verify(v, known) {
			return false
		}
		s.accuse(v, known)
		return true
	}
	if r.certs[v.Kind] != nil || r.voted(v.Kind, v.Signer) || !s.verify(v, known) {
		return false
	}
	s.state.edit(v.View).addVote(v)
	return true
}

// handleProposal counts the leader's vote, and keeps one block per view: the
// one that this vote names, or the certified one.
func (s *step) handleProposal(p Proposal) bool {
	if !s.wellFormed(p.Block) || p.Block.View > s.view+Window {
		return false
	}
	ref, leader := p.Block.Ref(), s.protocol.Leader(p.Block.View)
	handled := s.handleVote(Vote{Statement{Notarize, ref}, Signature{leader, p.Signature}})
	r := s.state.round(ref.View)
	i, voted := r.find(Notarize, leader)
	if r.proposal == nil && r.block == nil && voted && r.votes[i].Ref == ref || r.missing() && r.certified == ref {
		s.state.edit(ref.View).proposal = &hashed{p.Block, ref.Digest}
		return true
	}
	return handled
}

func (n *Node) wellFormed(b Block) bool {
	return b.View > n.state.Final().View && b.View > b.Parent.View && b.size() <= n.protocol.config.MaxBlockBytes
}

// handleCertificate adopts a valid certificate. A finalization may be beyond
// the window, because peers keep no other certificates of committed views.
func (s *step) handleCertificate(from machine.NodeID, c Certificate) bool {
	ahead := c.Kind == Finalize && c.View > s.view
	if !ahead && !s.relevant(c.Statement) || len(c.Signatures) != s.protocol.Quorum() {
		return false
	}
	r := s.state.round(c.View)
	if r.certs[c.Kind] != nil {
		return false
	}
	known := r.verified()
	for i, signature := range c.Signatures {
		if i > 0 && signature.Signer <= c.Signatures[i-1].Signer || !s.verify(Vote{c.Statement, signature}, known) {
			return false
		}
	}
	for _, signature := range c.Signatures {
		s.accuse(Vote{c.Statement, signature}, known)
	}
	s.adopt(c)
	if c.Kind == Finalize {
		s.sources = []machine.NodeID{from}
	}
	return true
}
