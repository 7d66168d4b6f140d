----------------------------- MODULE EpochProof -----------------------------
(* The safety of EpochRules, for any nodes, quorum systems and moves:        *)
(*                                                                           *)
(*     tenet spec prove spec/paxos/EpochProof.cfg                            *)
EXTENDS EpochRules

BeginningStays == <<0, 0, 0, Continues>> \in proposals /\ <<0, First>> \in systems

OneProposal == \A <<e, b, v, x>> \in proposals, w \in States, y \in Sequels :
    <<e, b, w, y>> \in proposals => v = w /\ x = y

OwnersHavePromised == \A <<e, b, v, x>> \in proposals, a \in Nodes :
    <<a, b>> \in Owns => promised[a] >= b

VotesAreProposed == \A <<a, e, b>> \in voted : 0 < b /\ b <= promised[a] /\ ~Unused(e, b)

ChangesAreProposed == \A <<e, b, k>> \in changes : ~Unused(e, b)

OpeningsHaveSystems == \A <<e, b, v, x>> \in proposals : \E s \in Systems : <<e, s>> \in systems

ChosenIsAccepted == \A <<e, b, v>> \in chosen :
    b > 0 /\ Accepted(e, b) /\ \E x \in Sequels : <<e, b, v, x>> \in proposals

-----------------------------------------------------------------------------
(* Within an epoch *)

\* Quorum q of system s has voted in ballot c, or still can.
Choosable(e, c, s, q) ==
    /\ c > 0 /\ <<e, s>> \in systems /\ <<s, q>> \in Phase2
    /\ \A a \in Nodes : <<s, q, a>> \in Members => <<a, e, c>> \in voted \/ promised[a] <= c

ChoosableIsProposed == \A <<e, b, v, x>> \in proposals, c \in Ballots, <<s, q>> \in Phase2 :
    c < b /\ Choosable(e, c, s, q) => ~Unused(e, c)

ProposalsGrow == \A <<e, b, v, x>> \in proposals, <<f, c, u, y>> \in proposals, <<s, q>> \in Phase2 :
    f = e /\ c < b /\ Choosable(e, c, s, q) =>
        /\ Contains(e, b, e, c)
        /\ y # Continues => v = u /\ x = y /\ Contains(e, c, e, b)

OvertakenIsLost == \A <<e, b>> \in overtaken :
    ~Unused(e, b) /\ \A <<s, q>> \in Phase2 : ~Choosable(e, b, s, q)

\* Ballot c of epoch e has the chosen state u, which ends the epoch with sequel y.
Ends(e, c, u, y) == <<e, c, u>> \in chosen /\ <<e, c, u, y>> \in proposals /\ y # Continues

ChosenGrow == \A <<e, b, v, x>> \in proposals, c \in Ballots, u \in States, y \in Sequels :
    <<e, c, u>> \in chosen /\ <<e, c, u, y>> \in proposals /\ c < b =>
        /\ Contains(e, b, e, c)
        /\ y # Continues => v = u /\ x = y /\ Contains(e, c, e, b)

-----------------------------------------------------------------------------
(* Across epochs *)

\* Each epoch before an open one has ended with a move, whose changes are kept.
EarlierEpochsHaveMoved == \A <<f, s>> \in systems, e \in Epochs : e < f =>
    \E c \in Ballots, u \in States, y \in Systems : Ends(e, c, u, y)

MovesAreKept == \A <<e, c, u, y>> \in proposals, <<f, b, v, x>> \in proposals :
    Ends(e, c, u, y) /\ e < f => Contains(f, b, e, c)

MovesOpen == \A <<e, c, u, y>> \in proposals, <<f, s>> \in systems :
    Ends(e, c, u, y) /\ f = e + 1 =>
        s = y /\ <<f, 0, u, Continues>> \in proposals /\ Contains(e, c, f, 0)

THEOREM ChosenIsAccepted /\ ProposalsGrow => ChosenGrow
THEOREM ChosenIsAccepted /\ OvertakenIsLost => ReadsAreFresh
THEOREM ChosenIsAccepted /\ ChosenGrow /\ OneProposal /\ OpeningsHaveSystems
        /\ EarlierEpochsHaveMoved /\ MovesAreKept => NothingIsLost
THEOREM ChosenGrow /\ OneProposal /\ OpeningsHaveSystems /\ EarlierEpochsHaveMoved
        => DeletionIsFinal

THEOREM Next => BeginningStays'
THEOREM Next => OwnersHavePromised'
THEOREM Next => VotesAreProposed'
THEOREM Next => ChangesAreProposed'
THEOREM Next => OpeningsHaveSystems'
THEOREM Next => ChosenIsAccepted'
THEOREM MovesOpen /\ Next => OneSystem'
THEOREM MovesOpen /\ OpeningsHaveSystems /\ Next => OneProposal'
THEOREM OpeningsHaveSystems /\ Next => EarlierEpochsHaveMoved'
THEOREM OneSystem /\ VotesAreProposed /\ MovesOpen /\ OpeningsHaveSystems /\ Next
        => ChoosableIsProposed'
THEOREM OneSystem /\ OneProposal /\ ChoosableIsProposed /\ ChangesAreProposed
        /\ MovesOpen /\ OpeningsHaveSystems /\ Next => ProposalsGrow'

-----------------------------------------------------------------------------
\* The small model on which the lemmas are tested. Each system has one node.
SomeOwners == {<<1, 1>>, <<2, 2>>}
SomeMembers == {<<2, 1, 1>>, <<3, 1, 2>>}
SomeQuorums == {<<2, 1>>, <<3, 1>>}
=============================================================================
