------------------------------- MODULE Proof -------------------------------
(***************************************************************************)
(* Why MultiPaxosRules is safe for any nodes, ballots, slots and           *)
(* configurations. The lemmas say what justified each message. From them,  *)
(* DecisionsStand follows by induction on the ballot and on the slot.      *)
(***************************************************************************)
EXTENDS MultiPaxosRules

\* The decisions up to ballot b show that c is the configuration after slot s.
Settled(b, s, c) ==
    \/ s = 0 /\ c = First
    \/ \E d \in decisions :
         d.slot = s /\ d.bal <= b /\ c = After(d.config, d.val)

\* The leader of b has reason to use configuration c after slot s: c is settled,
\* or the leader has used it in slot s for a value that does not replace it.
Expected(b, s, c) ==
    \/ Settled(b, s, c)
    \/ \E p \in proposals :
         p.slot = s /\ p.bal = b /\ p.config = c /\ <<c, p.val>> \notin Follows

-----------------------------------------------------------------------------
\* Nodes

\* The disk is not ahead of the memory.
PromiseIsJoined == \A n \in Node : promised[n] <= ballot[n]

\* A node's configuration comes from decisions that are not above its ballot.
PrefixIsSettled == \A n \in Node : Settled(ballot[n], known[n], config[n])

\* A leader owns its ballot, and has proposed nothing after its last slot.
LeaderIsAhead == \A n \in leading :
    /\ Owner[ballot[n]] = n
    /\ \A p \in proposals : p.bal = ballot[n] => p.slot <= last[n]

\* A leader has reason to use its configuration in its next slot.
LeaderExpects == \A n \in leading : Expected(ballot[n], last[n], config[n])

-----------------------------------------------------------------------------
\* Votes

\* No vote is above the promise of its acceptor.
VoteIsPromised == \A m \in votes : m.bal <= promised[m.node]

\* The log has the highest votes, and these are for offered values.
LogIsTrue == \A e \in log :
    /\ e.voted <= promised[e.node] /\ Offered(e.voted, e.slot, e.val)
    /\ \A m \in votes : m.node = e.node /\ m.slot = e.slot => m.bal <= e.voted

\* Only compaction leaves a slot with a vote empty.
LogIsComplete == \A m \in votes :
    m.slot > base[m.node] => \E e \in log : e.node = m.node /\ e.slot = m.slot

\* A promise that was sent is on disk.
PromiseIsKept == \A m \in promises : m.bal <= promised[m.node]

\* A reported vote is for an offered value.
ReportIsTrue == \A r \in reports :
    r.voted <= r.bal /\ Offered(r.voted, r.slot, r.val)

\* Its acceptor has no higher vote below the promised ballot, and never will.
ReportIsHighest == \A r \in reports :
    /\ r.bal <= promised[r.node]
    /\ \A m \in votes :
         m.node = r.node /\ m.slot = r.slot /\ m.bal < r.bal => m.bal <= r.voted

\* A promise omits no slot after its base that has a lower vote.
ReportIsComplete == \A p \in promises, m \in votes :
    m.node = p.node /\ m.slot > p.base /\ m.bal < p.bal =>
        \E r \in reports : r.node = p.node /\ r.bal = p.bal /\ r.slot = m.slot

-----------------------------------------------------------------------------
\* Proposals and decisions

\* A ballot with a proposal is on the disk of its owner.
BallotIsSpent == \A p \in proposals : p.bal <= promised[Owner[p.bal]]

\* A ballot has one proposal for a slot.
OneProposal == \A p, q \in proposals :
    p.bal = q.bal /\ p.slot = q.slot => p.val = q.val /\ p.config = q.config

\* Only submitted values are proposed.
ProposalIsRequested == \A p \in proposals : p.val \in requests

\* The slot of a proposal follows another one.
SlotHasPredecessor == \A p \in proposals : \E s \in Slot : p.slot = s + 1

\* A proposal was made with the configuration that its leader expected.
ProposalIsExpected == \A p \in proposals, s \in Slot :
    p.slot = s + 1 => Expected(p.bal, s, p.config)

\* A decision is a proposal, with the same configuration.
DecisionIsProposed == decisions \subseteq proposals

\* All of Q have voted for slot s in ballot b, or still can.
Choosable(Q, b, s) == \A n \in Q :
    [node |-> n, bal |-> b, slot |-> s] \in votes \/ promised[n] <= b

\* Phase 1 of ballot b finds a value from ballot a or a later one, if a quorum
\* of the same configuration can vote in a.
Phase1Finds == \A c, v \in Value, a, b \in Ballot, s \in Slot :
    \A P \in Phase1[c], Q \in Phase2[c] :
        a < b /\ Choosable(Q, a, s) /\ Covered(P, b, s) /\ Highest(P, b, s, v)
            => \E r \in reports :
                 r.bal = b /\ r.slot = s /\ r.val = v /\ a <= r.voted

THEOREM PromiseIsKept /\ ReportIsHighest /\ ReportIsComplete => Phase1Finds

\* Value v is offered for slot s in a ballot from a on and below b.
Between(a, b, s, v) == \E x \in Ballot : a <= x /\ x < b /\ Offered(x, s, v)

\* Until ballot b proposes in a slot, its reports show offers of lower ballots.
ReportIsEarlier == \A r \in reports, a \in Ballot :
    a <= r.voted /\ a < r.bal =>
        \/ Between(a, r.bal, r.slot, r.val)
        \/ \E p \in proposals : p.bal = r.bal /\ p.slot = r.slot

THEOREM ReportIsTrue /\ DecisionIsProposed => ReportIsEarlier

