-------------------------- MODULE MCEpochInductive --------------------------
\* Checks that the invariants of EpochProof.cfg are inductive at one small size:
\* it starts in every state that satisfies them. Each epoch has one ballot with
\* votes, so the lemmas that compare two such ballots of one epoch hold
\* trivially.
EXTENDS EpochProof

OneOwner == {<<1, 1>>}
OneMember == {<<2, 1, 1>>}
OneQuorum == {<<2, 1>>}

\* The sets that satisfy OneProposal.
ProposalSets == UNION {
    {{<<k[1], k[2], f[k][1], f[k][2]>> : k \in S} :
        f \in [S -> States \X Sequels]} :
    S \in SUBSET (Epochs \X Ballots)}

Used == {k \in Epochs \X Ballots : ~Unused(k[1], k[2])}

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ proposals \in ProposalSets
    /\ systems \in SUBSET (Epochs \X Systems)
    /\ BeginningStays /\ OneSystem /\ OpeningsHaveSystems
    /\ promised \in [Nodes -> Ballots]
    /\ OwnersHavePromised
    \* By VotesAreProposed.
    /\ voted \in SUBSET {t \in Nodes \X Epochs \X Ballots : t[3] > 0}
    /\ VotesAreProposed /\ ChoosableIsProposed
    \* By ChosenIsAccepted.
    /\ chosen \in SUBSET {<<t[1], t[2], t[3]>> : t \in proposals}
    /\ ChosenIsAccepted /\ EarlierEpochsHaveMoved /\ DeletionIsFinal
    \* By ChangesAreProposed.
    /\ changes \in SUBSET {<<k[1], k[2], b>> : k \in Used, b \in Ballots}
    /\ MovesOpen /\ MovesAreKept /\ ProposalsGrow /\ ChosenGrow /\ NothingIsLost
    \* By OvertakenIsLost.
    /\ overtaken \in SUBSET Used
    /\ OvertakenIsLost /\ ReadsAreFresh

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
