----------------------------- MODULE MCLiveness -----------------------------
\* A chain begins whose head lacks an entry.  If no other view begins, a command is answered.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(3, <<1, 2>>, {1, 2})},
    !.commands = 1,
    !.writers = {1},
    !.disks = <<Disk(1, 0, << >>), Disk(2, 0, <<7>>)>>]

\* Messages are a set that only grows, so a step that repeats itself changes nothing.  Each behavior ends, and weak fairness
\* of all steps together is enough.
FairSpec == Spec /\ WF_vars(Next)

Recovers == <>[](node[1].status = "primary" /\ Told(1, "applied") = 1 /\ \A i \in Servers : node[i].applied = 2)
=============================================================================
