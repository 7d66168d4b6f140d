//go:build proof

package paxos

// Fields returns what the storage holds. It exists only for the proof of package
// register, which must not call the code under proof.
func (s AcceptorStorage) Fields() (standing Standing, promised Ballot, vote Vote) {
	return s.standing, s.promised, s.vote
}