\* If a quorum of a proposal's configuration can vote in a lower ballot b, the
\* proposal has taken its value from b or from a ballot in between.
ProposalIsSafe == \A p \in proposals, b \in Ballot : \A Q \in Phase2[p.config] :
    b < p.bal /\ Choosable(Q, b, p.slot) => Between(b, p.bal, p.slot, p.val)

\* A decision has the votes of a quorum of its configuration.
DecisionHasQuorum == \A d \in decisions :
    \E Q \in Phase2[d.config] : Voted(Q, d.bal, d.slot)

\* The slot before a decision was decided no later, and gave the configuration.
DecisionIsInOrder == \A d \in decisions, s \in Slot :
    d.slot = s + 1 => Settled(d.bal, s, d.config)

\* Only decided values are applied.
LearnedIsDecided == \A <<s, v>> \in learned :
    \E d \in decisions : d.slot = s /\ d.val = v

-----------------------------------------------------------------------------
\* Proposal p is for the slot of decision d, in its ballot or a later one.
Succeeds(p, d) == p.slot = d.slot /\ d.bal <= p.bal

SameConfig(s) == \A d \in decisions, p \in proposals :
    d.slot = s /\ Succeeds(p, d) => p.config = d.config

\* A slot with one configuration is an instance of Paxos: by induction on the
\* ballot, the proposals after a decision repeat its value.
ValuesStand == \A s \in Slot, b \in Ballot : SameConfig(s) =>
    \A d \in decisions, p \in proposals :
        d.slot = s /\ p.bal = b /\ Succeeds(p, d) => p.val = d.val

THEOREM ValuesStandByInduction ==
    OneProposal /\ ProposalIsSafe /\ DecisionIsProposed /\ DecisionHasQuorum
        => ValuesStand

\* Each slot has one configuration: by induction, the slot before it has one
\* configuration and so one value, and these determine the next configuration.
ConfigsStand == \A s \in Slot : SameConfig(s)

THEOREM ConfigsStandByInduction ==
    ValuesStand /\ ProposalIsExpected /\ DecisionIsProposed
        /\ SlotHasPredecessor /\ DecisionIsInOrder => ConfigsStand

\* Both together.
DecisionsStand == \A d \in decisions, p \in proposals :
    Succeeds(p, d) => p.val = d.val /\ p.config = d.config

THEOREM ValuesStand /\ ConfigsStand => DecisionsStand

\* Decisions agree, also on the configuration. So snapshots agree, too.
DecisionsAgree == \A d, e \in decisions :
    d.slot = e.slot => d.val = e.val /\ d.config = e.config

THEOREM DecisionsStand /\ DecisionIsProposed => DecisionsAgree

\* Once the slot before a proposal is settled, its configuration proves right.
ProposalFits == \A p \in proposals, s \in Slot, c \in Value :
    p.slot = s + 1 /\ Settled(p.bal, s, c) => p.config = c

THEOREM DecisionsStand /\ DecisionsAgree /\ SlotHasPredecessor
        /\ DecisionIsProposed /\ ProposalIsExpected => ProposalFits

THEOREM DecisionsAgree /\ LearnedIsDecided => Agreement

THEOREM ProposalIsRequested /\ DecisionIsProposed /\ LearnedIsDecided
        => Validity

-----------------------------------------------------------------------------
\* What the steps that preserve each lemma need.
THEOREM PromiseIsJoined /\ Next => PromiseIsJoined'
THEOREM DecisionsStand /\ DecisionsAgree /\ SlotHasPredecessor
        /\ DecisionIsProposed /\ DecisionIsInOrder /\ Next => PrefixIsSettled'
THEOREM PromiseIsJoined /\ BallotIsSpent /\ Next => LeaderIsAhead'
THEOREM PrefixIsSettled /\ Next => LeaderExpects'
THEOREM VoteIsPromised /\ Next => VoteIsPromised'
THEOREM VoteIsPromised /\ Next => LogIsTrue'
THEOREM LogIsComplete /\ Next => LogIsComplete'
THEOREM PromiseIsKept /\ Next => PromiseIsKept'
THEOREM LogIsTrue /\ Next => ReportIsTrue'
THEOREM LogIsTrue /\ Next => ReportIsHighest'
THEOREM LogIsComplete /\ PromiseIsKept /\ Next => ReportIsComplete'
THEOREM LeaderIsAhead /\ Next => BallotIsSpent'
THEOREM LeaderIsAhead /\ Next => OneProposal'
THEOREM ReportIsTrue /\ DecisionIsProposed /\ Next => ProposalIsRequested'
THEOREM LeaderExpects /\ Next => ProposalIsExpected'
THEOREM Phase1Finds /\ ReportIsEarlier /\ LeaderIsAhead /\ Next
        => ProposalIsSafe'
THEOREM PrefixIsSettled /\ ProposalFits /\ Next => DecisionIsProposed'
THEOREM DecisionHasQuorum /\ Next => DecisionHasQuorum'
THEOREM SlotHasPredecessor /\ Next => SlotHasPredecessor'
THEOREM PrefixIsSettled /\ Next => DecisionIsInOrder'
THEOREM DecisionsStand /\ Next => LearnedIsDecided'

-----------------------------------------------------------------------------
\* The small model on which the lemmas are tested. Value 0 is the configuration
\* of nodes 1 and 2, value 1 replaces it with node 2, and value 2 is a command.
MCOwner == [b \in Ballot |-> 2 - (b % 2)]
MCFollows == {<<0, 1>>}
MCQuorum == SUBSET Node
MCPhase1 == [c \in Value |-> IF c = 0 THEN {{1}, {2}} ELSE {{2}}]
MCPhase2 == [c \in Value |-> IF c = 0 THEN {{1, 2}} ELSE {{2}}]
=============================================================================
