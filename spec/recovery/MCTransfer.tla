----------------------------- MODULE MCTransfer -----------------------------
\* A backup that has a committed entry, and does not know it, fetches the log of a new view and crashes.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(4, << >>, {1, 2})},
    !.crashes = 1,
    !.crashing = {2},
    !.repeating = {2},
    !.disks = <<Disk(1, 0, <<7, 8, 9>>), Disk(1, 0, <<7, 8>>), Empty>>,
    !.committed = <<7, 8>>]
=============================================================================
