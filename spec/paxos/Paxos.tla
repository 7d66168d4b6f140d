------------------------------- MODULE Paxos -------------------------------
(***************************************************************************)
(* The rules of single-decree Paxos (Lamport, "Paxos Made Simple", section *)
(* 2.2) with flexible quorums (Howard, Malkhi and Spiegelman, "Flexible    *)
(* Paxos"). Each ballot has one proposer, which never reuses it.           *)
(*                                                                         *)
(* The state of an acceptor is that of its disk: a write takes effect here *)
(* when it is synced, and one that a crash loses has never happened.       *)
(*                                                                         *)
(* There are no messages. A promise reports the last vote of an acceptor   *)
(* below a ballot. The acceptor then votes in no lower ballot, so these    *)
(* votes never change, and phase 2a reads them directly.                   *)
(*                                                                         *)
(* Proof.cfg proves Agreement. Synod refines this module, which refines    *)
(* Voting.                                                                 *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Acceptors,
    Phase1Quorums,
    Phase2Quorums,
    Values,     \* positive numbers
    Last        \* ballots are the numbers from 1 to Last

ASSUME Values \subseteq Nat /\ Last \in Nat
ASSUME Phase1Quorums \subseteq SUBSET Acceptors /\ Phase1Quorums # {}
ASSUME Phase2Quorums \subseteq SUBSET Acceptors
\* Quorums of the same phase need not intersect.
ASSUME \A P \in Phase1Quorums, Q \in Phase2Quorums : P \cap Q # {}

VARIABLES
    promised,   \* promised[a]: acceptor a votes in no lower ballot
    proposed,   \* proposed[b]: the value proposed in ballot b, or 0
    voted       \* voted[a]: history, all ballots in which a has voted

vars == <<promised, proposed, voted>>

Ballots == 1..Last

TypeOK ==
    /\ promised \in [Acceptors -> 0..Last]
    /\ proposed \in [Ballots -> {0} \cup Values]
    /\ voted \in [Acceptors -> SUBSET Ballots]

Init ==
    /\ promised = [a \in Acceptors |-> 0]
    /\ proposed = [b \in Ballots |-> 0]
    /\ voted = [a \in Acceptors |-> {}]

-----------------------------------------------------------------------------
\* Acceptor a promises to vote in no ballot below b.
Phase1b(a, b) ==
    /\ b > promised[a]
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ UNCHANGED <<proposed, voted>>

\* The ballots below b in which members of Q have voted.
VotesBelow(Q, b) == {c \in Ballots : c < b /\ \E a \in Q : c \in voted[a]}

IsHighest(c, S) == \A d \in S : d <= c

\* The proposer of ballot b proposes v. A quorum has promised, and v is the
\* value of its highest vote, or any value if it has not voted.
Phase2a(b, v) ==
    /\ proposed[b] = 0
    /\ \E Q \in Phase1Quorums :
         /\ \A a \in Q : promised[a] >= b
         /\ LET votes == VotesBelow(Q, b) IN
            \/ votes = {}
            \/ \E c \in votes : IsHighest(c, votes) /\ v = proposed[c]
    /\ proposed' = [proposed EXCEPT ![b] = v]
    /\ UNCHANGED <<promised, voted>>

\* Acceptor a votes in ballot b, and promises ballot c. Usually c is b, but one
\* sync may cover a vote and a later promise.
Phase2b(a, b, c) ==
    /\ proposed[b] # 0
    /\ promised[a] <= b
    /\ b <= c
    /\ voted' = [voted EXCEPT ![a] = @ \cup {b}]
    /\ promised' = [promised EXCEPT ![a] = c]
    /\ UNCHANGED proposed

Next ==
    \/ \E a \in Acceptors, b \in Ballots : Phase1b(a, b)
    \/ \E b \in Ballots, v \in Values : Phase2a(b, v)
    \/ \E a \in Acceptors, b, c \in Ballots : Phase2b(a, b, c)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* A quorum has voted in ballot b.
Chosen(b) == \E Q \in Phase2Quorums : \A a \in Q : b \in voted[a]

\* At most one value is chosen.
Agreement == \A b, c \in Ballots :
    Chosen(b) /\ Chosen(c) => proposed[b] = proposed[c]

-----------------------------------------------------------------------------
\* The inductive invariant, from which Agreement follows.

\* A quorum has voted in ballot b, or still can.
Choosable(b) == \E Q \in Phase2Quorums :
    \A a \in Q : b \in voted[a] \/ promised[a] <= b

\* A vote is for a proposal, and is not above the promise of its acceptor.
VotesAreProposed == \A a \in Acceptors :
    \A b \in voted[a] : proposed[b] # 0 /\ b <= promised[a]

\* Below the ballot of a proposal, no other value can be chosen.
ProposalsAreSafe == \A b, c \in Ballots :
    proposed[b] # 0 /\ c < b /\ Choosable(c) => proposed[c] = proposed[b]

Inductive == VotesAreProposed /\ ProposalsAreSafe
=============================================================================
