----------------------------- MODULE FixedProof -----------------------------
(* The safety of FixedRules, for any nodes, ballots and slots:               *)
(*                                                                           *)
(*     tenet spec prove spec/multipaxos/FixedProof.cfg                       *)
EXTENDS FixedRules

\* What is decided up to one ballot is decided up to each later one.
ReachedGrows == \A b, c \in Ballot : b <= c => reached[b] <= reached[c]

\* A quorum has voted for the proposal of ballot b, which has decided it.
Decides(b, s) ==
    /\ s <= reached[b] /\ proposal[b][s] # 0
    /\ \E Q \in Phase2 : Voted(Q, b, s)

ReachedIsDecided == \A b \in Ballot, s \in Slot :
    0 < s /\ s <= reached[b] => \E c \in Ballot : c <= b /\ Decides(c, s)

DecisionHasQuorum == \A <<s, v>> \in decisions :
    0 < s /\ \E b \in Ballot : Decides(b, s) /\ proposal[b][s] = v

\* All of Q have voted for slot s in ballot b, or still can.
Choosable(Q, b, s) == \A n \in Q : <<n, b, s>> \in votes \/ promised[n] <= b

\* A lower ballot can decide no other value.
ProposalIsSafe == \A b, c \in Ballot, s \in Slot : \A Q \in Phase2 :
    c < b /\ proposal[b][s] # 0 /\ Choosable(Q, c, s) =>
        \/ proposal[c][s] = proposal[b][s]
        \/ s <= reached[c] /\ <<s, proposal[b][s]>> \in decisions

\* Once a slot is decided, ballots propose only its decided value.
DecisionsStand == \A b \in Ballot, s \in Slot :
    0 < s /\ s <= reached[b] /\ proposal[b][s] # 0 => <<s, proposal[b][s]>> \in decisions

-----------------------------------------------------------------------------
\* What the steps that preserve each lemma need.
THEOREM ReachedGrows /\ Next => ReachedGrows'
THEOREM ReachedIsDecided /\ Next => ReachedIsDecided'
THEOREM DecisionHasQuorum /\ Next => DecisionHasQuorum'
THEOREM ProposalIsSafe /\ ReachedGrows /\ ReachedIsDecided /\ DecisionHasQuorum
        /\ DecisionsStand /\ Agreement /\ Next => ProposalIsSafe'
THEOREM DecisionsStand /\ ProposalIsSafe /\ ReachedGrows /\ ReachedIsDecided
        /\ Next => DecisionsStand'
THEOREM Agreement /\ ProposalIsSafe /\ DecisionHasQuorum /\ Next => Agreement'

-----------------------------------------------------------------------------
\* The quorums of the small model on which the lemmas are tested.
MCPhase1 == {{1}, {2}}
MCPhase2 == {{1, 2}}
=============================================================================
