----------------------------- MODULE MCOverwrite ----------------------------
\* A backup with a log that lost gets committed entries or a snapshot, may crash before it has the rest, and begins the
\* next view.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(4, << >>, {1, 2}), View(5, << >>, {2, 3})},
    !.crashes = 1,
    !.crashing = {2},
    !.snapshotting = {1},
    !.disks = <<Disk(2, 1, <<7, 8>>), Disk(1, 0, <<9, 9, 9>>), Disk(2, 0, <<7>>)>>,
    !.committed = <<7>>]
=============================================================================
