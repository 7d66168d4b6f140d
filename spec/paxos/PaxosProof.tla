---------------------------- MODULE PaxosProof ----------------------------
\* The proof of Paxos as the Go package spec/paxos/proof states it. Proof.tla
\* is the same proof for tenet spec prove.
EXTENDS Paxos

\* Agreement is not vacuous: a value can be chosen in two ballots.
ChosenTwice == \E b, c \in Ballots : b < c /\ Chosen(b) /\ Chosen(c)
=============================================================================
