----------------------------- MODULE EpochRules -----------------------------
(***************************************************************************)
(* The rules of a register that can move to other nodes, and be deleted.   *)
(* Each epoch has its own quorum system, and runs CASPaxos. A move or a    *)
(* deletion is the last state of its epoch. A chosen move opens the next   *)
(* epoch, as the state of its ballot 0.                                    *)
(*                                                                         *)
(* As in Paxos.tla, there are no messages, and a promise or a vote takes   *)
(* effect when it is synced. A node that loses its disk takes no more      *)
(* steps.                                                                  *)
(*                                                                         *)
(* EpochProof.cfg proves the properties at the end of this module. The Go  *)
(* code of paxos/register is proved to follow the rules.                   *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Nodes, Epochs, Ballots,
    States,     \* 0 is the empty register
    Owns,       \* <<a, b>>: b is a ballot of node a
    Systems,    \* quorum systems
    First,      \* the system of epoch 0
    Sets,       \* a number and a system name a set of nodes, as a quorum.Set does
    Members,    \* <<s, q, a>>: set q of system s has node a
    Phase1,     \* <<s, q>>: that set is a quorum of phase 1
    Phase2

\* The sequel of a state is one of these two, or the system that it moves to.
Continues == 0
Deleted == 1
Sequels == {Continues, Deleted} \cup Systems

ASSUME Epochs \subseteq Nat /\ Ballots \subseteq Nat /\ States \subseteq Nat
ASSUME 0 \in Epochs /\ 0 \in Ballots /\ 0 \in States
ASSUME Systems \subseteq Nat /\ Continues \notin Systems /\ Deleted \notin Systems
ASSUME First \in Systems
ASSUME Owns \subseteq Nodes \X Ballots
ASSUME Members \subseteq Systems \X Sets \X Nodes
ASSUME Phase1 \subseteq Systems \X Sets /\ Phase2 \subseteq Systems \X Sets
\* Quorums of different systems need not intersect.
ASSUME \A <<s, p>> \in Phase1, q \in Sets : <<s, q>> \in Phase2 =>
    \E a \in Nodes : <<s, p, a>> \in Members /\ <<s, q, a>> \in Members

VARIABLES
    promised,   \* promised[a]: node a votes in no lower ballot
    voted,      \* <<a, e, b>>: node a has voted in ballot b of epoch e
    proposals,  \* <<e, b, v, x>>: that ballot has state v, whose sequel is x
    systems,    \* <<e, s>>: epoch e is open, with quorum system s
    chosen,     \* <<e, b, v>>: some node knows that a quorum has voted for v
    changes,    \* history, <<e, b, k>>: that ballot's state has the change of ballot k
    overtaken   \* history, <<e, b>>: it was proposed after a later one, and continues

vars == <<promised, voted, proposals, systems, chosen, changes, overtaken>>

TypeOK ==
    /\ promised \in [Nodes -> Ballots]
    /\ voted \subseteq Nodes \X Epochs \X Ballots
    /\ proposals \subseteq Epochs \X Ballots \X States \X Sequels
    /\ systems \subseteq Epochs \X Systems
    /\ chosen \subseteq Epochs \X Ballots \X States
    /\ changes \subseteq Epochs \X Ballots \X Ballots
    /\ overtaken \subseteq Epochs \X Ballots

Init ==
    /\ promised = [a \in Nodes |-> 0]
    /\ voted = {}
    /\ proposals = {<<0, 0, 0, Continues>>}
    /\ systems = {<<0, First>>}
    /\ chosen = {}
    /\ changes = {}
    /\ overtaken = {}

-----------------------------------------------------------------------------
\* Ballot c of epoch e comes before ballot b of epoch f.
Precedes(e, c, f, b) == e < f \/ (e = f /\ c < b)

Unused(e, b) == \A <<f, c, v, x>> \in proposals : f # e \/ c # b

\* Node a has promised b, and has no vote above d and below b in epoch e.
Reports(a, e, b, d) ==
    /\ promised[a] >= b
    /\ \A <<n, f, c>> \in voted : n = a /\ f = e /\ c < b => c <= d

\* So it is with a quorum of the epoch.
Prepared(e, b, d) == \E <<f, s>> \in systems, q \in Sets :
    /\ f = e /\ <<s, q>> \in Phase1
    /\ \A a \in Nodes : <<s, q, a>> \in Members => Reports(a, e, b, d)

Accepted(e, b) == \E <<f, s>> \in systems, q \in Sets :
    /\ f = e /\ <<s, q>> \in Phase2
    /\ \A a \in Nodes : <<s, q, a>> \in Members => <<a, e, b>> \in voted

\* The entries that give ballot b of epoch f the changes of ballot d of epoch e.
Inherited(f, b, e, d) ==
    {<<f, b, t[3]>> : t \in {t \in changes : t[1] = e /\ t[2] = d}}

Promise(a, b) ==
    /\ b > promised[a]
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ UNCHANGED <<voted, proposals, systems, chosen, changes, overtaken>>

\* Ballot b proposes v, which is made from the state u of ballot d. A state that
\* ends its epoch is proposed again as it is.
Propose(e, b, v, x, d, u, y) ==
    /\ Unused(e, b)
    /\ \A a \in Nodes : <<a, b>> \in Owns => promised[a] >= b
    /\ <<e, d, u, y>> \in proposals
    /\ Prepared(e, b, d)
    /\ y # Continues => v = u /\ x = y
    /\ proposals' = proposals \cup {<<e, b, v, x>>}
    /\ changes' = changes \cup Inherited(e, b, e, d)
                          \cup (IF v = u THEN {} ELSE {<<e, b, b>>})
    /\ overtaken' =
         IF x = Continues /\ \E <<f, c, w, z>> \in proposals : Precedes(e, b, f, c)
         THEN overtaken \cup {<<e, b>>}
         ELSE overtaken
    /\ UNCHANGED <<promised, voted, systems, chosen>>

Vote(a, e, b) ==
    /\ b > 0
    /\ ~Unused(e, b)
    /\ promised[a] <= b
    /\ voted' = voted \cup {<<a, e, b>>}
    /\ promised' = [promised EXCEPT ![a] = b]
    /\ UNCHANGED <<proposals, systems, chosen, changes, overtaken>>

Learn(e, b, v, x) ==
    /\ <<e, b, v, x>> \in proposals
    /\ b > 0
    /\ Accepted(e, b)
    /\ chosen' = chosen \cup {<<e, b, v>>}
    /\ UNCHANGED <<promised, voted, proposals, systems, changes, overtaken>>

\* A chosen move to system s opens epoch f. Several nodes may take this step.
Open(e, b, v, s, f) ==
    /\ <<e, b, v>> \in chosen
    /\ <<e, b, v, s>> \in proposals
    /\ f = e + 1
    /\ systems' = systems \cup {<<f, s>>}
    /\ proposals' = proposals \cup {<<f, 0, v, Continues>>}
    /\ changes' = changes \cup Inherited(f, 0, e, b)
    /\ UNCHANGED <<promised, voted, chosen, overtaken>>

Next ==
    \/ \E a \in Nodes, b \in Ballots : Promise(a, b)
    \/ \E a \in Nodes, e \in Epochs, b \in Ballots : Vote(a, e, b)
    \/ \E e \in Epochs, b \in Ballots, v \in States :
         \/ \E d \in Ballots, u \in States, x, y \in Sequels : Propose(e, b, v, x, d, u, y)
         \/ \E x \in Sequels : Learn(e, b, v, x)
         \/ \E s \in Systems, f \in Epochs : Open(e, b, v, s, f)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Ballot b of epoch f has all changes of ballot c of epoch e.
Contains(f, b, e, c) ==
    \A k \in Ballots : <<e, c, k>> \in changes => <<f, b, k>> \in changes

\* Each later proposal, in any epoch, has all changes of a chosen state.
NothingIsLost == \A <<e, c, u>> \in chosen, <<f, b, v, x>> \in proposals :
    Precedes(e, c, f, b) => Contains(f, b, e, c)

\* No other state follows a chosen deletion.
DeletionIsFinal == \A <<e, c, u>> \in chosen, <<f, b, v, x>> \in proposals :
    <<e, c, u, Deleted>> \in proposals /\ Precedes(e, c, f, b) => v = u

\* A chosen state that continues was the latest when it was proposed. So a read
\* that returns it misses no change that was chosen before the read began.
ReadsAreFresh == \A <<e, b, v>> \in chosen : <<e, b>> \notin overtaken

\* All nodes agree on the quorum system of an epoch.
OneSystem == \A <<e, s>> \in systems, t \in Systems : <<e, t>> \in systems => s = t
=============================================================================
