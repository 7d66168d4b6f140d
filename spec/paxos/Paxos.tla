------------------------------- MODULE Paxos -------------------------------
(***************************************************************************)
(* Single-decree Paxos, as in section 2.2 of Lamport's "Paxos Made         *)
(* Simple". A ballot is the paper's proposal number, and to vote in a      *)
(* ballot is to accept its proposal. Each ballot has one proposer.         *)
(*                                                                         *)
(* There are no messages. A node acts on the state of another node, as if  *)
(* it had received a message about that state:                             *)
(*                                                                         *)
(*     prepare request (1a)    no step, since it may be sent at any time   *)
(*     promise (1b)            Phase1b sets promised[a]                    *)
(*     accept request (2a)     Phase2a sets proposed[b]                    *)
(*     accepted (2b)           Phase2b adds to voted[a]                    *)
(*                                                                         *)
(* A delayed message is a step that is taken late, and a lost message is a *)
(* step that is never taken. A crash needs no step: the variables are      *)
(* what is on disk, so a crash does not change them.                       *)
(*                                                                         *)
(* Paxos.cfg is a small model, and README.md lists mistakes to try on it.  *)
(* Proof.cfg proves Agreement for any size.                                *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Acceptors,
    Phase1Quorums,  \* the sets of acceptors whose promises allow a proposal
    Phase2Quorums,  \* the sets of acceptors whose votes choose a value
    Values,         \* positive numbers, since 0 stands for "no value"
    Last            \* ballots are the numbers from 1 to Last

ASSUME Values \subseteq Nat /\ Last \in Nat
ASSUME Phase1Quorums \subseteq SUBSET Acceptors /\ Phase1Quorums # {}
ASSUME Phase2Quorums \subseteq SUBSET Acceptors
\* The paper uses majorities in both phases. It is enough that each quorum of
\* phase 1 intersects each quorum of phase 2 (Howard, Malkhi and Spiegelman,
\* "Flexible Paxos").
ASSUME \A P \in Phase1Quorums, Q \in Phase2Quorums : P \cap Q # {}

VARIABLES
    promised,   \* promised[a]: the highest ballot that a has promised, or 0
    proposed,   \* proposed[b]: the value proposed in ballot b, or 0
    voted       \* voted[a]: all ballots in which acceptor a has voted.
                \* A vote in ballot b is a vote for the value proposed[b].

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
\* Phase 1b: acceptor a answers the prepare request of ballot b. It promises
\* never again to vote in a ballot below b.
Phase1b(a, b) ==
    /\ b > promised[a]
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ UNCHANGED <<proposed, voted>>

\* The ballots below b in which members of Q have voted. In the paper, each
\* promise reports the highest of the acceptor's votes. Once an acceptor has
\* promised b, its votes below b cannot change. So the proposer may read them
\* later from voted, and finds the same highest vote as in that report.
VotesBelow(Q, b) == {c \in Ballots : c < b /\ \E a \in Q : c \in voted[a]}

IsHighest(c, S) == \A d \in S : d <= c

\* The paper's rule P2c. If no member of Q has voted below ballot b, then v may
\* be any value. Otherwise v must be the value of the highest of those votes,
\* because that value may already be chosen.
RespectsVotes(Q, b, v) ==
    LET votes == VotesBelow(Q, b) IN
    \/ votes = {}
    \/ \E c \in votes :
         /\ IsHighest(c, votes)
         /\ v = proposed[c]

\* Phase 2a: the proposer of ballot b asks the acceptors to vote for v. It does
\* so only once, and only when a quorum Q has promised b. Unlike in the paper,
\* an acceptor that has promised a higher ballot counts too, since it cannot
\* vote below b either.
Phase2a(b, v) ==
    /\ proposed[b] = 0
    /\ \E Q \in Phase1Quorums :
         /\ \A a \in Q : promised[a] >= b
         /\ RespectsVotes(Q, b, v)
    /\ proposed' = [proposed EXCEPT ![b] = v]
    /\ UNCHANGED <<promised, voted>>

\* Phase 2b: acceptor a votes for the proposal of ballot b, unless it has
\* promised a higher ballot. Its promise becomes c.
\*
\* On a first reading, take c to be b. A higher c is a vote followed at once by
\* Phase1b(a, c), which the Go code may write to disk with one sync.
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
\* The properties that Paxos.cfg checks.

\* The proposal of ballot b is chosen: a quorum has voted in that one ballot.
Chosen(b) == \E Q \in Phase2Quorums : \A a \in Q : b \in voted[a]

\* Only one value is chosen. Several ballots may choose it.
Agreement == \A b, c \in Ballots :
    Chosen(b) /\ Chosen(c) => proposed[b] = proposed[c]

\* An acceptor that votes in a ballot also promises that ballot. A real acceptor
\* needs this because it stores only its last vote: without the promise, a
\* delayed request of a lower ballot could overwrite that vote. Agreement cannot
\* show this mistake here, because voted[a] keeps every vote.
VoteIsPromise ==
    [][\A a \in Acceptors :
         \A b \in voted'[a] \ voted[a] : promised'[a] >= b]_vars

-----------------------------------------------------------------------------
\* Why Agreement holds. Inductive is true at first, every step keeps it true,
\* and it implies Agreement. You need not read this to run the model.

\* Ballot b is chosen, or may still be: each member of some quorum has voted in
\* b, or is still allowed to.
Choosable(b) == \E Q \in Phase2Quorums :
    \A a \in Q : b \in voted[a] \/ promised[a] <= b

\* If an acceptor has voted in ballot b, then b has a proposal, and the acceptor
\* has promised b or a higher ballot.
VotesAreProposed == \A a \in Acceptors :
    \A b \in voted[a] : proposed[b] # 0 /\ b <= promised[a]

\* Once ballot b has a proposal, each lower ballot c either has the same value,
\* or can never be chosen.
ProposalsAreSafe == \A b, c \in Ballots :
    proposed[b] # 0 /\ c < b /\ Choosable(c) => proposed[c] = proposed[b]

Inductive == VotesAreProposed /\ ProposalsAreSafe

-----------------------------------------------------------------------------
\* A small model, for Paxos.cfg. It is Spec with c = b in Phase2b, as in the
\* paper. It reaches the same states, and its traces are easier to read.
SmallNext == \E b \in Ballots :
    \/ \E a \in Acceptors : Phase1b(a, b)
    \/ \E v \in Values : Phase2a(b, v)
    \/ \E a \in Acceptors : Phase2b(a, b, b)

SmallSpec == Init /\ [][SmallNext]_vars
=============================================================================
