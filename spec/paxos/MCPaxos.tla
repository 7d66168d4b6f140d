------------------------------ MODULE MCPaxos ------------------------------
\* Paxos with three acceptors refines Voting.
EXTENDS Paxos

Majorities == {{1, 2}, {1, 3}, {2, 3}}

-----------------------------------------------------------------------------
V == INSTANCE Voting WITH
    Quorums <- Phase2Quorums,
    votes <- [a \in Acceptors |-> {<<b, proposed[b]>> : b \in voted[a]}]

RefinesVoting == V!Spec

\* Voting in turn refines Consensus.
RefinesConsensus == V!C!Spec
=============================================================================
