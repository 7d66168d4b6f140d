------------------------------- MODULE Proof -------------------------------
(* The lemmas that make the properties of PaxosCommitRules inductive.      *)
EXTENDS PaxosCommitRules

\* A ballot has at most one proposal, by its owner.
OneProposal == \A n \in Node, t \in Tx, b \in Ballot, o \in Outcome :
    /\ b \in fresh[n] => b \in claimed[n] /\ Owner[b] = n /\ b # 0
    /\ <<t, b, o>> \in proposals =>
        /\ b # 0 /\ b \in claimed[Owner[b]] /\ b \notin fresh[n]
        /\ \A other \in Outcome : <<t, b, other>> \in proposals => other = o

\* What was accepted was proposed, and a commit needs all votes.
Validity == \A a \in Node, t \in Tx, b \in Ballot, o \in Outcome :
    /\ <<a, t, b, o>> \in accepts =>
        <<t, b, o>> \in proposals \/ (b = 0 /\ o = "committed" /\ AllVoted(t))
    /\ <<t, b, "committed">> \in proposals => AllVoted(t)

\* An acceptor remembers what it has sent until it forgets t, and a promise
\* reports all that it will ever accept in lower ballots.
Acceptors == \A a \in Node, t \in Tx, b, c \in Ballot, o \in Outcome :
    /\ <<a, t, b>> \in promises => t \in gone[a] \/ <<t, b>> \in promised[a]
    /\ <<a, t, c, o>> \in accepts =>
        /\ t \in gone[a] \/ <<t, c, o>> \in accepted[a]
        /\ <<a, t, b>> \in promises /\ c < b => <<a, t, b, c, o>> \in reports
    /\ <<t, c, o>> \in accepted[a] \/ <<a, t, b, c, o>> \in reports =>
        <<a, t, c, o>> \in accepts

\* A proposal rules out the other outcome in each lower ballot.
ProposalsAreSafe == \A t \in Tx, c \in Ballot, o \in Outcome, Q \in Quorum :
    (\E b \in Ballot, p \in Outcome \ {o} : <<t, b, p>> \in proposals /\ c < b)
    => \E a \in Q : /\ <<a, t, c, o>> \notin accepts
                    /\ \E d \in Ballot : c < d /\ <<a, t, d>> \in promises

Chosen(t, o) ==
    \E b \in Ballot, Q \in Quorum : \A a \in Q : <<a, t, b, o>> \in accepts
Decided(t, o) == <<t, o>> \in decisions
OnDisk(p, t, s) == <<t, s>> \in stored[p] \cup unsynced[p]
Anywhere(p, t, s) == <<t, s>> \in branch[p] \/ OnDisk(p, t, s)
Released(p, t) == <<p, t, "released">> \in applied
Ended(c, t) == <<c, t>> \in begun /\ t \notin active[c] \cup open[c]
\* The voter n has not voted, and never will.
Silent(n, t) ==
    /\ <<n, t>> \notin votes
    /\ \/ Ended(n, t)
       \/ /\ Enlisted(n, t) /\ ~Released(n, t)
          /\ ~In(n, t, Mode) /\ ~Anywhere(n, t, "prepared")

\* Each decision has its reason.
Decisions == \A t \in Tx :
    /\ Decided(t, "committed") => Chosen(t, "committed")
    /\ Decided(t, "aborted") =>
        Chosen(t, "aborted") \/ \E n \in Node : Silent(n, t)

Agreement == \A t \in Tx :
    Decided(t, "committed") => AllVoted(t) /\ ~Decided(t, "aborted")

\* Every trace of an outcome comes from a decision.
OutcomesAreDecided == \A p \in Node, t \in Tx, o \in Outcome :
    Anywhere(p, t, o) \/ <<p, t, o>> \in applied \/ <<t, o>> \in answered =>
        Decided(t, o)

\* t has one coordinator, which votes after its record, and ends t before a
\* horizon passes it.
Coordinators == \A c, n \in Node, t \in Tx :
    /\ <<c, t>> \in begun /\ <<n, t>> \in begun => c = n
    /\ t \in active[c] \cup open[c] => <<c, t>> \in begun /\ t \notin behind
    /\ t \in active[c] => t \notin open[c] /\ <<c, t>> \notin votes
    /\ <<n, t>> \in votes => t \in closed
    /\ t \in gone[n] => t \in behind
HasCoordinator ==
    \A t \in closed \cup behind : \E c \in Node : <<c, t>> \in begun

\* A transaction that may have committed ends only when nobody is in doubt.
EndIsSafe == \A c, p \in Node, t \in Tx :
    /\ <<p, t>> \in acks => Done(p, t)
    /\ Ended(c, t) /\ <<c, t>> \in votes /\ ~Decided(t, "aborted") =>
        Decided(t, "committed") /\ (Enlisted(p, t) => Done(p, t))

\* The order of the states of a branch.
Branches == \A p \in Node, t \in Tx :
    /\ \A r \in Record : Anywhere(p, t, r) =>
        Enlisted(p, t) /\ ~In(p, t, Mode) /\ ~Released(p, t)
    /\ \A m \in Mode : ~OnDisk(p, t, m)
    /\ \A m \in Mode : <<t, m>> \in branch[p] =>
        <<p, t, m>> \in enlisted /\ ~Released(p, t)
    /\ ~(<<p, t, "reading">> \in enlisted /\ <<p, t, "writing">> \in enlisted)
    /\ Released(p, t) => <<p, t, "reading">> \in enlisted
    /\ \A o \in Outcome : <<p, t, o>> \in applied =>
        Enlisted(p, t) /\ ~In(p, t, Mode) /\ ~Released(p, t)
    /\ <<p, t>> \in votes => ~In(p, t, Mode)
    /\ <<p, t>> \in votes \/ <<t, "prepared">> \in stored[p] =>
        <<t, "prepared">> \notin unsynced[p]
    /\ OnDisk(p, t, "forgotten") => \E o \in Outcome : <<p, t, o>> \in applied

Committed(p, t) ==
    <<t, "committed">> \in stored[p] \/ <<p, t, "committed">> \in applied

\* A vote stays on disk until the branch commits, or t is aborted.
VoteIsKept == \A p \in Node, t \in Tx :
    /\ Committed(p, t) => ~Anywhere(p, t, "prepared")
    /\ <<t, "committed">> \in unsynced[p] => ~In(p, t, {"prepared"})
    /\ <<p, t>> \in votes /\ Enlisted(p, t) /\ ~Released(p, t) =>
        \/ <<t, "prepared">> \in stored[p]
        \/ Committed(p, t) \/ Decided(t, "aborted")

SomeOwner == [b \in Ballot |-> IF b = 1 THEN 1 ELSE 2] \* for Proof.cfg

THEOREM OneProposal /\ Validity /\ ProposalsAreSafe /\ Decisions => Agreement
THEOREM Agreement /\ OutcomesAreDecided => Atomicity
THEOREM /\ Agreement /\ OutcomesAreDecided /\ Coordinators /\ HasCoordinator
        /\ EndIsSafe /\ Branches /\ VoteIsKept
        => Durability
THEOREM OneProposal /\ Next => OneProposal'
THEOREM Acceptors /\ Next => Acceptors'
THEOREM OneProposal /\ Validity /\ Acceptors /\ Next => ProposalsAreSafe'
=============================================================================
