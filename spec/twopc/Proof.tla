------------------------------- MODULE Proof -------------------------------
(* The lemmas that make the properties of TwoPhaseCommitRules inductive.   *)
EXTENDS TwoPhaseCommitRules

Sent(p, t, r) == <<p, t, r>> \in replies
OnDisk(p, t, s) == <<t, s>> \in stored[p] \cup unsynced[p]
Anywhere(p, t, s) == <<t, s>> \in branch[p] \/ OnDisk(p, t, s)
Writing(c, t) == <<t, "commit">> \in pending[c]
\* The branch is, or after a crash may be, one that an abort can end.
Unfinished(p, t) == In(p, t, Mode) \/ Anywhere(p, t, "prepared")
\* t can never commit: its coordinator dropped it, or a vote will never come.
Doomed(t) ==
    /\ t \notin decided
    /\ \/ \E c \in Coordinator :
              <<c, t>> \in begun /\ t \notin open[c] /\ ~Writing(c, t)
       \/ \E p \in Participant :
              /\ Enlisted(p, t) /\ ~Unfinished(p, t)
              /\ ~Sent(p, t, "yes") /\ ~Sent(p, t, "read-only")

\* Only the coordinator that began t holds it, in one phase at a time.
OneCoordinator == \A c, d \in Coordinator, t \in Tx :
    /\ <<c, t>> \in begun /\ <<d, t>> \in begun => c = d
    /\ t \in open[c] \cup commits[c] \/ Writing(c, t) => <<c, t>> \in begun
    /\ t \in open[c] => ~Writing(c, t) /\ t \notin decided
    /\ Writing(c, t) => t \notin decided
DecidedWasBegun == \A t \in decided : \E c \in Coordinator : <<c, t>> \in begun

\* A commit needs all votes.
Unanimity == \A c \in Coordinator, t \in Tx :
    t \in decided \/ Writing(c, t) =>
        t \in closed /\ AllReplied(t, {"yes", "read-only"})

\* Every trace of a commit comes after the commit point.
CommitsAreDecided == \A c \in Coordinator, p \in Participant, t \in Tx :
    \/ t \in decided
    \/ /\ t \notin commits[c] /\ <<t, "end">> \notin pending[c]
       /\ <<t, "committed">> \notin outcomes[c] \cup decisions \cup answered
       /\ ~Anywhere(p, t, "committed") /\ ~Sent(p, t, "ack")
       /\ <<p, t, "committed">> \notin applied

\* Every trace of an abort, other than a message, means that t cannot commit.
AbortsAreFinal == \A t \in Tx :
    (\/ <<t, "aborted">> \in answered
     \/ \E c \in Coordinator : <<t, "aborted">> \in outcomes[c]
     \/ \E p \in Participant :
            Anywhere(p, t, "aborted") \/ <<p, t, "aborted">> \in applied)
    => Doomed(t)

\* An abort is presumed for a commit only when no branch can follow it.
PresumptionIsHarmless == \A t \in Tx : <<t, "aborted">> \in decisions =>
    Doomed(t) \/ (t \in decided /\ AllReplied(t, {"ack", "read-only"}))

\* The commit record stays until all have acknowledged.
DecisionIsKept == \A c \in Coordinator, t \in decided :
    <<c, t>> \in begun /\ Unknown(c, t) => AllReplied(t, {"ack", "read-only"})

\* The order of the states of a branch.
Branches == \A p \in Participant, t \in Tx :
    /\ \A r \in Record : Anywhere(p, t, r) =>
        Enlisted(p, t) /\ ~In(p, t, Mode) /\ ~Sent(p, t, "read-only")
    /\ \A m \in Mode : ~OnDisk(p, t, m)
    /\ \A m \in Mode : <<t, m>> \in branch[p] =>
        <<p, t, m>> \in enlisted /\ ~Sent(p, t, "read-only")
    /\ ~(<<p, t, "reading">> \in enlisted /\ <<p, t, "writing">> \in enlisted)
    /\ Sent(p, t, "read-only") => <<p, t, "reading">> \in enlisted
    /\ Sent(p, t, "yes") \/ (\E o \in Outcome : <<p, t, o>> \in applied) =>
        Enlisted(p, t) /\ ~In(p, t, Mode) /\ ~Sent(p, t, "read-only")
    /\ Sent(p, t, "yes") \/ <<t, "prepared">> \in stored[p] =>
        <<t, "prepared">> \notin unsynced[p]
    /\ OnDisk(p, t, "forgotten") => \E o \in Outcome : <<p, t, o>> \in applied

Committed(p, t) ==
    <<t, "committed">> \in stored[p] \/ <<p, t, "committed">> \in applied

\* A vote of yes stays on disk until the branch commits, or t is doomed.
PromiseIsKept == \A p \in Participant, t \in Tx :
    /\ Committed(p, t) => ~Unfinished(p, t)
    /\ <<t, "committed">> \in unsynced[p] => ~In(p, t, {"prepared"})
    /\ Sent(p, t, "ack") => ~Unfinished(p, t)
    /\ OnDisk(p, t, "prepared") /\ ~Doomed(t) =>
        In(p, t, {"prepared", "committed"})
    /\ Sent(p, t, "yes") /\ ~Committed(p, t) /\ ~Doomed(t) =>
        <<t, "prepared">> \in stored[p]

THEOREM CommitsAreDecided /\ AbortsAreFinal => Atomicity
THEOREM /\ OneCoordinator /\ DecidedWasBegun /\ Unanimity /\ CommitsAreDecided
        /\ DecisionIsKept /\ Branches /\ PromiseIsKept
        => Durability
=============================================================================
