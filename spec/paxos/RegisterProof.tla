--------------------------- MODULE RegisterProof ---------------------------
\* A register loses no change, for any acceptors, quorums, states and ballots.
\* The lemmas are the conjuncts of InductiveOfRegister in RegisterRules.tla.
EXTENDS RegisterRules, PaxosProof

THEOREM VotesAreProposed /\ ProposalsGrow => NothingIsLost

\* The small model on which the lemmas are tested. States 2 and 3 contain 1.
Majorities == {{1, 2}, {1, 3}, {2, 3}}
Branches == [v \in Values |-> IF v = 1 THEN Values ELSE {v}]
=============================================================================
