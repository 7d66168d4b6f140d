\* Code generated from ../abstract by "go generate ./spec". DO NOT EDIT.
------------------------------- MODULE Voting -------------------------------
(***************************************************************************)
(* Consensus by votes (after Lamport, "The Paxos Algorithm, or How to Win  *)
(* a Turing Award", 2019).  A value is chosen when a quorum has voted for  *)
(* it in one ballot.  An acceptor votes only for a value that is safe: in  *)
(* no lower ballot can another value be chosen any more.  How it knows     *)
(* this is for the protocols that refine this specification.               *)
(*                                                                         *)
(* Quorums need not have an acceptor in common here.  A protocol needs     *)
(* other quorums that meet all of these to find out what is safe.          *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Acceptors,
    Quorums,        \* the sets of acceptors whose votes choose a value
    Values,
    Last            \* ballots are the numbers from 1 to Last

VARIABLES
    promised,       \* promised[a]: acceptor a votes in no ballot below this one
    votes           \* votes[a]: the pairs of ballot and value for which it has voted

vars == <<promised, votes>>

Ballots == 1..Last

ASSUME \A Q \in Quorums : Q # {} /\ Q \subseteq Acceptors

TypeOK ==
    /\ promised \in [Acceptors -> 0..Last]
    /\ votes \in [Acceptors -> SUBSET (Ballots \X Values)]

Init ==
    /\ promised = [a \in Acceptors |-> 0]
    /\ votes = [a \in Acceptors |-> {}]

-----------------------------------------------------------------------------
VotedIn(a, b) == \E v \in Values : <<b, v>> \in votes[a]

\* A quorum has voted for v in ballot b.
ChosenIn(b, v) == \E Q \in Quorums : \A a \in Q : <<b, v>> \in votes[a]

\* A quorum has voted for v in ballot b, or may still do so.
Choosable(b, v) == \E Q \in Quorums : \A a \in Q : <<b, v>> \in votes[a] \/ (promised[a] <= b /\ ~VotedIn(a, b))

\* No value but v can be chosen below ballot b, now or later.
SafeAt(b, v) == \A c \in Ballots : c < b => \A w \in Values \ {v} : ~Choosable(c, w)

\* Acceptor a promises to vote in no ballot below b.
Promise(a, b) ==
    /\ b > promised[a]
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ UNCHANGED votes

\* Acceptor a votes for v in ballot b, and perhaps promises more.
Vote(a, b, v) ==
    /\ promised[a] <= b
    /\ ~VotedIn(a, b)
    /\ \A c \in Acceptors : \A w \in Values : <<b, w>> \in votes[c] => w = v
    /\ SafeAt(b, v)
    /\ votes' = [votes EXCEPT ![a] = @ \cup {<<b, v>>}]
    /\ \E c \in b..Last : promised' = [promised EXCEPT ![a] = c]

Next == \E a \in Acceptors, b \in Ballots :
    \/ Promise(a, b)
    \/ \E v \in Values : Vote(a, b, v)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Nobody votes for a value that is not safe.
VotesAreSafe == \A a \in Acceptors : \A vote \in votes[a] : SafeAt(vote[1], vote[2])

C == INSTANCE Consensus WITH chosen <- {v \in Values : \E b \in Ballots : ChosenIn(b, v)}

RefinesConsensus == C!Spec
=============================================================================
