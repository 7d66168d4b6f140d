----------------------------- MODULE MCDiverged -----------------------------
\* A standby takes over with the longer log, and must take the later one.  The other standby is read.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(4, << >>, {1, 2})},
    !.reads = 1,
    !.readers = {2},
    !.disks = <<Disk(1, 0, <<8, 9>>), Disk(2, 0, <<7>>), Empty>>,
    !.committed = << >>]
=============================================================================
