--------------------------- MODULE RegisterRules ---------------------------
(***************************************************************************)
(* The rules of a register, after CASPaxos (Rystsov, 2018): those of       *)
(* Paxos, but a proposer may propose any state that contains the one that  *)
(* it finds. No state is final, and yet no change is lost.                 *)
(*                                                                         *)
(* RegisterProof.cfg proves NothingIsLost. Register refines this module.   *)
(***************************************************************************)
EXTENDS Paxos

CONSTANT Later  \* Later[v]: the states that contain v, including v

ASSUME Later \in [Values -> SUBSET Values]
ASSUME \A v \in Values : v \in Later[v]
ASSUME \A u, v, w \in Values :
    v \in Later[u] /\ w \in Later[v] => w \in Later[u]

\* As Phase2a, but v contains the value of the highest vote. The proposer may be
\* an acceptor whose own promise completes the quorum: then it promises and
\* proposes in one step.
Change(b, v) ==
    /\ proposed[b] = 0
    /\ \/ promised' = promised
       \/ \E a \in Acceptors :
            promised[a] < b /\ promised' = [promised EXCEPT ![a] = b]
    /\ \E Q \in Phase1Quorums :
         /\ \A a \in Q : promised'[a] >= b
         /\ LET votes == VotesBelow(Q, b) IN
            \/ votes = {}
            \/ \E c \in votes : IsHighest(c, votes) /\ v \in Later[proposed[c]]
    /\ proposed' = [proposed EXCEPT ![b] = v]
    /\ UNCHANGED voted

NextOfRegister ==
    \/ \E a \in Acceptors, b \in Ballots : Phase1b(a, b)
    \/ \E b \in Ballots, v \in Values : Change(b, v)
    \/ \E a \in Acceptors, b, c \in Ballots : Phase2b(a, b, c)

SpecOfRegister == Init /\ [][NextOfRegister]_vars

-----------------------------------------------------------------------------
\* A proposal contains each state that a quorum has accepted in a lower ballot.
NothingIsLost == \A b, c \in Ballots :
    proposed[b] # 0 /\ c < b /\ Chosen(c) => proposed[b] \in Later[proposed[c]]

\* The inductive invariant: the same for each state that can still be accepted.
ProposalsGrow == \A b, c \in Ballots :
    proposed[b] # 0 /\ c < b /\ Choosable(c) =>
        proposed[c] # 0 /\ proposed[b] \in Later[proposed[c]]

InductiveOfRegister == VotesAreProposed /\ ProposalsGrow
=============================================================================
