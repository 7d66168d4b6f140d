------------------------------- MODULE Proof -------------------------------
\* Paxos agrees for any acceptors, quorums, values and ballots. The lemmas are
\* the conjuncts of Inductive in Paxos.tla.
EXTENDS Paxos

THEOREM VotesAreProposed /\ ProposalsAreSafe => Agreement

\* The quorums of the small model on which the lemmas are tested.
Majorities == {{1, 2}, {1, 3}, {2, 3}}
=============================================================================
